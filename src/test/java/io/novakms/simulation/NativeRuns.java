package io.novakms.simulation;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs of a cluster with native members: {@code -Dsim.native=true}. Messages come twice, and the
 * chain's providers are behind, but no member loses its memory: so nothing that any member answered
 * may be said to be absent, and each node has to catch up soon.
 */
final class NativeRuns {
  /** How long a node may be open before it has caught up: some ticks, each with a pull. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(90);

  private final Cluster cluster;
  private final Map<Machine, Long> silent = new HashMap<>();

  NativeRuns(Cluster cluster) {
    this.cluster = cluster;
  }

  static boolean areOn() {
    return Boolean.getBoolean("sim.native");
  }

  /**
   * The run of {@code seed}; with native members, the next one without members that lie or forget
   * and with room for what all members take, and without the faults that cost a memory.
   */
  static Plan plan(long seed, Duration time, int nodes) {
    Plan plan = Plan.of(seed, time, nodes);
    if (!areOn()) {
      return plan;
    }
    while (plan.hasLiar() || plan.deployed() || plan.hasSmallQuota()) {
      plan = Plan.of(plan.seed() + 1_000_003, time, nodes);
    }
    Map<Faults.Kind, Double> rates = new EnumMap<>(Faults.Kind.class);
    plan.rates()
        .forEach(
            (kind, rate) -> {
              boolean isMild =
                  switch (kind) {
                    case MESSAGE_DOUBLED, PROVIDER_LAGS -> true;
                    default -> false;
                  };
              if (isMild) {
                rates.put(kind, rate);
              }
            });
    return plan.with(Math.min(plan.nodes(), 3), plan.time(), plan.apps(), rates);
  }

  /** Returns the number of native members in the cluster of {@code plan}. */
  static int natives(Plan plan) {
    return areOn() ? new Chance(plan.seed()).of("releases").between(1, 2) : 0;
  }

  /** Holds each open node to catching up. */
  void look(Machine machine) {
    if (!areOn() || !machine.isOpen() || machine.node().catchUp().status().isCaughtUp()) {
      silent.remove(machine);
      return;
    }
    long since = silent.computeIfAbsent(machine, now -> cluster.now());
    if (cluster.now() - since > CATCH_UP_TIME.toNanos()) {
      cluster.broken(
          "progress",
          machine.name()
              + " has not caught up: it waits for "
              + machine.node().catchUp().status().waitingFor());
    }
  }
}
