package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.peer.UrlPolicy;
import io.novakms.tee.Envelopes;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import io.novakms.testing.TlsEnd;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Told;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What a machine that ends TLS in front of a node can make another node believe: nothing. */
class HostileTlsEndOfPeerTest extends ServedNode {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();

  private final Tee tee = new KeystoreTee(TeeKeys.generate(PROVIDERS), PROVIDERS);
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final PeerHttp connections =
      TestParts.peerHttp(
          new KmsConfig.Peers(
              PLENTY, true, Optional.empty(), Duration.ofSeconds(10), Duration.ofSeconds(10)),
          new UrlPolicy(false, true),
          TestParts.scheduler(executor));
  // Two requests with one nonce then have the same signature, however slow the machine is.
  private final Clock stopped = Clock.fixed(Instant.now(), ZoneOffset.UTC);
  private PeerClient client = restarted();
  private TlsEnd end;
  private Peer peer;

  @BeforeEach
  void start() throws Exception {
    serveInRealTime();
    node.members(Members.member(tee.wallet(), tee.publicKey(), "http://caller.example:8080"));
    end = new TlsEnd(http.base());
    peer = Members.peer(node.tee.wallet(), node.tee.publicKey(), end.url().toString());
    client.status(peer).get(PLENTY.toSeconds(), TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    end.close();
    connections.close();
    executor.shutdownNow();
  }

  @Test
  void honestEndChangesNothing() throws Exception {
    assertThat(ask(echo("1")).path("text").stringValue(null)).isEqualTo("1");
    assertThat(node.answered).singleElement().matches(request -> request.inner().has("bound"));

    PeerException refusal = fails(object().put("type", "no such"));
    assertThat(refusal.fault()).isEqualTo(Fault.REFUSED);
    assertThat(refusal.status()).hasValue(400);
    assertThat(refusal).hasMessage("it answered with HTTP status 400, bad_request");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 404, 413})
  void forgedRefusalIsNotBelieved(int status) {
    String forged = "{\"code\": \"too_large\", \"message\": \"words\"}";
    end.does(
        (node, asked) -> {
          Told answer = node.ask(asked);
          return asked.target().equals("/nonce") ? answer : answer.saying(status, forged);
        });

    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void answersOfTwoRequestsThatAreSwappedAreNotBelieved() {
    end.withholdsAnswers();
    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNREACHABLE);
    end.givesWhatItKept(200);

    assertThat(fails(echo("2")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void receiptThatWasHeldBackIsNotBelievedLater() throws Exception {
    end.withholdsAnswers();
    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNREACHABLE);
    end.isHonest();
    ask(echo("2"));
    end.givesWhatItKept(200);

    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void refusalThatWasHeldBackIsNotBelievedLater() {
    end.withholdsAnswers();
    fails(object().put("type", "no such"));
    end.givesWhatItKept(400);

    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void answerThatIsGivenAgainIsNotBelieved() throws Exception {
    end.copiesAnswers();
    ask(echo("1"));
    end.givesWhatItKept(200);

    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void statusThatHidesTheExtensionTurnsNothingOff() throws Exception {
    ask(echo("1"));
    end.does(
        (node, asked) -> {
          Told answer = node.ask(asked);
          return answer.saying(answer.status(), answer.body().replace("bound_answer", "no_answer"));
        });
    client.status(peer).get(PLENTY.toSeconds(), TimeUnit.SECONDS);
    end.withholdsAnswers();
    assertThat(fails(echo("1")).fault()).isEqualTo(Fault.UNREACHABLE);
    end.givesWhatItKept(200);

    assertThat(fails(echo("2")).fault()).isEqualTo(Fault.UNTRUSTED);
  }

  @Test
  void envelopeUnderTheProofOfAnotherRequestIsRefused() {
    AtomicReference<byte[]> first = new AtomicReference<>();
    end.does(
        (node, asked) -> {
          first.set(asked.body());
          return asked.target().equals("/nonce") ? node.ask(asked) : null;
        });
    fails(echo("1"));
    end.does(
        (node, asked) ->
            node.ask(asked.target().equals("/nonce") ? asked : asked.withBody(first.get())));

    PeerException refusal = fails(echo("2"));

    assertThat(refusal.fault()).isEqualTo(Fault.REFUSED);
    assertThat(refusal.status()).hasValue(403);
    assertThat(node.answered).isEmpty();
  }

  @Test
  void repeatedNonceIsNotSignedAgain() {
    List<Asked> withheld = repeatNonceAndWithhold();

    fails(echo("1"));

    assertThat(fails(echo("2"))).hasMessage("it gave the same nonce twice");
    assertThat(withheld).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestFromBeforeARestartDoesNotStandInForOneWithTheSameSignature(boolean keepsItsUrl) {
    List<Asked> withheld = repeatNonceAndWithhold();
    fails(echo("1"));
    Asked old = withheld.get(0);
    client = restarted();
    end.does(
        (node, asked) -> {
          if (asked.target().equals("/nonce")) {
            return new Told(200, Map.of(), "{\"nonce\": \"" + nonceOf(old) + "\"}");
          }
          String target = keepsItsUrl ? old.target() : asked.target();
          return node.ask(new Asked("POST", target, old.headers(), old.body()));
        });

    PeerException failure = fails(echo("2"));

    assertThat(failure.fault()).isEqualTo(keepsItsUrl ? Fault.UNTRUSTED : Fault.REFUSED);
    assertThat(node.answered).hasSize(keepsItsUrl ? 1 : 0);
  }

  @Test
  void responsesAreBoundEvenIfTheFirstStatusHidesTheExtension() {
    client = restarted();
    end.withholdsAnswers();
    fails(echo("1"));
    end.givesWhatItKept(200);

    assertThat(fails(echo("2"))).hasMessage("its response belongs to another request");
  }

  @Test
  void proxyThatDropsTheQueryIsNamed() {
    end.does(
        (node, asked) ->
            node.ask(
                new Asked(
                    asked.method(),
                    asked.target().replaceFirst("[?].*", ""),
                    asked.headers(),
                    asked.body())));

    assertThat(fails(echo("1"))).hasMessageContaining("must pass the query on");
  }

  private List<Asked> repeatNonceAndWithhold() {
    List<Asked> withheld = new CopyOnWriteArrayList<>();
    AtomicReference<Told> nonce = new AtomicReference<>();
    end.does(
        (node, asked) -> {
          if (asked.target().equals("/nonce")) {
            return nonce.updateAndGet(first -> first == null ? node.ask(asked) : first);
          }
          withheld.add(asked);
          return new Told(502, Map.of(), "{}");
        });
    return withheld;
  }

  private static String nonceOf(Asked request) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(request.headers());
    return headers.get("x-kms-nonce");
  }

  /** Returns the client of a new process with the same keys. */
  private PeerClient restarted() {
    return new PeerClient(
        connections,
        new PeerProof(tee, PROVIDERS, stopped),
        new Envelopes(tee, new ReplayGuard(PROVIDERS, 1000)),
        new PeerClient.Limits(PLENTY, 1_000_000, Duration.ofSeconds(90)),
        TestParts.scheduler(executor),
        System::nanoTime,
        TestParts.peerClocks(Clock.systemUTC(), System::nanoTime));
  }

  private JsonNode ask(ObjectNode request) throws Exception {
    return client
        .sync(peer, request, Optional.of(node.secret.keys().syncMac()), PLENTY)
        .get(PLENTY.toSeconds(), TimeUnit.SECONDS);
  }

  private PeerException fails(ObjectNode request) {
    ExecutionException failure = catchThrowableOfType(ExecutionException.class, () -> ask(request));
    assertThat(failure).as("what became of the request").isNotNull();
    assertThat(failure).hasCauseInstanceOf(PeerException.class);
    return (PeerException) failure.getCause();
  }
}
