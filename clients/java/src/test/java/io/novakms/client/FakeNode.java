package io.novakms.client;

import static io.novakms.client.LocalServer.send;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * A node over real HTTP as an app sees it: hands out nonces, takes each once, verifies who signs,
 * and answers what a test says, sealed and signed. It lies as told.
 */
final class FakeNode implements AutoCloseable {
  private static final ObjectMapper JSON =
      new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);

  private static final String NOT_PROVEN = "{\"code\":\"unauthorized\",\"message\":\"not proven\"}";

  final AtomicInteger admissions = new AtomicInteger();
  final InstanceKeys keys = TestKeys.random();
  final List<String> requests = new CopyOnWriteArrayList<>();
  final List<JsonNode> bodies = new CopyOnWriteArrayList<>();
  final List<JsonNode> bounds = new CopyOnWriteArrayList<>();

  /** The keys that an answer is sealed and signed with: a liar's are not the node's. */
  volatile InstanceKeys sealer = keys;

  volatile InstanceKeys signer = keys;
  volatile boolean signs = true;
  volatile boolean forgetsNonces;
  volatile boolean knowsApp = true;
  volatile boolean sealsErrors = true;

  /** Changes what an answer says it answers. */
  volatile UnaryOperator<ObjectNode> boundAs = UnaryOperator.identity();

  /** Whether it is of this release; an older one never says which request it answers. */
  volatile boolean binds = true;

  /** Adds to what an error says. */
  volatile UnaryOperator<ObjectNode> moreOfErrors = UnaryOperator.identity();

  /** Whether it answers a batch as release 1.0.0 does. */
  volatile boolean lacksBatches;

  volatile String status = "{}";
  volatile String certificates = "{}";
  volatile Optional<String> requestId = Optional.empty();
  volatile int errorStatus;
  volatile String errorCode = "a_code";
  volatile String rawBody;
  volatile Runnable beforeAnswer = () -> {};
  volatile UnaryOperator<JsonNode> answer = UnaryOperator.identity();

  private final String app;
  private final LocalServer server;
  private final Set<String> nonces = ConcurrentHashMap.newKeySet();
  private final AtomicInteger counter = new AtomicInteger();

  /** A node for the app whose public key is {@code app}. */
  FakeNode(String app) {
    this.app = app;
    server =
        LocalServer.http()
            .route("/nonce", exchange -> send(exchange, 200, nonceAnswer()))
            .route("/kms/", this::kms)
            .route("/status", exchange -> send(exchange, 200, status))
            .route(ClusterKeyPin.ROUTE, exchange -> send(exchange, 200, certificates));
  }

  Node node() {
    return new Node(server.url(), keys.wallet(), keys.teePubkey(), binds);
  }

  @Override
  public void close() {
    server.close();
  }

  private String nonceAnswer() {
    requests.add("GET /nonce");
    return "{\"nonce\":\"" + newNonce() + "\"}";
  }

  private String newNonce() {
    String nonce = "nonce-" + counter.incrementAndGet();
    nonces.add(nonce);
    return nonce;
  }

  private void kms(HttpExchange exchange) throws IOException {
    String route = exchange.getRequestURI().toString().replaceFirst("[?&]r=[0-9a-f]{32}$", "");
    byte[] sent = exchange.getRequestBody().readAllBytes();
    Headers headers = exchange.getRequestHeaders();
    requestId.ifPresent(id -> exchange.getResponseHeaders().set("X-Request-Id", id));
    if (route.equals(NodeClient.ADMISSION_ROUTE)) {
      admit(exchange, headers);
      return;
    }
    requests.add(exchange.getRequestMethod() + " " + route);
    beforeAnswer.run();
    if (lacksBatches && exchange.getRequestURI().getPath().equals("/kms/batch")) {
      send(exchange, 404, "{\"code\":\"not_found\",\"message\":\"no such route\"}");
      return;
    }
    if (forgetsNonces) {
      nonces.clear();
    }
    if (!isProven(headers)) {
      send(exchange, 403, NOT_PROVEN);
      return;
    }
    JsonNode body = sent.length == 0 ? JSON.nullNode() : open(JSON.readTree(sent));
    if (body instanceof ObjectNode object) {
      bounds.add(object.remove("bound"));
    }
    bodies.add(body);
    sign(exchange, headers.getFirst("x-app-signature"), signer);
    ObjectNode bound = bound(exchange, headers.getFirst("x-app-signature"));
    if (errorStatus != 0) {
      ObjectNode error =
          moreOfErrors.apply(
              JSON.createObjectNode().put("code", errorCode).put("message", "a message"));
      ObjectNode answered = error.deepCopy();
      if (sealsErrors && binds) {
        answered.set("sealed", seal(error.set("bound", bound)));
      }
      send(exchange, errorStatus, answered.toString());
    } else if (rawBody != null) {
      send(exchange, 200, rawBody);
    } else {
      ObjectNode answered = answer.apply(body).deepCopy();
      send(exchange, 200, seal(binds ? answered.set("bound", bound) : answered).toString());
    }
  }

  /** Answers the read before a write, whatever a test has set for the write itself. */
  private void admit(HttpExchange exchange, Headers headers) throws IOException {
    admissions.incrementAndGet();
    if (!isProven(headers)) {
      send(exchange, 403, NOT_PROVEN);
      return;
    }
    String signature = headers.getFirst("x-app-signature");
    sign(exchange, signature, keys);
    ObjectNode list = JSON.createObjectNode();
    list.set("bound", bound(exchange, signature).put("status", 200));
    send(exchange, 200, JSON.valueToTree(keys.seal(app, list.toString())).toString());
  }

  private JsonNode open(JsonNode sealed) throws IOException {
    Envelope envelope = JSON.treeToValue(sealed, Envelope.class);
    return JSON.readTree(keys.open(app, envelope));
  }

  JsonNode seal(JsonNode content) {
    return JSON.valueToTree(sealer.seal(app, content.toString()));
  }

  private ObjectNode bound(HttpExchange exchange, String signature) {
    return boundAs.apply(
        JSON.createObjectNode()
            .put("method", exchange.getRequestMethod())
            .put("route", exchange.getRequestURI().toString())
            .put("status", errorStatus == 0 ? 200 : errorStatus)
            .put(
                "request",
                Hex.encode(
                    FakeKeys.digest(
                        new SHA256Digest(), signature.getBytes(StandardCharsets.UTF_8))))
            .put("at_ms", 1));
  }

  private boolean isProven(Headers headers) {
    String nonce = headers.getFirst("x-app-nonce");
    String message =
        "NovaKMS:AppAuth:"
            + nonce
            + ":"
            + keys.wallet()
            + ":"
            + headers.getFirst("x-app-timestamp");
    return knowsApp
        && nonces.remove(nonce)
        && keys.signerOf(message, headers.getFirst("x-app-signature"))
            .equals(headers.getFirst("x-app-wallet"));
  }

  private void sign(HttpExchange exchange, String signature, InstanceKeys wallet) {
    String message = "NovaKMS:Response:" + signature + ":" + keys.wallet();
    if (signs) {
      exchange.getResponseHeaders().set("X-KMS-Response-Signature", wallet.sign(message));
    }
    exchange.getResponseHeaders().set("X-KMS-Next-Nonce", newNonce());
  }
}
