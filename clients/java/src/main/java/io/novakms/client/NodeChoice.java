package io.novakms.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/**
 * Chooses the node for a call, by the rule in {@code docs/reference/clients.md}. Times are in
 * seconds. Safe for use by many threads.
 */
final class NodeChoice {
  /** The time limit of a probe. */
  static final int PROBE_SECONDS = 5;

  private static final double UNKNOWN = Double.POSITIVE_INFINITY;
  private static final double NEVER = Double.NEGATIVE_INFINITY;
  private static final double PROBE_INTERVAL = 15;
  private static final double MAX_PROBE_INTERVAL = 600;
  private static final double PERIOD = 10;
  private static final double FRESH = 30;
  private static final double JOIN_FACTOR = 1.25;
  private static final double JOIN_MARGIN = 0.010;
  private static final double STAY_FACTOR = 1.5;
  private static final double STAY_MARGIN = 0.025;
  private static final int MIN_SAMPLES = 2;
  private static final double FIRST_SAMPLE_MARGIN = 0.15;
  private static final double MAX_REST = 80;
  private static final double FORGIVEN_AFTER = 300;
  private static final double EARLY_DELAY = 0.3;
  private static final int EARLY_BURST = 32;
  private static final double UNTIMED_READ = 0.3;
  private static final double MAX_USUAL = 1;
  private static final double SAMPLE_WEIGHT = 0.25;

  private final boolean isOrdered;
  private final DoubleSupplier clock;
  private final Map<Node, Standing> nodes = new LinkedHashMap<>();
  private Standing current = new Standing(0);

  /** The node in use. While it counts as failed, the current one only stands in for it. */
  private Standing home = current;

  private boolean isHomeOnlySlow;
  private double searchAt = NEVER;
  private double switchedAt = NEVER;
  private double earlySpentUntil = NEVER;
  private boolean isSweeping;
  private double sweepAt = NEVER;
  private double latencyAtSweep = UNKNOWN;

  /** What the client knows about one node. */
  private static final class Standing {
    private double rank = ThreadLocalRandom.current().nextDouble();
    private double probeAt;
    private double interval = PROBE_INTERVAL;
    private boolean isSpared;
    private boolean hasFailed;
    private double failedAt = NEVER;
    private double passedAt = NEVER;
    private double rest;
    private long samples;

    /** Moving averages of the times of whole attempts. */
    private final Map<Lane, Double> usual = new EnumMap<>(Lane.class);

    // The least response times of two periods, so that a short stall does not count.
    private double periodStart = NEVER;
    private double least = UNKNOWN;
    private double leastBefore = UNKNOWN;

    Standing(double probeAt) {
      this.probeAt = probeAt;
    }

    double latency() {
      return Math.min(least, leastBefore);
    }

    void addSample(double seconds, double now) {
      if (now - periodStart >= PERIOD) {
        periodStart = now;
        leastBefore = least;
        least = UNKNOWN;
      }
      least = Math.min(least, seconds);
      if (++samples >= MIN_SAMPLES && !hasFailed) {
        probeAt = now + interval;
        isSpared = false;
      }
    }
  }

  /** Prefers equally near nodes in their given order if {@code isOrdered}, or else at random. */
  NodeChoice(boolean isOrdered, DoubleSupplier clock) {
    this.isOrdered = isOrdered;
    this.clock = clock;
  }

  /** Returns the nodes in the order in which a call tries them, and forgets all others. */
  synchronized List<Node> order(List<Node> all, boolean isPlainRead) {
    if (nodes.keySet().retainAll(all) || !nodes.keySet().containsAll(all)) {
      resetIntervals();
    }
    for (Node node : all) {
      Standing standing = nodes.computeIfAbsent(node, added -> new Standing(clock.getAsDouble()));
      if (isOrdered) {
        standing.rank = all.indexOf(node);
      }
    }
    Comparator<Standing> precedence =
        Comparator.<Standing, Boolean>comparing(node -> node.hasFailed)
            .thenComparing(node -> node != current)
            .thenComparingDouble(Standing::latency)
            .thenComparingDouble(node -> node.rank);
    List<Node> order = new ArrayList<>(nodes.keySet());
    order.sort(Comparator.comparing(nodes::get, precedence));
    current = nodes.get(order.get(0));
    if (!nodes.containsValue(home)) {
      home = current;
    }
    if (isPlainRead && isHomeOnlySlow) {
      order.sort(Comparator.comparing(node -> nodes.get(node) != home));
    }
    return order;
  }

