package io.novakms.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Checks the promises {@code kept}, {@code absent} and {@code one-wins} at all open nodes. */
final class MembershipProbe {
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int READS = 3;
  private static final Duration RECOVERY = Duration.ofMinutes(10);

  private final ChangingCluster cluster;
  private final Chance chance;
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int rounds;

  MembershipProbe(ChangingCluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
  }

  boolean isClean() {
    return violations.isEmpty();
  }

  /** Every node writes a key of its own and competes for a lock and a wallet; then all read. */
  void round() {
    round(false);
  }

  /** As {@link #round}; a request without a final response is a violation, too. */
  void roundThatMustSucceed() {
    round(true);
  }

  /** All nodes compete for a lock, which may be lost later together with all of its holders. */
  void raceWithoutKeeping() {
    String key = "lock-" + ++rounds;
    compete(key, true, false);
    acknowledged.remove(key);
  }

  /** Ends all faults, checks that the cluster recovers with all values, and returns the result. */
  List<String> finish() {
    cluster.heal();
    cluster.members().stream().filter(node -> !node.isRunning()).forEach(cluster::remove);
    long end = cluster.nodes().now() + RECOVERY.toNanos();
    do {
      cluster.pass(Duration.ofSeconds(15));
    } while (!cluster.isSettled() && cluster.nodes().now() < end);
    if (!cluster.isSettled()) {
      violations.add("progress: the membership does not settle after the faults have ended");
      return violations;
    }
    round(true);
    Machine reader = chance.oneOf(cluster.members());
    for (String key : acknowledged) {
      AppClient.Reply reply = cluster.get(reader, key, false);
      if (!reply.isOk()) {
        violations.add("kept: " + reader.name() + " returns " + reply.status() + " for " + key);
      }
    }
    return violations;
  }

  private void round(boolean mustSucceed) {
    rounds++;
    atAllNodes(
        node -> {
          String key = "plain-" + rounds + "-" + node.name();
          if (isAcknowledged(node, key, cluster.sendPut(node, key, "x", false), mustSucceed)) {
            acknowledged.add(key);
          }
        });
    compete("lock-" + rounds, true, mustSucceed);
    compete("wallet/eth/app/" + rounds + "/private_key", false, mustSucceed);
    atAllNodes(
        node -> {
          for (int i = 0; i < READS && !acknowledged.isEmpty(); i++) {
            int recent = Math.min(acknowledged.size(), 2 * cluster.machines().size());
            String key = acknowledged.get(acknowledged.size() - 1 - chance.below(recent));
            if (cluster.sendGet(node, key, chance.once(0.5)).status() == NOT_FOUND) {
              violations.add("absent: " + node.name() + " returns 404 for " + key);
            }
          }
        });
  }

  private void compete(String key, boolean ifAbsent, boolean mustSucceed) {
    List<String> winners = new ArrayList<>();
    atAllNodes(
        node -> {
          AppClient.Reply reply = cluster.sendPut(node, key, node.name(), ifAbsent);
          if (isAcknowledged(node, key, reply, mustSucceed)) {
            winners.add(node.name());
          }
        });
    if (winners.size() > 1) {
      violations.add("one-wins: " + winners + " all created " + key);
    } else if (winners.size() == 1) {
      acknowledged.add(key);
    }
  }

  private boolean isAcknowledged(
      Machine node, String key, AppClient.Reply reply, boolean mustSucceed) {
    if (mustSucceed && !reply.isOk() && reply.status() != CONFLICT) {
      violations.add("progress: " + node.name() + " refuses " + key + ": " + reply.message());
    }
    return reply.isOk();
  }

  /** Starts the work at the nodes a moment apart, so that some of it overlaps. */
  private void atAllNodes(Consumer<Machine> work) {
    List<CompletableFuture<Machine>> running = new ArrayList<>();
    for (Machine node : cluster.machines()) {
      if (node.isOpen()) {
        running.add(
            cluster
                .nodes()
                .begin(
                    cluster.app().process(),
                    Duration.ofMillis(chance.below(500)),
                    () -> {
                      work.accept(node);
                      return node;
                    }));
      }
    }
    cluster.nodes().becomes(() -> running.stream().allMatch(CompletableFuture::isDone));
    running.forEach(CompletableFuture::join);
  }
}
