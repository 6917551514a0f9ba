package io.novakms.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.ClientAddress;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.ChannelExchange;
import io.novakms.crypto.ChannelKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MlKem1024;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.model.AppId;
import io.novakms.peer.PeerHttp;
import io.novakms.testing.ManualTime;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import io.novakms.testing.WalletCount;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A sole node inside this process, with the default rate limits, and an app and its owner that call
 * it in channels. It has no server and no journal, and its audit events are built but not written.
 */
final class CostStage implements AutoCloseable {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ClientAddress CLIENT =
      new ClientAddress(InetAddress.getLoopbackAddress(), false);
  private static final AppId APP = AppId.of(49);
  private static final Duration REFILL = Duration.ofMinutes(2);

  private final Logger audit = Logger.getLogger("io.novakms.audit");
  private final CryptoProviders crypto = CryptoProviders.available();
  private final ChannelCipher cipher = new ChannelCipher(crypto);
  private final ManualTime time = new ManualTime();
  private final TestNode node =
      new TestNode(
          TestSettings.with(
              Map.of("KMS_GATE_LEASE_SECONDS", "3600", "MAX_APP_STORAGE_BYTES", "60MB")),
          time,
          time,
          Runnable::run);
  private final NodeEntry entry = new NodeEntry(node.graph, time);
  private final Caller app = new Caller(CallerKind.APP, "/kms/channel");
  private final Caller owner = new Caller(CallerKind.PERSON, "/apps/49/channel");
  private int number;

  /** The mean CPU time of a request, and how many requests the limit counts it as. */
  record Sample(double micros, int counted) {}

  CostStage() {
    audit.setUseParentHandlers(false);
    node.heart.open();
    node.registry.put(app.keys.wallet(), () -> app.keys.instanceOf(APP));
    node.world.owners.put(APP, owner.keys.wallet());
    app.open();
    CostlyRequests.stored().forEach(this::micros);
  }

  /** Repeats {@code request} until it has taken {@code minMicros}. */
  Sample sample(CostlyRequest request, double minMicros) {
    pass(REFILL);
    app.open();
    owner.open();
    pass(REFILL);
    double total = micros(request);
    int counted = WalletCount.of(node.limits, callerOf(request).keys.wallet());
    pass(REFILL);
    int times = 1;
    for (; total < minMicros; times++) {
      total += micros(request);
      pass(Duration.ofMinutes(counted).dividedBy(WalletCount.PER_MINUTE));
    }
    return new Sample(total / times, counted);
  }

  private void pass(Duration span) {
    time.advance(span);
    node.world.chainFacts.setBlockTime(time.instant().getEpochSecond());
    node.heart.open();
  }

  private double micros(CostlyRequest request) {
    Caller caller = callerOf(request);
    if (request.path().equals(caller.openingPath)) {
      caller.open();
      return caller.micros;
    }
    JsonNode response = caller.call(request, request.body().apply(number++));
    boolean isExpected =
        response.has("results")
            ? response.get("results").valueStream().allMatch(one -> hasStatus(one, request))
            : caller.status == request.status();
    if (!isExpected) {
      throw new IllegalStateException("%s: %.300s".formatted(request.name(), response));
    }
    return caller.micros;
  }

  private static boolean hasStatus(JsonNode result, CostlyRequest request) {
    return result.get("status").intValue() == request.status();
  }

  private Caller callerOf(CostlyRequest request) {
    return request.path().startsWith("/apps/") ? owner : app;
  }

  @Override
  public void close() {
    audit.setUseParentHandlers(true);
  }

  private final class Caller {
    private final CallerKind kind;
    private final TestCaller keys;
    private final String openingPath;
    private final MlKem1024 kem = new MlKem1024(crypto.random());
    private ChannelKey key;
    private String ticket;
    private ChannelRoute route;
    private int status;
    private double micros;

    Caller(CallerKind kind, String openingPath) {
      this.kind = kind;
      this.keys = new TestCaller(kind, node);
      this.openingPath = openingPath;
    }

    void open() {
      byte[] secret = new byte[ChannelCipher.SECRET_BYTES];
      ObjectNode plain = JsonNodeFactory.instance.objectNode();
      plain.put("kem_public_key", base64(kem.publicKey())).put("secret", base64(secret));
      ObjectNode envelope = keys.seal(bound("POST", openingPath, plain));
      JsonNode opened = keys.open(send("POST", openingPath, Optional.empty(), nonce(), envelope));
      ChannelExchange exchange =
          new ChannelExchange(
              keys.wallet(),
              keys.publicKey(),
              node.tee.wallet(),
              node.tee.publicKey(),
              route.digest());
      key = cipher.complete(exchange, kem, bytes(opened, "kem_ciphertext"), secret);
      ticket = opened.get("ticket").asString();
    }

    JsonNode call(CostlyRequest request, String plain) {
      String nonce = nonce();
      String context = ChannelRoute.requestContext(request.method(), request.path(), nonce, now());
      ObjectNode body =
          JsonNodeFactory.instance
              .objectNode()
              .put(ChannelRoute.FIELD, base64(cipher.seal(key, context, plain.getBytes(UTF_8))));
      JsonNode response =
          StrictJson.object(
              send(request.method(), request.path(), Optional.of(ticket), nonce, body));
      if (!response.has(ChannelRoute.FIELD)) {
        return response;
      }
      byte[] sealed = bytes(response, ChannelRoute.FIELD);
      return StrictJson.object(
          new String(cipher.open(key, route.responseContext(status), sealed), UTF_8));
    }

    private ObjectNode bound(String method, String path, ObjectNode plain) {
      plain
          .putObject("bound")
          .put("method", method)
          .put("route", path)
          .put("at_ms", time.millis())
          .put("signer", keys.wallet().address());
      return plain;
    }

    private String send(
        String method, String path, Optional<String> channel, String nonce, JsonNode json) {
      byte[] body = Json.bytes(json);
      route = ChannelRoute.of(method, path, body, channel);
      Map<String, String> proof =
          Map.of(
              kind.signatureHeader(),
              keys.sign(route.proofText(nonce, node.tee.wallet(), now())),
              kind.nonceHeader(),
              nonce,
              kind.timestampHeader(),
              now());
      PeerHttp.Request request =
          new PeerHttp.Request(method, URI.create(route.route()), proof, Optional.of(body));
      long start = THREADS.getCurrentThreadCpuTime();
      PeerHttp.Answer response = entry.answer("127.0.0.1", request);
      micros = (THREADS.getCurrentThreadCpuTime() - start) / 1e3;
      status = response.status();
      return new String(response.body(), UTF_8);
    }
  }

  private String nonce() {
    return node.nonces.issue(CLIENT);
  }

  private String now() {
    return Long.toString(time.instant().getEpochSecond());
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] bytes(JsonNode json, String field) {
    return Base64.getDecoder().decode(json.get(field).asString());
  }
}