  /** Records that a call had to go on to another node. */
  synchronized void failed(Node node, boolean isOvertaken) {
    Standing standing = nodes.get(node);
    double now = clock.getAsDouble();
    if (standing == home && standing.hasFailed) {
      isHomeOnlySlow &= isOvertaken;
    } else if (standing == home) {
      isHomeOnlySlow = isOvertaken;
      searchAt = now;
      resetIntervals();
    }
    if (standing == null || standing.hasFailed) {
      return;
    }
    boolean isRepeated = now - standing.failedAt < FORGIVEN_AFTER;
    standing.rest = isRepeated ? Math.min(2 * standing.rest, MAX_REST) : PERIOD;
    standing.hasFailed = true;
    standing.interval = PROBE_INTERVAL;
    standing.failedAt = now;
    standing.probeAt = now + standing.rest;
    standing.least = UNKNOWN;
    standing.leastBefore = UNKNOWN;
  }

  /** Records the node that ended a call. */
  synchronized void answered(Node node) {
    if (current.hasFailed && nodes.containsKey(node)) {
      current = nodes.get(node);
      current.hasFailed = false;
    }
  }

  /** Records the time of a verified success for which the node needed no peer. */
  synchronized void measured(Node node, double seconds) {
    Standing standing = nodes.get(node);
    if (standing != null) {
      standing.addSample(seconds, clock.getAsDouble());
      if (standing == current && current.latency() > STAY_FACTOR * latencyAtSweep + STAY_MARGIN) {
        resetIntervals();
      }
      reconsider(FRESH);
    }
  }

  /** Records the time of an attempt that ended its call. */
  synchronized void took(Node node, Lane lane, double seconds) {
    Standing standing = nodes.get(node);
    if (standing != null) {
      // With a maximum, a node that was slow and then hangs is still left soon.
      standing.usual.merge(
          lane,
          Math.min(seconds, MAX_USUAL),
          (usual, sample) -> usual + SAMPLE_WEIGHT * (sample - usual));
    }
  }

  /** Records whether a node has shown that it reaches a majority, as a probe requires. */
  synchronized void probed(Node node, boolean hasPassed) {
    Standing standing = nodes.get(node);
    if (standing == null) {
      return;
    }
    if (hasPassed) {
      if (home.hasFailed) {
        home = standing;
        current = standing;
      }
      standing.hasFailed = false;
      standing.passedAt = clock.getAsDouble();
      standing.interval = Math.min(2 * standing.interval, MAX_PROBE_INTERVAL);
    } else if (standing != home || standing.hasFailed) {
      standing.hasFailed = true;
      standing.interval = PROBE_INTERVAL;
    } else {
      // The process may have been suspended, so one probe does not end a node's use.
      standing.addSample(PROBE_SECONDS, clock.getAsDouble());
    }
    reconsider(FRESH);
  }

  /** Returns the nodes to probe all at once, because the node in use has failed. */
  synchronized List<Node> takeSearch() {
    return home.hasFailed ? takeProbes() : List.of();
  }

  /**
   * Returns the nodes to probe one after the other. Unless there are none, the caller must call
   * {@link #endSweep} afterwards.
   */
  synchronized List<Node> beginSweep() {
    if (isSweeping || home.hasFailed) {
      return List.of();
    }
    List<Node> due = takeProbes();
    due.sort(Comparator.comparingDouble(node -> nodes.get(node).rank));
    if (!due.isEmpty()) {
      isSweeping = true;
      sweepAt = clock.getAsDouble();
      latencyAtSweep = current.latency();
    }
    return due;
  }

