package io.novakms.simulation;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.caller.CallerKeys;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.grant.GrantToken;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.SimulatedRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** An instance of an app, which speaks the protocol as deployed clients do. */
final class AppClient {

  private static final int MOST_BYTES = 1 << 22;
  private static final int FORBIDDEN = 403;

  /** How many instances an app has. */
  private static final int INSTANCES = 2;

  private final String name;
  private final AppId app;
  private final boolean isOwner;
  private final Process process;
  private final PeerHttp http;
  private final SimulatedTee tee;
  private final Envelopes envelopes;
  private final Eip191 signatures;
  private final Map<String, String> nonces = new HashMap<>();
  private final Supplier<ChannelCalls> newChannels;
  private Optional<ChannelCalls> channels = Optional.empty();
  private Optional<Held> held = Optional.empty();
  private Duration patience = Duration.ofSeconds(10);

  /** An instance of {@code app} with keys of its own. */
  AppClient(int number, Timeline timeline, Network network, Chance chance) {
    this.name = "app-" + number;
    this.app = AppId.of(2 + (number - 1) / INSTANCES);
    this.isOwner = (number - 1) % INSTANCES == 0;
    this.process = new Process(name, timeline, chance.of("threads"), 1);
    this.http = network.open(name, process);
    CryptoProviders crypto = RepeatableCrypto.of(chance.secure());
    TeeKeys keys = TeeKeys.generate(crypto);
    this.tee = new SimulatedTee(keys, crypto);
    this.newChannels =
        () ->
            new ChannelCalls(
                new CallerKeys(keys, crypto), new MachineClock(timeline, 0), this::send);
    this.envelopes = new Envelopes(tee, new ReplayGuard(crypto, 1 << 12));
    this.signatures = new Eip191(crypto);
  }

  /**
   * What came of a request.
   *
   * @param status the HTTP status; 0 where none came
   * @param body what the answer held, opened; of a refusal, what it said in plain; null where none
   *     came
   * @param code the code of a refusal
   * @param proven whether the node that was asked signed it for this request
   * @param again whether the same was asked before, and may have been done then
   * @param message the words of a refusal
   */
  record Reply(
      int status, JsonNode body, String code, boolean proven, boolean again, String message) {
    private static final Reply NONE = new Reply(0, null, "no_answer", false, false, "");

    private Reply asAnother() {
      return new Reply(status, body, code, proven, true, message);
    }

    boolean isOk() {
      return status == PeerHttp.Head.OK;
    }
  }

  /** Sends further calls of the instance in channels, in place of envelopes. */
  void useChannels() {
    channels = Optional.of(newChannels.get());
  }

  private record Held(GrantToken token, WalletKey key) {}

  /** Sends further envelopes under a grant to the wallet of {@code key}. */
  void hold(String token, WalletKey key) {
    held = Optional.of(new Held(GrantToken.of(token), key));
    nonces.clear();
  }

  /** Sets the time-out of each further request. */
  void waitFor(Duration timeout) {
    patience = timeout;
  }

  String name() {
    return name;
  }

  AppId app() {
    return app;
  }

  /** Returns whether this is the first instance of its app, whose wallet also owns the app. */
  boolean isOwner() {
    return isOwner;
  }

  Process process() {
    return process;
  }

  SimulatedTee tee() {
    return tee;
  }

  /** Sends a request without a body. */
  Reply get(Machine node, String target) {
    return call(node, "GET", target, null);
  }

  /** Sends {@code inner}, sealed. */
  Reply call(Machine node, String method, String target, ObjectNode inner) {
    if (channels.isPresent()) {
      return channels.get().call(node, method, target, inner, patience);
    }
    boolean kept = nonces.containsKey(node.name());
    Reply reply = once(node, method, target, inner);
    return kept && reply.status() == FORBIDDEN
        ? once(node, method, target, inner).asAnother()
        : reply;
  }

  /** Sends {@code fields} as a person does, signed with this instance's wallet. */
  Reply callAsPerson(Machine node, String route, ObjectNode fields) {
    Optional<String> nonce = freshNonce(node);
    if (nonce.isEmpty()) {
      return Reply.NONE;
    }
    Wallet wallet = node.wallet();
    TeePublicKey key = node.keys().envelopeKeys().publicKey();
    Instant now = MachineClock.BEGINNING.plusNanos(node.clock().nanosOfTimeline());
    fields
        .putObject("bound")
        .put("method", "POST")
        .put("route", route)
        .put("at_ms", now.toEpochMilli())
        .put("signer", tee.wallet().address());
    byte[] body =
        envelopes.seal(key, fields, Envelope.FIELD).toString().getBytes(StandardCharsets.UTF_8);
    String timestamp = Long.toString(now.getEpochSecond());
    CallerKind kind = CallerKind.PERSON;
    String signature =
        tee.sign(
            ProofOfPossession.message(kind, nonce.get(), wallet, timestamp)
                + ProofOfPossession.coveredRequest(route, body));
    Map<String, String> headers =
        Map.of(
            kind.signatureHeader(), signature,
            kind.nonceHeader(), nonce.get(),
            kind.timestampHeader(), timestamp);
    // A next nonce of a person is of no use to the app, so it is kept under a name of its own.
    return send(new PeerHttp.Request(URI.create(node.url() + route), headers, Optional.of(body)))
        .map(answer -> opened("person", wallet, key, signature, answer))
        .orElse(Reply.NONE);
  }

