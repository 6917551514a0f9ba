package io.novakms.peer;

import static io.novakms.peer.PeerFaults.fails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.tee.EncryptedPayload;
import io.novakms.tee.Envelopes;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.PackedBodies;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ForwardingTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class PeerClientTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final Duration LITTLE = Duration.ofMillis(700);
  private static final int LIMIT = 100_000;
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final SecretSealing SEALING = new SecretSealing(PROVIDERS);

  private final Tee tee = new KeystoreTee(TeeKeys.generate(PROVIDERS), PROVIDERS);
  private final MasterSecret secret = MasterSecret.of(tee.random(MasterSecret.BYTES));
  private final Optional<SyncMac> mac = Optional.of(secret.keys().syncMac());
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final PeerHttp http = http();
  private final ManualTime time = new ManualTime();
  private final PeerClocks clocks = TestParts.peerClocks(Clock.systemUTC(), time);
  private final PeerClient client = client(PLENTY);
  @AutoClose private final PeerServer peer = echoing(PeerServer.honest(secret).knowing(tee));
  private final P384KeyPair fresh = SEALING.requestKeys();

  @AfterEach
  void stop() {
    http.close();
    executor.shutdownNow();
  }

  @Test
  void honestPeerHandsOverTheSecret() throws Exception {
    JsonNode answer = get(ask(peer));

    assertThat(SEALING.open(fresh, (SealedSecret) MasterSecretResponse.of(answer).sealed()))
        .isEqualTo(secret);
    assertThat(peer.asked()).map(PeerClientTest::unbound).containsExactly(secretRequest());
  }

  @Test
  void memberWhoseRecordIsUnusableIsAskedNothing() {
    Peer known = peer.peer();
    Peer unusable =
        new Peer(
            known.wallet(),
            Optional.empty(),
            known.address(),
            known.member(),
            Optional.of("no key"));

    assertThat(fails(Fault.UNREACHABLE, client.status(unusable))).hasMessageContaining("no key");
    assertThat(fails(Fault.UNREACHABLE, client.sync(unusable, delta(), mac, PLENTY)))
        .hasMessageContaining("no key");
    assertThat(peer.asked()).isEmpty();
  }

  @Test
  void peerThatIsOursCannotPassAsNativeAgain() {
    client
        .kinds()
        .learn(peer.peer(), StrictJson.object("{\"bound\":{},\"holder\":{\"protocol_number\":2}}"));

    assertThat(client.sync(echoing(peer).peer(), delta(), mac, PLENTY))
        .failsWithin(PLENTY)
        .withThrowableThat()
        .withMessageContaining("belongs to another request");
  }

  @Test
  void requestIsPackedOnlyForAPeerThatIsKnownToBeOurs() throws Exception {
    ObjectNode large = delta().put("value", "ab".repeat(2_000));
    get(client.sync(echoing(peer).peer(), large, mac, PLENTY));

    client
        .kinds()
        .learn(peer.peer(), StrictJson.object("{\"bound\":{},\"holder\":{\"protocol_number\":2}}"));
    client.sync(peer.peer(), large, mac, PLENTY).handle((response, failure) -> null).get();

    assertThat(peer.asked()).map(request -> request.has("packed_key")).containsExactly(false, true);
  }

  @Test
  void requestBearsTheSyncSignature() throws Exception {
    assertThat(unbound(get(client.sync(peer.peer(), delta(), mac, PLENTY)).path("you_said")))
        .isEqualTo(delta());
  }

  /** Returns a request without {@code bound}, which it must have for every peer. */
  private static JsonNode unbound(JsonNode request) {
    assertThat(request.at("/bound/query").asString()).matches("r=[0-9a-f]{32}");
    return ((ObjectNode) request).deepCopy().without("bound");
  }

  @Test
  void onlyAWorkerSealsItsRequestItself() throws Exception {
    Set<Thread> sealers = ConcurrentHashMap.newKeySet();
    Tee watched =
        new ForwardingTee(tee) {
          @Override
          public EncryptedPayload encrypt(TeePublicKey receiver, String plaintext) {
            sealers.add(Thread.currentThread());
            return super.encrypt(receiver, plaintext);
          }
        };
    PeerClient client = client(PLENTY, watched);
    get(client.sync(peer.peer(), delta(), mac, PLENTY));
    get(client.sync(peer.peer(), delta(), mac, PLENTY));
    assertThat(sealers).isNotEmpty().doesNotContain(Thread.currentThread());

    get(client.syncFromWorker(peer.peer(), delta(), mac, PLENTY));
    assertThat(sealers).contains(Thread.currentThread());
  }

  @Test
  void requestUnderAnotherSyncKeyIsRefused() {
    Optional<SyncMac> other =
        Optional.of(MasterSecret.of(tee.random(MasterSecret.BYTES)).keys().syncMac());
    for (Optional<SyncMac> wrong : List.of(other, Optional.<SyncMac>empty())) {
      PeerException failure =
          fails(Fault.REFUSED, client.sync(peer.peer(), delta(), wrong, PLENTY));

      assertThat(failure.status()).hasValue(403);
      assertThat(failure).hasMessage("it answered with HTTP status 403, forbidden");
    }
    assertThat(peer.asked()).isEmpty();
  }

  @Test
  void peerThatDoesNotKnowThisNodeRefuses() {
    try (PeerServer stranger = PeerServer.honest(secret)) {
      PeerException failure = fails(Fault.REFUSED, ask(stranger));

      assertThat(failure.kind()).isEqualTo(KmsException.Kind.UNAVAILABLE);
      assertThat(failure).hasMessage("it answered with HTTP status 403, forbidden");
    }
  }

  @Test
  void peerWithoutASecretSaysSo() {
    try (PeerServer empty = PeerServer.withoutSecret().knowing(tee)) {
      PeerException failure = fails(ask(empty));

      assertThat(failure.status()).hasValue(503);
      assertThat(failure).hasMessage("it answered with HTTP status 503, service_unavailable");
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "UNSIGNED",
        "BROKEN_SIGNATURE",
        "OTHERS_SIGNATURE",
        "SIGNATURE_OF_SOMETHING_ELSE",
        "OTHERS_ENVELOPE",
        "FORGED_ENVELOPE",
        "FLIPPED_BIT",
        "PLAINTEXT",
        "HUGE_UNSIGNED"
      })
  void answerThatIsNotProvenToBeThePeersIsRefused(Lie lie) {
    peer.lying(lie);
    fails(Fault.UNTRUSTED, ask(peer));
    assertThat(peer.asked()).as("what it answered to").hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"OLD_ENVELOPE", "OLD_ANSWER"})
  void answerToAnEarlierRequestIsRefused(Lie lie) throws Exception {
    get(ask(peer));

    fails(Fault.UNTRUSTED, ask(peer.lying(lie)));
    get(ask(peer.honestAgain()));
  }

  @ParameterizedTest
  @EnumSource(names = {"GARBAGE", "DEEP_JSON", "ARRAY_ANSWER", "BROKEN_NONCE"})
  void garbledAnswerIsRefusedAndNotQuoted(Lie lie) {
    assertThat(fails(Fault.GARBLED, ask(peer.lying(lie)))).hasMessageNotContaining("secret words");
  }

  @Test
  void answerThatThisNodesTeeDoesNotOpenInOnePieceIsTooLarge() {
    Tee small =
        new ForwardingTee(tee) {
          @Override
          public String decrypt(TeePublicKey sender, EncryptedPayload sealed) {
            throw new KmsException(KmsException.Kind.TOO_LARGE, "over 10 MiB");
          }
        };
    fails(Fault.TOO_LARGE, ask(client(PLENTY, small), peer, PLENTY));
  }

  @Test
  void hugeAnswerIsCutOff() {
    fails(Fault.TOO_LARGE, ask(peer.lying(Lie.HUGE)));

    assertThat(peer.bytesPoured()).isLessThan(20_000_000);
  }

  @Test
  void silenceEndsWithTheRequestsTime() {
    peer.lying(Lie.SILENCE);
    long start = System.nanoTime();

    fails(Fault.TIMED_OUT, ask(client(LITTLE), peer, PLENTY));
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isBetween(LITTLE, Duration.ofSeconds(15));
  }

  @ParameterizedTest
  @EnumSource(names = {"SILENCE", "DRIP"})
  void deadlineEndsEverything(Lie lie) {
    peer.lying(lie);
    long start = System.nanoTime();
    PeerException failure = fails(Fault.TIMED_OUT, ask(client, peer, LITTLE));

    assertThat(failure).hasMessageContaining("deadline");
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isBetween(LITTLE, Duration.ofSeconds(15));
  }

  @Test
  void redirectIsARefusal() {
    assertThat(fails(Fault.REFUSED, ask(peer.lying(Lie.REDIRECT))).status()).hasValue(307);
  }

  @Test
  void stackTraceIsNotQuoted() {
    peer.lying(Lie.STACK_TRACE);
    PeerException failure = fails(Fault.REFUSED, ask(peer));

    assertThat(failure.status()).hasValue(500);
    assertThat(failure).hasMessage("it answered with HTTP status 500");
    assertThat(failure).hasNoCause();
  }

  @Test
  void perfectLiesAreForTheCallerToFindOut() throws Exception {
    peer.lying(Lie.WRONG_SECRET);
    JsonNode answer = get(ask(peer));

    assertThat(SEALING.open(fresh, (SealedSecret) MasterSecretResponse.of(answer).sealed()))
        .isNotEqualTo(secret);
  }

  @Test
  void nonceOfTheLastAnswerSavesAFetch() throws Exception {
    get(ask(peer));
    get(ask(peer));
    get(ask(peer));

    assertThat(peer.asked()).hasSize(3);
    assertThat(peer.noncesFetched()).isEqualTo(1);
  }

  @Test
  void keptNonceServesOneRequestOnly() throws Exception {
    get(ask(peer));

    List<CompletableFuture<JsonNode>> both = List.of(ask(peer), ask(peer));
    for (CompletableFuture<JsonNode> one : both) {
      get(one);
    }

    assertThat(peer.noncesFetched()).isEqualTo(2);
  }

  @Test
  void concurrentRequestsReuseTheNoncesOfEarlierResponses() throws Exception {
    for (int round = 0; round < 10; round++) {
      for (CompletableFuture<JsonNode> one : List.of(ask(peer), ask(peer), ask(peer))) {
        get(one);
      }
    }

    assertThat(peer.noncesFetched()).isLessThanOrEqualTo(3);
  }

  @Test
  void refusedKeptNonceIsReplacedByAFreshOneOnce() throws Exception {
    get(ask(peer));
    get(ask(peer.lying(Lie.STALE_NEXT_NONCE)));

    assertThat(peer.asked()).hasSize(2);
    assertThat(peer.noncesFetched()).isEqualTo(2);

    assertThat(fails(ask(peer.lying(Lie.REFUSAL))).status()).hasValue(403);
    assertThat(peer.noncesFetched()).as("one more try, and no third").isEqualTo(3);
  }

  @Test
  void keptNonceIsNotUsedAfterItsTime() throws Exception {
    get(ask(peer));
    time.advance(Duration.ofSeconds(91));
    get(ask(peer));

    assertThat(peer.noncesFetched()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNSIGNED", "OTHERS_SIGNATURE"})
  void nonceOfAnAnswerThatIsNotProvenIsNotUsed(Lie lie) throws Exception {
    peer.lying(lie);
    fails(ask(peer));
    get(ask(peer.honestAgain()));

    assertThat(peer.noncesFetched()).isEqualTo(2);
  }

  @Test
  void cancellingEndsTheRequest() {
    try (RawServer server = RawServer.answering("")) {
      Peer silent = SamplePeers.peerAt(server.url());
      CompletableFuture<JsonNode> answer =
          client.sync(silent, secretRequest(), Optional.empty(), PLENTY);
      await().atMost(PLENTY).until(() -> server.accepted() == 1);

      answer.cancel(true);

      await().atMost(PLENTY).until(() -> server.abandoned() == 1);
    }
  }

  @Test
  void oneBadPeerDelaysNoOther() throws Exception {
    try (PeerServer silent = PeerServer.honest(secret).knowing(tee).lying(Lie.SILENCE);
        PeerServer huge = PeerServer.honest(secret).knowing(tee).lying(Lie.HUGE)) {
      CompletableFuture<JsonNode> never = ask(silent);
      CompletableFuture<JsonNode> cut = ask(huge);

      get(ask(peer));

      assertThat(never).isNotDone();
      fails(Fault.TOO_LARGE, cut);
      never.cancel(true);
    }
  }

  @Test
  void statusSaysWhatThePeerSays() throws Exception {
    peer.restarted("epoch-7");
    PeerStatus status = get(client.status(peer.peer()));
    assertThat(clocks.offsets(Members.peers(peer.peer())))
        .singleElement()
        .satisfies(offset -> assertThat(offset.abs()).isLessThan(PLENTY));

    assertThat(status.wallet()).contains(peer.tee().wallet());
    assertThat(status.serviceAvailable()).isTrue();
    assertThat(status.secret()).isEqualTo(SecretState.SEEDED);
    assertThat(status.hasSecret()).isTrue();
    assertThat(status.bootEpoch()).contains("epoch-7");
  }

  @Test
  void statusOfAnotherNodeIsNotThePeers() {
    Peer other = SamplePeers.peerAt(peer.url());

    assertThat(fails(Fault.UNTRUSTED, client.status(other)).status()).hasValue(200);
  }

  @Test
  void statusFailuresCarryTheHttpStatusWhereThereIsOne() {
    try (RawServer garbled = RawServer.answering("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n[]");
        RawServer unsigned = RawServer.answering("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}");
        RawServer huge =
            RawServer.answering("HTTP/1.1 200 OK\r\ncontent-length: 300000\r\n\r\n{}")) {
      assertThat(fails(client.status(peer.lying(Lie.STACK_TRACE).peer())).status()).hasValue(500);
      assertThat(fails(client.status(peer.lying(Lie.HANG_UP).peer())).status()).isEmpty();
      for (RawServer server : List.of(garbled, unsigned, huge)) {
        assertThat(fails(client.status(SamplePeers.peerAt(server.url()))).status()).hasValue(200);
      }
    }
  }

  @Test
  void limitsComeFromTheSettings() {
    KmsConfig.Peers peers =
        new KmsConfig.Peers(
            PLENTY, true, Optional.empty(), Duration.ofSeconds(3), Duration.ofSeconds(10));
    KmsConfig.Auth auth =
        new KmsConfig.Auth(
            Duration.ofSeconds(120),
            4096,
            120,
            30,
            1,
            List.of(),
            false,
            true,
            true,
            List.of(),
            List.of(),
            false,
            false);

    assertThat(
            PeerClient.Limits.of(peers, new KmsConfig.Sync(PLENTY, 500, 52_428_800, false), auth))
        .isEqualTo(
            new PeerClient.Limits(Duration.ofSeconds(10), 52_428_800, Duration.ofSeconds(90)));
    assertThat(
            PeerClient.Limits.of(
                peers, new KmsConfig.Sync(PLENTY, 500, Long.MAX_VALUE, false), auth))
        .extracting(PeerClient.Limits::maxAnswerBytes)
        .isEqualTo(Integer.MAX_VALUE - 8);
  }

  private CompletableFuture<JsonNode> ask(PeerServer peer) {
    return ask(client, peer, PLENTY);
  }

  private CompletableFuture<JsonNode> ask(PeerClient with, PeerServer peer, Duration deadline) {
    return with.sync(peer.peer(), secretRequest(), Optional.empty(), deadline);
  }

  private ObjectNode secretRequest() {
    return HonestPeer.object()
        .put("type", "master_secret_request")
        .put("ecdh_pubkey", fresh.publicKey().hex());
  }

  private static ObjectNode delta() {
    ObjectNode delta = HonestPeer.object().put("type", "delta");
    delta.putObject("data");
    return delta;
  }

  private static PeerServer echoing(PeerServer peer) {
    return peer.answering(
        "delta",
        request -> {
          ObjectNode answer = HonestPeer.object().put("status", "ok");
          answer.set("you_said", request);
          return answer;
        });
  }

  private PeerClient client(Duration requestTime) {
    return client(requestTime, tee);
  }

  private PeerClient client(Duration requestTime, Tee opening) {
    return new PeerClient(
        http,
        new PeerProof(tee, PROVIDERS, Clock.systemUTC()),
        new Envelopes(
            opening, new ReplayGuard(PROVIDERS, 1000), Optional.of(new PackedBodies(PROVIDERS))),
        new PeerClient.Limits(requestTime, LIMIT, Duration.ofSeconds(90)),
        TestParts.scheduler(executor),
        time,
        clocks);
  }

  private PeerHttp http() {
    KmsConfig.Peers settings =
        new KmsConfig.Peers(PLENTY, true, Optional.empty(), Duration.ofSeconds(5), PLENTY);
    return TestParts.peerHttp(settings, new UrlPolicy(false, true), TestParts.scheduler(executor));
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(60, TimeUnit.SECONDS);
  }
}
