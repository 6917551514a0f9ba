package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Single HTTP exchanges with one node, in an envelope or in a channel. Each proves the instance's
 * wallet, and believes only what the node sealed for this very request. Thread-safe.
 */
final class Exchanges {
  private static final int MAX_TIMED_BYTES = 4000;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String NEXT_NONCE = "X-KMS-Next-Nonce";

  private final Node node;
  private final InstanceKeys keys;
  private final Optional<HeldGrant> grant;
  private final Http http;
  private final Clock clock;
  private final AnswerCheck check;
  private final DoubleConsumer onLatency;

  /** For channels, which only nodes that bind their responses have. */
  private final AnswerCheck strictCheck;

  /** The content of a request's headers that proves the wallet. */
  private record Proof(String nonce, String timestamp, String signature, Optional<Grant> grant) {}

  /** A request with the proof that its response must be bound to. */
  private record Signed(HttpRequest http, Proof proof) {}

  Exchanges(
      Node node,
      InstanceKeys keys,
      Optional<HeldGrant> grant,
      Http http,
      Clock clock,
      DoubleConsumer onLatency) {
    this.grant = grant;
    this.node = node;
    this.keys = keys;
    this.http = http;
    this.clock = clock;
    this.onLatency = onLatency;
    this.check = new AnswerCheck(node, keys);
    this.strictCheck = new AnswerCheck(new Node(node.url(), node.wallet(), node.teePubkey()), keys);
  }

