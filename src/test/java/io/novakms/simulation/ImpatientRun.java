package io.novakms.simulation;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/**
 * Callers that give up on a node while it keeps waiting for the other members. Each episode cuts
 * one node off, mostly while a large value is on its way. The seed decides everything.
 */
final class ImpatientRun {
  private static final int LARGE_BYTES = 780_000;

  private final long seed;

  /** What the callers do. */
  enum Episode {
    ABANDONED_WRITES,
    CROWD,
    PAYMENTS
  }

  ImpatientRun(long seed) {
    this.seed = seed;
  }

  /** Plays {@code count} episodes of one kind, and returns the first violation. */
  Optional<String> run(Episode episode, int count) {
    Chance chance = new Chance(seed).of("impatient");
    try (DataCalls calls = cluster(seed, chance.oneOf(List.of(3, 3, 5)))) {
      if (chance.once(0.5)) {
        calls.nodes.network().spread(Duration.ofMillis(80), chance.oneOf(List.of(2, 10, 100)));
      }
      Optional<String> violation = Optional.empty();
      for (int i = 0; i < count && violation.isEmpty(); i++) {
        String name = "episode-" + i;
        Chance own = chance.of(name);
        violation =
            switch (episode) {
              case ABANDONED_WRITES -> new AbandonedWriteEpisode(calls, own, name).play();
              case CROWD -> new CrowdEpisode(calls, own).play();
              case PAYMENTS -> new LatePaymentEpisode(calls, own, name).play();
            };
      }
      return violation;
    }
  }

  /** Returns serving nodes with journals, whose rate limits refuse nothing. */
  static DataCalls cluster(long seed, int size) {
    return cluster(seed, size, Map.of());
  }

  /** As above, with {@code more} settings. */
  static DataCalls cluster(long seed, int size, Map<String, String> more) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "KMS_DATA_DIR", "/data",
                "KMS_NODE_TICK_SECONDS", "5",
                "CHAIN_TIMEOUT_SECONDS", "5",
                "RATE_LIMIT_PER_MINUTE", "100000",
                "NONCE_RATE_LIMIT_PER_MINUTE", "100000"));
    settings.putAll(more);
    DataCalls calls = new DataCalls(seed, size, settings);
    calls.awaitWell();
    return calls;
  }

  /** Leaves the node with several nonces of each peer, so that its next requests leave at once. */
  static void warmUp(DataCalls calls, int node) {
    List<CompletableFuture<Reply>> writes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      ObjectNode create = DataCalls.value("warm-" + i, "v").put("if_absent", true);
      writes.add(calls.begin(node, create, Duration.ZERO));
    }
    calls.nodes.pass(Duration.ofSeconds(2));
    // Five nodes on slow lines need longer, and episodes read these values.
    writes.forEach(calls::await);
  }

  /** Cuts all links between {@code node} and the other members. */
  static void cutOff(DataCalls calls, int node) {
    for (int other = 0; other < calls.nodes.machines().size(); other++) {
      if (other != node) {
        calls.separate(node, other);
      }
    }
  }

  /** Begins a write at {@code node} whose transfer may take a minute before it is given up. */
  static void beginLargeWrite(DataCalls calls, int node) {
    calls.begin(node, DataCalls.value("large", largeText()), Duration.ZERO);
  }

  static String largeText() {
    return "v".repeat(LARGE_BYTES);
  }

  /** Restores all links, and lets every wait end. */
  static void heal(DataCalls calls) {
    calls.nodes.network().mendAll();
    calls.nodes.pass(Duration.ofMinutes(2));
  }
}
