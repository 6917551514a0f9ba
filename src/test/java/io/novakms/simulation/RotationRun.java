package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;

import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.rotation.Rotations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Seeded histories of rotations, in which nodes crash and are cut off during every step. The
 * operator is careless: two prepare at once, members join and leave in between, and the owner
 * resets the hash without a check. All nodes must end up with one secret that continues the old
 * one, {@link MembershipProbe} checks the data, and a last rotation without faults must succeed.
 */
final class RotationRun {
  private static final int ATTEMPTS = 2;
  private static final int MAX_NODES = 6;

  /** About as long as the messages of one preparation take. */
  private static final int PREPARATION_MS = 350;

  private static final Duration RECOVERY = Duration.ofMinutes(10);

  /** How long the operator waits before telling nodes to read their older journals. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration PUSH_TIMEOUT = Duration.ofSeconds(10);

  private final long seed;
  private final Chance chance;
  private final boolean hasDisks;
  private final Set<String> violations = new LinkedHashSet<>();
  private final Map<Machine, Integer> servedGeneration = new HashMap<>();

  /** The candidates that a node may know although it was removed before the reset. */
  private final Set<SecretHash> leaked = new HashSet<>();

  private final List<SecretHash> landed = new ArrayList<>();
  private ChangingCluster cluster;
  private Rotator rotator;
  private MembershipProbe probe;

  /** Without disks, only one node may lose its memory until the cluster has recovered. */
  private boolean mayCrash;

  RotationRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("rotations");
    this.hasDisks = seed % 3 != 0;
  }

  /** Returns how many of the rotations with faults succeeded. */
  int rotations() {
    return landed.size();
  }

  /** Returns the violations of the history that the seed chooses. */
  List<String> run() {
    Map<String, String> settings = new HashMap<>();
    settings.put("PEER_REQUEST_TIMEOUT_SECONDS", Long.toString(PUSH_TIMEOUT.toSeconds()));
    if (!hasDisks) {
      settings.putAll(NO_JOURNAL);
    }
    try (ChangingCluster started =
        new ChangingCluster(seed, chance.oneOf(List.of(3, 3, 4, 5)), settings)) {
      cluster = started;
      rotator = new Rotator(cluster);
      probe = new MembershipProbe(cluster, chance.of("probe"));
      cluster.app().process().execute(this::watch);
      String firstKey = rotator.derive(member(), 0);
      probe.round();
      for (int i = 0; i < ATTEMPTS && violations.isEmpty() && probe.isClean(); i++) {
        attempt();
      }
      if (violations.isEmpty()) {
        rotator.abort(member());
        rotator.rotate(member());
        if (!cluster.members().stream().allMatch(at -> firstKey.equals(rotator.derive(at, 0)))) {
          violations.add("released: the key of generation 0 has changed");
        }
        violations.addAll(probe.finish());
      }
    } catch (AssertionError | KmsException e) {
      violations.add("progress: " + e.getMessage());
    }
    return List.copyOf(violations);
  }

  private void attempt() {
    SecretHash before = rotator.hash();
    mayCrash = true;
    rotator.abort(member());
    during(chance.once(0.3) ? 2 : 1, 0.5, Rotator::prepare);
    if (chance.once(0.5)) {
      endFaults();
      cluster.pass(Rotator.NOTICE);
      during(1, 0.2, Rotator::prepare);
    }
    probe.round();
    interfere();
    cluster.nodes().chain().resetHash();
    for (int step = 0; step < 5; step++) {
      if (chance.once(0.35)) {
        faultWithin(12_000);
      }
      if (chance.once(0.25)) {
        endFaults();
      }
      cluster.pass(Duration.ofMillis(chance.below(20_000)));
      probe.round();
    }
    recover(before);
  }

  /** Changes the cluster between the preparation and the reset. */
  private void interfere() {
    int kind = chance.below(8);
    if (kind == 0) {
      during(1, 0.5, Rotations::abort);
    } else if (kind == 1 && cluster.machines().size() < MAX_NODES) {
      cluster.add().start();
      cluster.pass(Duration.ofMillis(chance.below(40_000)));
    } else if (kind == 2 && cluster.members().size() > 3 && (hasDisks || mayCrash)) {
      Machine removed = member();
      mayCrash = false;
      Rotator.candidate(removed).ifPresent(candidate -> leaked.add(candidate.hash()));
      cluster.remove(removed);
    } else if (kind == 3) {
      cluster.lag(member(), chance.between(1, 4));
    }
  }

  /** Runs an operation at {@code count} nodes at once, with a fault at a random moment. */
  private void during(int count, double faultRate, Consumer<Rotations> operation) {
    Map<Process, CompletableFuture<Machine>> running = new HashMap<>();
    for (int i = 0; i < count; i++) {
      Machine node = member();
      if (node.isRunning()) {
        Duration delay = Duration.ofMillis(chance.below(60));
        running.put(
            node.process(),
            cluster.nodes().begin(node.process(), delay, () -> tried(node, operation)));
      }
    }
    while (chance.once(faultRate)) {
      faultWithin(PREPARATION_MS);
    }
    cluster
        .nodes()
        .becomes(
            () ->
                running.entrySet().stream()
                    .allMatch(call -> call.getValue().isDone() || !call.getKey().isAlive()));
    running.values().forEach(call -> call.getNow(null));
  }

  private static Machine tried(Machine node, Consumer<Rotations> operation) {
    try {
      operation.accept(node.node().rotations());
    } catch (KmsException refused) {
      // Any step may be refused; the careless operator goes on.
      return null;
    }
    return node;
  }

  private void faultWithin(int millis) {
    cluster.app().process().after(Duration.ofMillis(chance.below(millis)), this::fault);
  }

  private void fault() {
    int kind = chance.below(8);
    Machine victim = member();
    if (kind < 3) {
      cluster.isolate(cluster.members().stream().filter(node -> chance.once(0.4)).toList());
    } else if (kind == 3 && hasDisks) {
      cluster.members().stream().filter(Machine::isRunning).forEach(Machine::cutPower);
    } else if (kind == 4) {
      cluster.stall(victim, Duration.ofSeconds(chance.between(10, 60)));
    } else if (victim.isRunning() && (hasDisks || mayCrash)) {
      mayCrash = false;
      victim.cutPower();
      if (chance.once(0.5)) {
        victim.start();
      }
    }
  }

  private void endFaults() {
    cluster.heal();
    cluster.members().stream().filter(node -> !node.isRunning()).forEach(Machine::start);
  }

  private void recover(SecretHash before) {
    cluster.pass(Duration.ofSeconds(12));
    endFaults();
    long start = cluster.nodes().now();
    Set<Process> consented = new HashSet<>();
    while (!isRecovered()) {
      Duration waited = Duration.ofNanos(cluster.nodes().now() - start);
      if (waited.compareTo(RECOVERY) > 0) {
        violations.add(
            "alive-secret: the cluster does not recover: "
                + cluster.members().stream().map(node -> node.node().gate().state()).toList());
        return;
      }
      if (waited.compareTo(PATIENCE) > 0) {
        cluster.members().forEach(node -> consent(node, consented));
      }
      cluster.pass(Duration.ofSeconds(5));
    }
    VerifiedSecret now = Rotator.served(member()).orElseThrow();
    if (!now.continues(before)) {
      violations.add("alive-secret: the cluster's secret does not continue the former one");
    }
    if (leaked.contains(now.hash())) {
      violations.add("rotation: a removed node knows the new secret");
    }
    if (!now.hash().equals(before)) {
      landed.add(now.hash());
    }
    awaitLostPushes(start);
    probe.roundThatMustSucceed();
  }

  /**
   * Waits until every push that a partition lost has timed out. A node has one batch in flight per
   * peer and cannot tell a lost batch from a slow one, and unlike TCP this network never
   * retransmits. Until the time-out, a write queues behind that batch and gets 503.
   *
   * <p>The wait counts from the end of the faults, so it hides no failure after a later recovery.
   */
  private void awaitLostPushes(long faultsEnded) {
    long left = faultsEnded + PUSH_TIMEOUT.toNanos() - cluster.nodes().now();
    cluster.pass(Duration.ofNanos(Math.max(0, left)));
  }

  /** Consents once for each process, because its gate shows the reason until its next tick. */
  private void consent(Machine node, Set<Process> consented) {
    if (node.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT) && consented.add(node.process())) {
      node.process().execute(() -> node.node().journal().ifPresent(NodeJournal::readOlderJournal));
    }
  }

  private boolean isRecovered() {
    Optional<SecretHash> hash = cluster.nodes().chain().nextHash();
    return hash.isPresent()
        && cluster.members().stream().allMatch(node -> Rotator.serves(node, hash.get()))
        && cluster.isSettled();
  }

  /** Checks every second what each node serves. */
  private void watch() {
    cluster.app().process().after(Duration.ofSeconds(1), this::watch);
    Set<Optional<SecretHash>> shown = cluster.nodes().chain().hashesSince(Duration.ofMinutes(3));
    for (Machine node : cluster.machines()) {
      Optional<VerifiedSecret> served = Rotator.served(node);
      if (served.isEmpty()) {
        continue;
      }
      int generation = served.get().generation();
      if (!shown.contains(served.map(VerifiedSecret::hash))) {
        violations.add("true-secret: " + node.name() + " serves a secret that is not on the chain");
      }
      if (servedGeneration.merge(node, generation, Math::max) > generation) {
        violations.add("rotation: " + node.name() + " went back to generation " + generation);
      }
    }
  }

  private Machine member() {
    return chance.oneOf(cluster.members());
  }
}