  /** Returns the response of {@code GET /nonce}, which has a {@code nonce}. Nothing proves it. */
  JsonNode nonce(TimeLimit limit) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + "/nonce")).build();
    Answer answer = new Answer(http.send(request, limit), "/nonce");
    if (answer.status() != 200) {
      throw answer.refusal(false);
    }
    JsonNode response = answer.error();
    if (!response.path("nonce").isString()) {
      throw NodeException.notBelieved(200, "the response does not contain a nonce", null);
    }
    return response;
  }

  /** Sends {@code plain} in an envelope (protocol, sections 4 to 6). */
  JsonNode inEnvelope(Request plain, String nonce, TimeLimit limit, Consumer<String> nextNonce) {
    String method = plain.method();
    // A front can hand out a nonce twice, and signatures are deterministic.
    String route =
        plain.route() + (plain.route().contains("?") ? "&r=" : "?r=") + Hex.encode(random());
    Proof proof = proof("NovaKMS:AppAuth", nonce, timestamp(), "");
    ObjectNode bound = bound(method, route).put("request", AnswerCheck.sha256(proof.signature()));
    Optional<String> body = plain.body().map(fields -> envelope(fields, bound));
    Signed request = request(method, route, body, proof);
    return send(plain, request, route, limit, answer -> signed(check, answer, nextNonce));
  }

  /** Sends {@code plain} in a channel (protocol, section 22). */
  JsonNode inChannel(
      Request plain, Channel channel, String nonce, TimeLimit limit, Consumer<String> nextNonce) {
    boolean isRead = plain.method().equals("GET");
    String method = isRead ? "POST" : plain.method();
    String path = isRead ? Requests.DATA : plain.route();
    JsonNode fields =
        isRead ? Json.object().put("route", plain.route()) : plain.body().orElseThrow();
    String timestamp = timestamp();
    String context = String.join(":", "request", method, path, nonce, timestamp);
    String body = Json.write(channel.cipher().seal(context, Json.write(fields), random()));
    String digest = AnswerCheck.sha256(body);
    String route = path + "?digest=" + digest + "&channel=" + channel.ticket();
    Proof proof = channelProof(nonce, timestamp, method, route);
    return send(
        plain,
        request(method, route, Optional.of(body), proof),
        route,
        limit,
        answer ->
            strictCheck.inChannel(
                answer,
                channel.cipher(),
                digest,
                () -> answer.header(NEXT_NONCE).ifPresent(nextNonce)));
  }

  /** Opens a channel with one request in an envelope. */
  Channel open(String nonce, TimeLimit limit, Consumer<String> nextNonce) {
    ChannelOffer offer = new ChannelOffer(RANDOM);
    String wallet = keys.wallet();
    Signed request = opening(offer, nonce);
    if (!wallet.equals(keys.wallet())) {
      // Signing has shown that the enclave's runtime restarted with other keys.
      request = opening(offer, nonce);
    }
    String query = request.http().uri().getRawQuery();
    Answer answer = answer(request, ChannelOffer.ROUTE + "?" + query, limit);
    try {
      JsonNode response = signed(strictCheck, answer, nextNonce);
      byte[] parties =
          TeeKeys.concat(
              ChannelOffer.party(keys.wallet(), keys.teePubkey()),
              ChannelOffer.party(node.wallet(), node.teePubkey()));
      return offer.accepted(response, parties, query.substring(query.indexOf('=') + 1));
    } catch (IllegalArgumentException e) {
      throw NodeException.notBelieved(200, "it opens no channel: " + e.getMessage(), e);
    } catch (NodeException e) {
      throw e.in(answer.requestId());
    }
  }

  private Signed opening(ChannelOffer offer, String nonce) {
    String body =
        envelope(offer.json(), bound("POST", ChannelOffer.ROUTE).put("signer", keys.wallet()));
    String route = ChannelOffer.ROUTE + "?digest=" + AnswerCheck.sha256(body);
    return request(
        "POST", route, Optional.of(body), channelProof(nonce, timestamp(), "POST", route));
  }

  private Proof channelProof(String nonce, String timestamp, String method, String route) {
    return proof("NovaKMS:ChannelAuth", nonce, timestamp, ":" + method + ":" + route);
  }

  /** A node without grants refuses a holder's proof, and so never serves the holder's own app. */
  private Proof proof(String kind, String nonce, String timestamp, String rest) {
    Optional<Grant> held = grant.map(HeldGrant::current);
    String prefix = held.map(one -> "NovaKMS:GrantAuth:" + one.id() + ":").orElse("");
    String text = prefix + String.join(":", kind, nonce, node.wallet(), timestamp) + rest;
    return new Proof(nonce, timestamp, keys.sign(text), held);
  }

  private ObjectNode bound(String method, String route) {
    return Json.object().put("method", method).put("route", route).put("at_ms", clock.millis());
  }

  private String envelope(ObjectNode fields, ObjectNode bound) {
    String plaintext = Json.write(fields.deepCopy().set("bound", bound));
    return Json.write(keys.seal(node.teePubkey(), plaintext).json());
  }

  private Signed request(String method, String route, Optional<String> body, Proof proof) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node.url() + route))
            .header("Accept", "application/json")
            .header("x-app-signature", proof.signature())
            .header("x-app-nonce", proof.nonce())
            .header("x-app-timestamp", proof.timestamp())
            .header("x-app-wallet", keys.wallet());
    body.ifPresent(present -> request.header("Content-Type", "application/json"));
    proof.grant().ifPresent(held -> request.header("x-app-grant", held.token()));
    request.method(method, body.map(BodyPublishers::ofString).orElse(BodyPublishers.noBody()));
    return new Signed(request.build(), proof);
  }

  private Answer answer(Signed request, String route, TimeLimit limit) {
    return new Answer(
        http.send(request.http(), limit),
        request.http().method(),
        route,
        request.proof().signature(),
        request.proof().grant().map(Grant::id).orElse(""));
  }

  private JsonNode send(
      Request plain,
      Signed request,
      String route,
      TimeLimit limit,
      Function<Answer, JsonNode> verifier) {
    long start = System.nanoTime();
    Answer answer = answer(request, route, limit);
    double seconds = (System.nanoTime() - start) / 1e9;
    JsonNode content;
    try {
      content = verifier.apply(answer);
    } catch (NodeException e) {
      throw e.in(answer.requestId());
    }
    if (plain.isBatch()) {
      for (JsonNode result : content.path("results")) {
        if (result instanceof ObjectNode fields && Json.asInt(fields.path("status"), 0) != 200) {
          fields.put(RequestIds.FIELD, answer.requestId());
        }
      }
    }
    long size =
        request.http().bodyPublisher().orElseThrow().contentLength() + answer.http().body().length;
    if (size <= MAX_TIMED_BYTES && plain.isLocal(content)) {
      onLatency.accept(seconds);
    }
    return content;
  }

  private static JsonNode signed(AnswerCheck check, Answer answer, Consumer<String> nextNonce) {
    boolean isSigned = check.isSigned(answer);
    if (isSigned) {
      answer.header(NEXT_NONCE).ifPresent(nextNonce);
    }
    if (answer.status() != 200) {
      throw check.refusal(answer, isSigned);
    }
    return check.open(answer);
  }

  private String timestamp() {
    return Long.toString(clock.instant().getEpochSecond());
  }

  private static byte[] random() {
    byte[] random = new byte[ChannelCipher.SALT_BYTES];
    RANDOM.nextBytes(random);
    return random;
  }
}
