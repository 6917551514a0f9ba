package io.novakms.simulation;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Errors;
import io.novakms.http.message.Json;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.peer.ProtocolNumber;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A member of the cluster that runs another program: it proves itself as each member has to, and
 * what it says is up to its {@link Conduct}. Until it has the cluster's secret, it only says that
 * it has none.
 */
final class LegacyMember implements Network.Host {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int MOST_BYTES = 1 << 22;
  private static final int NONCE_BYTES = 16;
  private static final int TOO_LARGE = 413;

  private final String name;
  private final Surroundings cluster;
  private final Process process;
  private final MachineClock clock;
  private final CryptoProviders crypto;
  private final SimulatedTee tee;
  private final Envelopes envelopes;
  private final PeerClient client;
  private Conduct conduct;
  private VerifiedSecret secret;

  /** What a legacy member needs of the cluster that it joins. */
  interface Surroundings {
    List<Machine> machines();

    long now();

    void trace(String what);

    void broken(String promise, String what);
  }

  /** What a legacy member says and does. */
  interface Conduct {
    /** The answer to {@code GET /status}. */
    ObjectNode status();

    /**
     * The answer to {@code request} of {@code from}.
     *
     * @throws KmsException where it refuses
     */
    ObjectNode answer(Wallet from, ObjectNode request);

    /** Whether it holds {@code write}, or says so. */
    boolean holds(History.Key key, Write write);

    /** How long a body of {@code /sync} may be. */
    default int mostBytes() {
      return Integer.MAX_VALUE;
    }
  }

  /** A member that has no secret yet. */
  LegacyMember(
      int number, Surroundings cluster, Timeline timeline, Network network, Chance chance) {
    this.name = "node-" + number;
    this.cluster = cluster;
    this.process = new Process(name, timeline, chance.of("threads"), 1);
    this.clock = new MachineClock(timeline, chance.next() >> 4);
    this.crypto = RepeatableCrypto.of(chance.secure());
    this.tee = new SimulatedTee(TeeKeys.generate(crypto), crypto);
    this.envelopes = new Envelopes(tee, new ReplayGuard(crypto, 1 << 12));
    this.client =
        new PeerClient(
            network.open(name, process),
            new PeerProof(tee, crypto, clock),
            envelopes,
            new PeerClient.Limits(PATIENCE, MOST_BYTES, Duration.ofSeconds(60)),
            process,
            clock,
            TestParts.peerClocks(clock, clock));
    network.add(name, this);
  }

  @Override
  public boolean asksAsNative(Wallet wallet) {
    return wallet.equals(tee.wallet());
  }

  String url() {
    return "http://" + name + ":8080";
  }

  SimulatedTee tee() {
    return tee;
  }

  /** Cryptography whose randomness follows from the seed. */
  CryptoProviders crypto() {
    return crypto;
  }

  Process process() {
    return process;
  }

  MachineClock clock() {
    return clock;
  }

  Surroundings cluster() {
    return cluster;
  }

  boolean isListening() {
    return conduct != null;
  }

  /** Takes part from now on. */
  void begin(VerifiedSecret known, Conduct how) {
    secret = known;
    conduct = how;
  }

  /** Whether it holds {@code write}, or says so. */
  boolean holds(History.Key key, Write write) {
    return conduct != null && conduct.holds(key, write);
  }