  /** Chooses among all nodes of the sweep, because an earlier switch would delay a better one. */
  synchronized void endSweep() {
    isSweeping = false;
    reconsider(FRESH + clock.getAsDouble() - sweepAt);
  }

  /** Returns the nodes whose probes are due. */
  synchronized List<Node> takeProbes() {
    double now = clock.getAsDouble();
    double margin = current.samples >= MIN_SAMPLES ? STAY_MARGIN : FIRST_SAMPLE_MARGIN;
    List<Node> due = new ArrayList<>();
    boolean isSearching = home.hasFailed && now > searchAt;
    if (isSearching) {
      searchAt = now + PROBE_INTERVAL;
    }
    for (Map.Entry<Node, Standing> entry : nodes.entrySet()) {
      Standing standing = entry.getValue();
      if (isSearching && standing != home) {
        standing.probeAt = now + PROBE_INTERVAL;
        due.add(entry.getKey());
      }
      if (now <= standing.probeAt || nodes.size() == 1) {
        continue;
      }
      if (standing == current && !standing.isSpared) {
        // The call that is starting may measure it.
        standing.isSpared = true;
      } else if (standing.rank <= current.rank || current.latency() > margin) {
        standing.probeAt = now + standing.interval;
        due.add(entry.getKey());
      }
    }
    return due;
  }

  /** Returns when an attempt that starts now at {@code node} is overdue. */
  synchronized double earlyAttemptAt(Node node, Lane lane) {
    Standing standing = nodes.getOrDefault(node, new Standing(0));
    // A first call is slow at any node, which must not override the app's order.
    double unmeasured = isOrdered ? EARLY_DELAY / 2 : 0;
    double latency = standing.latency() < UNKNOWN ? standing.latency() : 0;
    double untimed = lane == Lane.READ ? UNTIMED_READ : latency > 0 ? 0 : unmeasured;
    double usual = Math.max(standing.usual.getOrDefault(lane, untimed), latency);
    return clock.getAsDouble() + EARLY_DELAY + 2 * usual;
  }

  /** Returns 0 if an early attempt may start now, or else the time until it may. */
  synchronized double takeEarlyAttempt(double dueAt) {
    double now = clock.getAsDouble();
    double wait = Math.max(dueAt, earlySpentUntil - (EARLY_BURST - 1)) - now;
    if (wait > 0) {
      return wait;
    }
    earlySpentUntil = Math.max(earlySpentUntil, now) + 1;
    return 0;
  }

  /** Returns to frequent probes, because something has changed. */
  private void resetIntervals() {
    latencyAtSweep = UNKNOWN;
    for (Standing standing : nodes.values()) {
      standing.interval = PROBE_INTERVAL;
      if (!standing.hasFailed) {
        standing.probeAt = Math.min(standing.probeAt, clock.getAsDouble() + PROBE_INTERVAL);
      }
    }
  }

  /** Switches to a nearer node that has passed a probe within {@code maxAge}. */
  private void reconsider(double maxAge) {
    double now = clock.getAsDouble();
    // A node's first response includes a handshake and a look-up in the registry.
    if (isSweeping || current.samples < MIN_SAMPLES || now - switchedAt < PERIOD) {
      return;
    }
    List<Standing> usable =
        nodes.values().stream()
            .filter(node -> !node.hasFailed && (node == current || now - node.passedAt < maxAge))
            .toList();
    double best = usable.stream().mapToDouble(Standing::latency).min().orElse(UNKNOWN);
    double stay = STAY_FACTOR * best + STAY_MARGIN;
    double join = JOIN_FACTOR * best + JOIN_MARGIN;
    Standing first =
        usable.stream()
            .filter(node -> node.latency() <= (node == current ? stay : join))
            .min(Comparator.comparingDouble(node -> node.rank))
            .orElse(current);
    if (first != current) {
      current = first;
      home = first;
      switchedAt = now;
      resetIntervals();
    }
  }
}
