package io.novakms.devnet;

import static io.novakms.devnet.SceneChecks.await;
import static io.novakms.devnet.SceneChecks.require;
import static io.novakms.devnet.SceneChecks.same;

import io.novakms.peer.PeerHttp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * The chain answers nobody for two minutes. An app keeps deriving, signing and reading at every
 * node and through its Capsule runtime, and the scene fails with the first request that fails.
 */
final class OutageScene {
  /** A grace period needs the confirmation of a second member. */
  static final int MIN_NODES = 2;

  private static final Duration OUTAGE = Duration.ofMinutes(2);
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final String KEY = "greeting";
  private static final byte[] VALUE = "hello".getBytes(StandardCharsets.UTF_8);

  private final Devnet devnet;
  private final Duration patience;
  private final Progress out;
  private final AppHttp http;
  private final DevnetApp app;
  private final List<AppClient> clients;
  private byte[] derived;
  private int requests;

  /** Prepares the scene on serving nodes from {@link #plans}; each wait ends after patience. */
  OutageScene(Devnet devnet, Duration patience, Progress out) {
    this.devnet = devnet;
    this.patience = patience;
    this.out = out;
    this.http = AppHttp.trusting(devnet.certificateAuthority(), TIMEOUT);
    this.app = devnet.apps().get(0);
    this.clients =
        devnet.nodes().stream()
            .map(node -> new AppClient(AppKeys.of(app.identity()), NodeContact.of(node), http))
            .toList();
  }

  /** Returns the plans of {@code count} nodes with the tick and grace period of production. */
  static List<NodePlan> plans(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(
            i ->
                NodePlan.named("node-" + i)
                    .with("KMS_CHAIN_GRACE_SECONDS", "3600")
                    .with("KMS_NODE_TICK_SECONDS", "5")
                    .with("REGISTRY_CACHE_TTL_SECONDS", "60"))
        .toList();
  }

  /**
   * Plays the scene.
   *
   * @throws SceneException if a step fails; the later steps are not played
   */
  void play() {
    try {
      await(this::writes, patience, "the app cannot write");
      derived = clients.get(0).derive(KEY, "", 32);
      round();
      out.say("an app derives, signs and reads at every node, and through its Capsule runtime");
      rideOutOutage();
      await(
          () -> round() && statuses().stream().allMatch(OutageScene::takesWrites),
          patience,
          "a node takes no writes although the chain is back");
      await(this::writes, patience, "the app cannot write although the chain is back");
      out.say("writes work again; none of the app's " + requests + " other requests failed");
    } catch (AppCallException e) {
      throw new SceneException("a request of the app failed: " + e.getMessage(), e);
    }
  }

  private void rideOutOutage() {
    devnet.stopChain();
    long end = System.nanoTime() + OUTAGE.toNanos();
    try {
      out.say("the chain stops, and answers nobody for " + OUTAGE.toSeconds() + " s");
      await(
          () -> round() && statuses().stream().allMatch(OutageScene::isInGrace),
          OUTAGE,
          "a node has not begun its grace period");
      require(!writes(), "a write was acknowledged in the grace period");
      require(
          devnet.nodes().stream().allMatch(node -> node.health().equals(Optional.of(200))),
          "a node is not ready in its grace period");
      out.say("the leases have ended: all nodes are in their grace period, and writes get 503");
      while (System.nanoTime() - end < 0) {
        round();
      }
    } finally {
      devnet.restartChain();
    }
    out.say("the chain is back");
  }

  /** Uses every node once, and returns true; a failure is an exception. */
  private boolean round() {
    for (AppClient client : clients) {
      require(Arrays.equals(client.derive(KEY, "", 32), derived), "the app got another key");
      client.sign("wallet", "message", StringNode.valueOf("hello"));
      require(
          same(client.get(KEY).map(AppClient.Value::bytes), Optional.of(VALUE)),
          "the app read another value");
      requests += 3;
    }
    askRuntime("derive", "{\"path\":\"" + KEY + "\"}");
    askRuntime("kv/get", "{\"key\":\"" + KEY + "\"}");
    LockSupport.parkNanos(BETWEEN_ROUNDS.toNanos());
    return true;
  }

  private void askRuntime(String route, String body) {
    PeerHttp.Request request =
        new PeerHttp.Request(
            app.capsule().url().resolve("/v1/kms/" + route),
            Map.of("Content-Type", "application/json"),
            Optional.of(body.getBytes(StandardCharsets.UTF_8)));
    int status = http.send(request, TIMEOUT).status();
    require(status == 200, "the Capsule runtime answered " + route + " with " + status);
    requests++;
  }

  /** Returns whether a write is acknowledged; false if it gets 503. */
  private boolean writes() {
    try {
      clients.get(0).put(KEY, VALUE, 0);
      return true;
    } catch (AppCallException e) {
      if (e.status() != 503) {
        throw e;
      }
      return false;
    }
  }

  private List<JsonNode> statuses() {
    return devnet.nodes().stream()
        .map(
            node -> node.status().orElseThrow(() -> new SceneException(node.name() + " is silent")))
        .toList();
  }

  private static boolean isInGrace(JsonNode status) {
    return status.at("/node/grace_left_ms").isNumber();
  }

  private static boolean takesWrites(JsonNode status) {
    return status.at("/node/takes_writes").asBoolean();
  }
}
