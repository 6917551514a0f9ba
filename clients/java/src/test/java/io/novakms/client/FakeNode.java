package io.novakms.client;

import static io.novakms.client.LocalServer.send;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA256Digest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node over real HTTP as an app sees it: hands out nonces, takes each once, verifies who signs,
 * and answers what a test says, in an envelope or a channel. It lies as told.
 */
final class FakeNode implements AutoCloseable {
  private static final ObjectMapper JSON =
      JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

  private static final String NOT_PROVEN = "{\"code\":\"unauthorized\",\"message\":\"not proven\"}";

  private static final Pattern IN_CHANNEL = Pattern.compile("digest=([0-9a-f]{64})&channel=(.+)");

  final FakeChannels channels = new FakeChannels();

  /** The method and URL of each request under {@code /kms/}, as a front sees them. */
  final List<String> wire = new CopyOnWriteArrayList<>();

  /** The client's port of each connection that has carried a call. */
  final Set<Integer> ports = ConcurrentHashMap.newKeySet();

  final AtomicInteger admissions = new AtomicInteger();
  final InstanceKeys keys = TestKeys.random();

  /** The calls as they would be in envelopes, without openings and admissions. */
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
  volatile int nonceStatus = 200;
  volatile int errorStatus;
  volatile String errorCode = "a_code";
  volatile String rawBody;
  volatile UnaryOperator<String> nonceAs = UnaryOperator.identity();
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
            .route("/nonce", exchange -> send(exchange, nonceStatus, nonceAnswer()))
            .route("/kms/", this::kms)
            .route(ChannelOffer.ROUTE, this::openChannel)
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

  /** Forgets its nonces and channels, as a new process does. */
  void restart() {
    nonces.clear();
    channels.restart();
  }

  private boolean hasChannels() {
    return channels.areOffered && binds && !lacksBatches;
  }

  private String nonceAnswer() {
    requests.add("GET /nonce");
    ObjectNode response = Json.object().put("nonce", newNonce());
    return (hasChannels() ? response.put("channels", channels.processId()) : response).toString();
  }

  private String newNonce() {
    byte[] bytes = ByteBuffer.allocate(16).putInt(counter.incrementAndGet()).array();
    String nonce = nonceAs.apply(Base64.getEncoder().encodeToString(bytes));
    nonces.add(nonce);
    return nonce;
  }

  private void openChannel(HttpExchange exchange) throws IOException {
    wire.add("POST " + exchange.getRequestURI());
    JsonNode sent = JSON.readTree(exchange.getRequestBody());
    channels.openings.incrementAndGet();
    channels.beforeOpening.run();
    int failure = hasChannels() ? channels.openingStatus : 404;
    if (failure != 0 && !channels.sealsOpeningErrors) {
      send(exchange, failure, "<html>refused</html>");
      return;
    }
    if (!isProven(exchange, true)) {
      send(exchange, 403, NOT_PROVEN);
      return;
    }
    Headers headers = exchange.getRequestHeaders();
    prove(exchange, keys);
    JsonNode offer = open(sent);
    ObjectNode response = Json.object().put("code", errorCode).put("message", "a message");
    if (!offer.at("/bound/signer").asString().equals(headers.getFirst("x-app-wallet"))) {
      failure = 403;
    } else if (failure == 0) {
      byte[] parties =
          TeeKeys.concat(
              ChannelOffer.party(headers.getFirst("x-app-wallet"), app),
              ChannelOffer.party(keys.wallet(), keys.teePubkey()));
      response = channels.open(offer, parties, exchange.getRequestURI().getQuery().split("=")[1]);
    }
    int code = failure == 0 ? 200 : failure;
    if (channels.bindsOpenings) {
      response.set("bound", bound(exchange, code));
    }
    respond(exchange, code, sealHonestly(response));
  }

  private void kms(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    wire.add(method + " " + exchange.getRequestURI());
    ports.add(exchange.getRemoteAddress().getPort());
    byte[] sent = exchange.getRequestBody().readAllBytes();
    requestId.ifPresent(id -> exchange.getResponseHeaders().set("X-Request-Id", id));
    Matcher query = IN_CHANNEL.matcher("" + exchange.getRequestURI().getRawQuery());
    if (query.matches()) {
      inChannel(exchange, JSON.readTree(sent), query.group(1), query.group(2));
      return;
    }
    String route = exchange.getRequestURI().toString().replaceFirst("[?&]r=[0-9a-f]{32}$", "");
    if (!accepts(exchange, method + " " + route, false)) {
      return;
    }
    if (route.equals(NodeClient.ADMISSION_ROUTE)) {
      prove(exchange, keys);
      respond(exchange, 200, sealHonestly(Json.object().set("bound", bound(exchange, 200))));
      return;
    }
    JsonNode body = sent.length == 0 ? JSON.nullNode() : open(JSON.readTree(sent));
    if (body instanceof ObjectNode object) {
      bounds.add(object.remove("bound"));
    }
    prove(exchange, signer);
    carryOut(exchange, body, this::seal);
  }

