package io.novakms.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Seeded histories of membership changes. Providers stall or lag for single nodes and for groups,
 * partitions come and go, registered members never start, and every node is replaced by one with a
 * new wallet on a new version. {@link MembershipProbe} checks the promises after each step.
 */
final class MembershipRun {
  private static final int STEPS = 9;
  private static final int MAX_NODES = 7;
  private static final Duration FOREVER = Duration.ofDays(1);

  /** Long enough for a block and two ticks. */
  private static final Duration NOTICE = Duration.ofSeconds(25);

  private final long seed;
  private final Chance chance;

  MembershipRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("memberships");
  }

  /** Returns the violations of the history that the seed chooses. */
  List<String> run() {
    return switch ((int) (seed % 4)) {
      case 0 -> upgrade();
      case 1 -> growth();
      default -> randomChanges();
    };
  }

  /**
   * The cluster grows while some nodes share a stalled provider, and is then split between those
   * and the others. The split may also begin before the growth.
   */
  List<String> growth() {
    try (ChangingCluster cluster = new ChangingCluster(seed, 3, Map.of())) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      List<Machine> pair = List.copyOf(cluster.members().subList(0, 2));
      boolean isEarly = chance.once(0.4);
      pair.subList(0, chance.between(1, 2)).forEach(node -> cluster.stall(node, FOREVER));
      if (isEarly) {
        cluster.isolate(pair);
        probe.round();
      }
      for (int added = chance.between(2, 3); added > 0; added--) {
        cluster.add().start();
        cluster.pass(chance.once(0.5) ? NOTICE.multipliedBy(2) : Duration.ZERO);
      }
      cluster.pass(NOTICE.multipliedBy(2));
      cluster.isolate(pair);
      probe.round();
      probe.round();
      return probe.finish();
    }
  }

  /** Draws additions, removals, stalls, lags and partitions in any order. */
  List<String> randomChanges() {
    int size = chance.oneOf(List.of(3, 3, 4, 5));
    try (ChangingCluster cluster =
        new ChangingCluster(seed, size, Map.of("CHAIN_MAX_AGE_SECONDS", "120"))) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      // If a majority is removed, its values are lost with it.
      int removals = (size - 1) / 2;
      for (int step = 0; step < STEPS && probe.isClean(); step++) {
        int kind = chance.below(7);
        if (kind <= 1 && cluster.machines().size() < MAX_NODES) {
          Machine added = cluster.add();
          if (chance.once(0.85)) {
            added.start();
          }
        } else if (kind == 2 && removals-- > 0) {
          cluster.remove(chance.oneOf(cluster.members()));
        } else if (kind == 3) {
          Duration time = Duration.ofSeconds(chance.between(10, 200));
          some(cluster.members()).forEach(node -> cluster.stall(node, time));
        } else if (kind == 4) {
          cluster.lag(chance.oneOf(cluster.members()), chance.between(1, 4));
        } else if (kind == 5) {
          cluster.isolate(some(cluster.machines()));
        } else {
          cluster.reconnect();
        }
        cluster.pass(Duration.ofMillis(chance.below(40_000)));
        probe.round();
      }
      return probe.finish();
    }
  }

  /**
   * Every node is replaced by one with a new wallet on a new version, while a record of that
   * version belongs to a node that never starts. Each old record is removed last.
   */
  List<String> upgrade() {
    try (ChangingCluster cluster = new ChangingCluster(seed, 3, Map.of())) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      cluster.enrollVersion();
      Machine phantom = cluster.add();
      cluster.pass(NOTICE);
      probe.roundThatMustSucceed();
      cluster.remove(phantom);
      for (Machine old : cluster.members()) {
        cluster.pass(NOTICE);
        old.kill();
        Machine next = cluster.add();
        next.start();
        cluster.awaitServing(next);
        cluster.pass(NOTICE.multipliedBy(2));
        probe.roundThatMustSucceed();
        cluster.remove(old);
      }
      return probe.finish();
    }
  }

  private List<Machine> some(List<Machine> machines) {
    List<Machine> some = new ArrayList<>(machines);
    some.removeIf(machine -> chance.once(0.55));
    return some;
  }
}