  /** Sends {@code body} to {@code machine}; returns whether that was answered with 200. */
  boolean send(Machine machine, ObjectNode body) {
    Peer peer =
        Members.peer(machine.wallet(), machine.keys().envelopeKeys().publicKey(), machine.url());
    try {
      process.await(
          client.sync(peer, body, Optional.of(secret.syncMac()), PATIENCE),
          PATIENCE.plusSeconds(1));
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      if (Failures.cause(e) instanceof PeerException) {
        return false;
      }
      throw new IllegalStateException("the simulation's own fault", e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts it", e);
    }
  }

  @Override
  public Optional<Process> listening() {
    return Optional.of(process);
  }

  @Override
  public void answer(String from, PeerHttp.Request request, Consumer<PeerHttp.Answer> answer) {
    String path = request.url().getPath();
    if (!isListening()) {
      ObjectNode closed = JsonNodeFactory.instance.objectNode();
      closed.putObject("node").put("master_secret_initialized", false);
      answer.accept(answered(path.equals("/status") ? 200 : 503, closed, Map.of()));
    } else if (path.equals("/status")) {
      answer.accept(answered(200, conduct.status(), Map.of()));
    } else if (path.equals("/nonce")) {
      ObjectNode nonce = JsonNodeFactory.instance.objectNode();
      answer.accept(answered(200, nonce.put("nonce", tee.random(NONCE_BYTES)), Map.of()));
    } else {
      machineOf(request).ifPresent(machine -> answer.accept(answered(machine, request)));
    }
  }

  private Optional<Machine> machineOf(PeerHttp.Request request) {
    String wallet = request.headers().get(CallerKind.PEER.walletHeader());
    return cluster.machines().stream()
        .filter(machine -> machine.wallet().address().equals(wallet))
        .findFirst();
  }

  private PeerHttp.Answer answered(Machine from, PeerHttp.Request request) {
    if (request.body().orElseThrow().length > conduct.mostBytes()) {
      ObjectNode refusal = JsonNodeFactory.instance.objectNode().put("code", "too_large");
      return answered(TOO_LARGE, refusal.put("message", "refused"), Map.of());
    }
    String signature = request.headers().get(CallerKind.PEER.signatureHeader());
    String message = ProofOfPossession.responseMessage(signature, tee.wallet());
    Map<String, String> proof = Map.of(CallerKind.PEER.responseHeader(), tee.sign(message));
    try {
      TeePublicKey key = from.keys().envelopeKeys().publicKey();
      String body = new String(request.body().orElseThrow(), StandardCharsets.UTF_8);
      JsonNode envelope = StrictJson.object(body);
      ObjectNode opened = (ObjectNode) envelopes.open(key, envelope).body();
      if (opened.path("data").has("0") || opened.path("type").asString().equals("ledger_accept")) {
        cluster.broken("isolated", from.name() + " sent a ledger to " + name);
      }
      ObjectNode plain = conduct.answer(from.wallet(), opened);
      if (opened.has(Binding.FIELD) && bindsResponses()) {
        Binding binding = Binding.of("POST", "/sync?" + request.url().getRawQuery(), signature);
        plain.set(Binding.FIELD, binding.ofAnswer(200, clock.millis()));
        HolderStatement.write(plain, secret.syncMac(), tee.wallet(), signature);
        // A liar states a number so low that neither key records nor fresh reads start.
        plain.withObjectProperty(HolderStatement.FIELD).put(ProtocolNumber.FIELD, 1);
      }
      return answered(200, envelopes.seal(key, plain, Envelope.field(envelope)), proof);
    } catch (KmsException e) {
      ObjectNode refusal = JsonNodeFactory.instance.objectNode().put("code", e.code());
      return answered(Errors.status(e.kind()), refusal.put("message", "refused"), proof);
    }
  }

  /** Every request has a binding, but only a member that poses as ours returns one. */
  private boolean bindsResponses() {
    return conduct
        .status()
        .at("/node/protocol")
        .valueStream()
        .anyMatch(name -> name.asString().equals("bound_answer"));
  }

  private static PeerHttp.Answer answered(int status, JsonNode body, Map<String, String> more) {
    Map<String, List<String>> headers = new TreeMap<>();
    more.forEach((header, value) -> headers.put(header.toLowerCase(Locale.ROOT), List.of(value)));
    return new PeerHttp.Answer(new PeerHttp.Head(status, headers), Json.bytes(body));
  }
}
