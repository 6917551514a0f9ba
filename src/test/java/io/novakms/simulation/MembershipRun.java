package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.ANY_BLOCK_AGE;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.and;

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
    return switch ((int) (seed % 6)) {
      case 1 -> growthBehindAPartition();
      case 2 -> growthWithAStalledProvider();
      case 3 -> upgrade();
      case 4 -> removalOfAStalledMajority();
      default -> randomChanges();
    };
  }

  /** The cluster grows while a majority of its members is cut off and sees no new blocks. */
  private List<String> growthBehindAPartition() {
    try (ChangingCluster cluster = new ChangingCluster(seed, 3, settings(ANY_BLOCK_AGE))) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      List<Machine> pair = cluster.members().subList(0, 2);
      pair.forEach(node -> cluster.stall(node, FOREVER));
      cluster.isolate(pair);
      probe.round();
      grow(cluster);
      probe.round();
      return probe.finish();
    }
  }

  /**
   * The cluster grows while one node is cut off and sees no new blocks. That node then reaches one
   * other member, with which it forms a majority of the former membership. A long lease keeps it
   * from closing, so that only the quorums protect the data.
   */
  private List<String> growthWithAStalledProvider() {
    try (ChangingCluster cluster =
        new ChangingCluster(
            seed, 3, settings(and(ANY_BLOCK_AGE, Map.of("KMS_GATE_LEASE_SECONDS", "600"))))) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      List<Machine> pair = cluster.members().subList(0, 2);
      cluster.stall(pair.get(0), FOREVER);
      cluster.isolate(pair.subList(0, 1));
      grow(cluster);
      cluster.isolate(pair);
      probe.round();
      probe.round();
      return probe.finish();
    }
  }

  /** Two of three members are removed while they are cut off and see no new blocks. */
  private List<String> removalOfAStalledMajority() {
    try (ChangingCluster cluster = new ChangingCluster(seed, 3, settings(Map.of()))) {
      MembershipProbe probe = new MembershipProbe(cluster, chance.of("probe"));
      List<Machine> pair = cluster.members().subList(0, 2);
      pair.forEach(node -> cluster.stall(node, FOREVER));
      cluster.isolate(pair);
      pair.forEach(cluster::remove);
      for (int step = 0; step < STEPS; step++) {
        cluster.pass(Duration.ofMillis(chance.below(40_000)));
        probe.raceWithoutKeeping();
      }
      return probe.finish();
    }
  }

  /** Returns {@code stated}. In one run of three, the nodes also keep no journals. */
  private Map<String, String> settings(Map<String, String> stated) {
    return new Chance(seed).of("journals").below(3) == 0 ? and(NO_JOURNAL, stated) : stated;
  }

  private void grow(ChangingCluster cluster) {
    for (int added = chance.between(2, 3); added > 0; added--) {
      cluster.add().start();
      cluster.pass(chance.once(0.5) ? NOTICE.multipliedBy(2) : Duration.ZERO);
    }
    cluster.pass(NOTICE.multipliedBy(3));
  }

  /** Draws additions, removals, stalls, lags and partitions in any order. */
  private List<String> randomChanges() {
    int size = chance.oneOf(List.of(3, 3, 4, 5));
    try (ChangingCluster cluster = new ChangingCluster(seed, size, settings(Map.of()))) {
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
  private List<String> upgrade() {
    try (ChangingCluster cluster = new ChangingCluster(seed, 3, settings(Map.of()))) {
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