  private Reply once(Machine node, String method, String target, ObjectNode inner) {
    Optional<String> nonce =
        Optional.ofNullable(nonces.remove(node.name())).or(() -> freshNonce(node));
    if (nonce.isEmpty()) {
      return Reply.NONE;
    }
    // Another TEE may take the node's place before the answer is here.
    Wallet wallet = node.wallet();
    TeePublicKey key = node.keys().envelopeKeys().publicKey();
    Map<String, String> headers = new HashMap<>(proof(wallet, nonce.get(), node));
    headers.put(SimulatedRequest.METHOD, method);
    Optional<byte[]> body = Optional.empty();
    if (inner != null) {
      headers.put("content-type", "application/json");
      String sealed = envelopes.seal(key, inner, Envelope.FIELD).toString();
      body = Optional.of(sealed.getBytes(StandardCharsets.UTF_8));
    }
    PeerHttp.Request request = new PeerHttp.Request(URI.create(node.url() + target), headers, body);
    String signature = headers.get(CallerKind.APP.signatureHeader());
    return send(request)
        .map(answer -> opened(node.name(), wallet, key, signature, answer))
        .orElse(Reply.NONE);
  }

  private Reply opened(
      String node, Wallet wallet, TeePublicKey key, String signature, PeerHttp.Answer answer) {
    boolean proven =
        answer
            .head()
            .header(CallerKind.APP.responseHeader())
            .filter(by -> isBy(wallet, signature, by))
            .isPresent();
    if (proven) {
      answer.head().header("X-KMS-Next-Nonce").ifPresent(next -> nonces.put(node, next));
    }
    JsonNode body = StrictJson.object(new String(answer.body(), StandardCharsets.UTF_8));
    String code = body.path("code").asString("");
    return answer.status() == PeerHttp.Head.OK
        ? new Reply(answer.status(), envelopes.open(key, body).body(), code, proven, false, "")
        : new Reply(answer.status(), body, code, proven, false, body.path("message").asString(""));
  }

  private boolean isBy(Wallet wallet, String request, String answer) {
    try {
      String message = ProofOfPossession.responseMessage(request, wallet);
      return signatures.recover(message, answer).equals(wallet);
    } catch (KmsException e) {
      return false;
    }
  }

  private Map<String, String> proof(Wallet wallet, String nonce, Machine node) {
    String timestamp =
        Long.toString(
            MachineClock.BEGINNING.plusNanos(node.clock().nanosOfTimeline()).getEpochSecond());
    String message = ProofOfPossession.message(CallerKind.APP, nonce, wallet, timestamp);
    if (held.isPresent()) {
      GrantToken token = held.get().token();
      return Map.of(
          CallerKind.APP.signatureHeader(),
          signatures.sign(held.get().key(), token.proofText(message)),
          CallerKind.APP.nonceHeader(),
          nonce,
          CallerKind.APP.timestampHeader(),
          timestamp,
          GrantToken.HEADER,
          token.text());
    }
    return Map.of(
        CallerKind.APP.signatureHeader(),
        tee.sign(message),
        CallerKind.APP.nonceHeader(),
        nonce,
        CallerKind.APP.timestampHeader(),
        timestamp,
        CallerKind.APP.walletHeader(),
        tee.wallet().address());
  }

  /** Returns the body of {@code GET /status}. */
  JsonNode status(Machine node) {
    byte[] body =
        send(PeerHttp.Request.get(URI.create(node.url() + "/status"))).orElseThrow().body();
    return StrictJson.object(new String(body, StandardCharsets.UTF_8));
  }

  private Optional<String> freshNonce(Machine node) {
    return send(PeerHttp.Request.get(URI.create(node.url() + "/nonce")))
        .filter(answer -> answer.status() == PeerHttp.Head.OK)
        .map(
            answer ->
                StrictJson.object(new String(answer.body(), StandardCharsets.UTF_8))
                    .path("nonce")
                    .asString());
  }

  private Optional<PeerHttp.Answer> send(PeerHttp.Request request) {
    try {
      return Optional.of(
          process.await(http.send(request, patience, head -> MOST_BYTES), patience.plusSeconds(1)));
    } catch (TimeoutException | ExecutionException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts an app", e);
    }
  }
}