  private void inChannel(HttpExchange exchange, JsonNode sent, String digest, String ticket)
      throws IOException {
    String call = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
    boolean isRead = call.equals("POST " + Requests.DATA);
    Optional<ChannelCipher> known = channels.cipher(ticket).filter(cipher -> hasChannels());
    if (known.isEmpty()) {
      send(exchange, isRead && !hasChannels() ? 405 : 403, NOT_PROVEN);
      return;
    }
    Headers headers = exchange.getRequestHeaders();
    String context =
        String.join(
            ":",
            "request",
            call.replace(' ', ':'),
            headers.getFirst("x-app-nonce"),
            headers.getFirst("x-app-timestamp"));
    JsonNode body = Json.object(known.get().open(context, sent));
    String route = body.path("route").asString();
    if (!accepts(exchange, isRead ? "GET " + route : call, true)) {
      return;
    }
    exchange.getResponseHeaders().set("X-KMS-Next-Nonce", newNonce());
    UnaryOperator<JsonNode> honestly = sealing(known.get(), digest);
    if (channels.hasExpired(ticket)) {
      ObjectNode error = Json.object().put("code", "channel_expired");
      respond(exchange, 403, honestly.apply(error.set("bound", bound(exchange, 403))));
    } else if (route.equals(NodeClient.ADMISSION_ROUTE)) {
      respond(exchange, 200, honestly.apply(Json.object().set("bound", bound(exchange, 200))));
    } else {
      // In a channel, each way to lie about the sender comes down to another key.
      boolean isHonest = signs && signer == keys && sealer == keys;
      carryOut(
          exchange,
          isRead ? JSON.nullNode() : body,
          isHonest ? honestly : sealing(new ChannelCipher(new byte[32]), digest));
    }
  }

  private UnaryOperator<JsonNode> sealing(ChannelCipher cipher, String digest) {
    return content ->
        cipher.seal(
            "response:" + content.at("/bound/status").asString("") + ":" + digest,
            content.toString(),
            new byte[ChannelCipher.SALT_BYTES]);
  }

  /** Records the call and checks its proof. What a test has set does not apply to an admission. */
  private boolean accepts(HttpExchange exchange, String call, boolean isInChannel)
      throws IOException {
    if (call.equals("GET " + NodeClient.ADMISSION_ROUTE)) {
      admissions.incrementAndGet();
    } else {
      requests.add(call);
      beforeAnswer.run();
      if (lacksBatches && call.equals("POST " + Requests.BATCH)) {
        send(exchange, 404, "{\"code\":\"not_found\",\"message\":\"no such route\"}");
        return false;
      }
      if (forgetsNonces) {
        nonces.clear();
      }
    }
    boolean isProven = isProven(exchange, isInChannel);
    if (!isProven) {
      send(exchange, 403, NOT_PROVEN);
    }
    return isProven;
  }

  private void carryOut(HttpExchange exchange, JsonNode body, UnaryOperator<JsonNode> sealing)
      throws IOException {
    bodies.add(body);
    ObjectNode bound = boundAs.apply(bound(exchange, errorStatus == 0 ? 200 : errorStatus));
    if (errorStatus != 0) {
      ObjectNode error =
          moreOfErrors.apply(
              JSON.createObjectNode().put("code", errorCode).put("message", "a message"));
      ObjectNode answered = error.deepCopy();
      if (sealsErrors && binds) {
        answered.set("sealed", sealing.apply(error.set("bound", bound)));
      }
      send(exchange, errorStatus, answered.toString());
    } else if (rawBody != null) {
      send(exchange, 200, rawBody);
    } else {
      ObjectNode answered = (ObjectNode) answer.apply(body).deepCopy();
      respond(exchange, 200, sealing.apply(binds ? answered.set("bound", bound) : answered));
    }
  }

  private static void respond(HttpExchange exchange, int status, JsonNode sealed)
      throws IOException {
    send(
        exchange,
        status,
        (status == 200 ? sealed : Json.object().set("sealed", sealed)).toString());
  }

  private JsonNode sealHonestly(JsonNode content) {
    return JSON.valueToTree(keys.seal(app, content.toString()));
  }

  private JsonNode open(JsonNode sealed) throws IOException {
    Envelope envelope = JSON.treeToValue(sealed, Envelope.class);
    return JSON.readTree(keys.open(app, envelope));
  }

  JsonNode seal(JsonNode content) {
    return JSON.valueToTree(sealer.seal(app, content.toString()));
  }

  private ObjectNode bound(HttpExchange exchange, int status) {
    String signature = exchange.getRequestHeaders().getFirst("x-app-signature");
    return JSON.createObjectNode()
        .put("method", exchange.getRequestMethod())
        .put("route", exchange.getRequestURI().toString())
        .put("status", status)
        .put(
            "request",
            Hex.encode(
                FakeKeys.digest(new SHA256Digest(), signature.getBytes(StandardCharsets.UTF_8))))
        .put("at_ms", 1);
  }

  private boolean isProven(HttpExchange exchange, boolean isForChannel) {
    Headers headers = exchange.getRequestHeaders();
    String nonce = headers.getFirst("x-app-nonce");
    String common = nonce + ":" + keys.wallet() + ":" + headers.getFirst("x-app-timestamp");
    String message =
        isForChannel
            ? "NovaKMS:ChannelAuth:%s:%s:%s"
                .formatted(common, exchange.getRequestMethod(), exchange.getRequestURI())
            : "NovaKMS:AppAuth:" + common;
    return knowsApp
        && nonces.remove(nonce)
        && keys.signerOf(message, headers.getFirst("x-app-signature"))
            .equals(headers.getFirst("x-app-wallet"));
  }

  /** Signs the response with {@code wallet}, and adds the next nonce. */
  private void prove(HttpExchange exchange, InstanceKeys wallet) {
    String signature = exchange.getRequestHeaders().getFirst("x-app-signature");
    String message = "NovaKMS:Response:" + signature + ":" + keys.wallet();
    if (signs) {
      exchange.getResponseHeaders().set("X-KMS-Response-Signature", wallet.sign(message));
    }
    exchange.getResponseHeaders().set("X-KMS-Next-Nonce", newNonce());
  }
}
