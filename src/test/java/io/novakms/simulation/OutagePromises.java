package io.novakms.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Judges an {@link OutageRun} by the promises of the manual's page on outages. One of its instances
 * may be revoked. Times are nanoseconds of the simulation.
 */
final class OutagePromises {
  private static final long LEASE = Duration.ofSeconds(15).toNanos();
  private static final long TTL = Duration.ofSeconds(60).toNanos();
  private static final long BLOCK = SimulatedChain.BLOCK.toNanos();

  /** The longest time until a node tries a provider again that has failed for a long time. */
  private static final long BACK_OFF = Duration.ofSeconds(45).toNanos();

  private static final long NEVER = Long.MAX_VALUE / 2;

  private final List<Machine> nodes;
  private final AppClient revocable;
  private final long grace;
  private final LongSupplier now;
  private final List<String> violations = new ArrayList<>();

  /** The nodes that have run since before the outage. */
  private final List<Machine> survivors;

  /** The nodes whose provider works, and since when. */
  private final Map<Machine, Long> readsSince = new LinkedHashMap<>();

  /** When each node's provider last answered requests for permissions. */
  private final Map<Machine, Long> lastAnswer = new HashMap<>();

  /** When each node last could have read the permission of the revoked instance. */
  private final Map<Machine, Long> lastPermitted = new HashMap<>();

  /** The running nodes that have seen the revocation, and since when. */
  private final Map<Machine, Long> witnesses = new HashMap<>();

  private long outageAt = NEVER;
  private long revokedAt = NEVER;
  private long disturbedAt;
  private int served;
  private int refused;

  OutagePromises(List<Machine> nodes, AppClient revocable, Duration grace, LongSupplier now) {
    this.nodes = nodes;
    this.revocable = revocable;
    this.grace = grace.toNanos();
    this.now = now;
    this.survivors = new ArrayList<>(nodes);
    nodes.forEach(node -> readsSince.put(node, 0L));
  }

  List<String> violations() {
    return violations;
  }

  /** Returns how often an instance had to be served. */
  int served() {
    return served;
  }

  /** Returns how often a running node had to refuse the revoked instance. */
  int refused() {
    return refused;
  }

  List<Machine> reading() {
    return List.copyOf(readsSince.keySet());
  }

  void outageBegins() {
    outageAt = now.getAsLong();
  }

  void reads(Machine node) {
    readsSince.put(node, now.getAsLong());
  }

  /** Records that the provider of {@code node} has answered until now, and stops. */
  void cutOff(Machine node) {
    readsSince.remove(node);
    lastAnswer.put(node, now.getAsLong());
    disturbedAt = now.getAsLong();
    watch();
  }

  void ticked() {
    disturbedAt = now.getAsLong();
  }

  void crashed(Machine node) {
    survivors.remove(node);
    witnesses.remove(node);
    disturbedAt = now.getAsLong();
  }

  void revoked() {
    revokedAt = Math.min(revokedAt, now.getAsLong());
  }

  /** Notes who has seen the revocation. To be called every second. */
  void watch() {
    long time = now.getAsLong();
    for (Machine node : nodes) {
      long answered = readsSince.containsKey(node) ? time : lastAnswer.get(node);
      if (answered <= revokedAt + BLOCK || !lastPermitted.containsKey(node)) {
        lastPermitted.put(node, answered);
      }
      if (node.isRunning() && node.node().apps().recent().withdrawnAt().isPresent()) {
        witnesses.putIfAbsent(node, time);
      }
    }
  }

  /** Judges the calls that {@code app} sent to all running nodes at {@code sentAt}. */
  void judge(AppClient app, List<Machine> serving, long sentAt) {
    if (app == revocable && revokedAt != NEVER) {
      nodes.stream()
          .filter(Machine::isRunning)
          .forEach(node -> judgeRevoked(node, serving, sentAt));
    } else {
      judgeKnown(app, serving, sentAt);
    }
  }

  private void judgeKnown(AppClient app, List<Machine> serving, long sentAt) {
    List<Machine> reading =
        survivors.stream().filter(node -> hasReadSince(node, sentAt - BACK_OFF - LEASE)).toList();
    if (!reading.isEmpty()) {
      require(serving.containsAll(reading), app, "by every node that reads the chain", serving);
    }
    boolean isInGrace =
        readsSince.isEmpty()
            && sentAt - disturbedAt > 2 * LEASE
            && sentAt - outageAt < grace - TTL
            && 2 * survivors.size() > nodes.size();
    if (isInGrace && revokedAt == NEVER) {
      require(serving.containsAll(survivors), app, "by every node that kept running", serving);
    } else if (isInGrace && survivors.size() == nodes.size()) {
      require(!serving.isEmpty(), app, "by some node", serving);
    }
  }

  private void require(boolean holds, AppClient app, String byWhom, List<Machine> serving) {
    served++;
    if (!holds) {
      List<String> names = serving.stream().map(Machine::name).toList();
      violate(app.name() + " is not served " + byWhom + ", but by " + names);
    }
  }

  private void judgeRevoked(Machine node, List<Machine> serving, long sentAt) {
    String why = whyRefused(node, sentAt);
    if (!why.isEmpty()) {
      refused++;
      if (serving.contains(node)) {
        violate(node.name() + " serves the revoked instance, although " + why);
      }
    }
  }

  /** Returns why the revocation must be in effect at {@code node}; empty if it need not be. */
  private String whyRefused(Machine node, long sentAt) {
    long permitted = Math.min(lastPermitted.get(node), revokedAt + BLOCK);
    if (witnesses.getOrDefault(node, NEVER) < sentAt) {
      return "it has seen the revocation";
    }
    if (sentAt - permitted > TTL + grace) {
      return "the grace period is over";
    }
    if (witnesses.values().stream()
        .anyMatch(seenAt -> sentAt - seenAt > LEASE && seenAt - permitted > TTL + LEASE)) {
      return "a member saw the revocation more than a lease ago";
    }
    boolean isRead =
        nodes.stream()
            .anyMatch(one -> one.isOpen() && hasReadSince(one, sentAt - BACK_OFF - LEASE));
    return isRead && sentAt - revokedAt > BLOCK + TTL + LEASE ? "a member reads the chain" : "";
  }

  private boolean hasReadSince(Machine node, long time) {
    return readsSince.getOrDefault(node, NEVER) <= time;
  }

  private void violate(String what) {
    violations.add("at " + Duration.ofNanos(now.getAsLong()).toSeconds() + " s, " + what);
  }
}
