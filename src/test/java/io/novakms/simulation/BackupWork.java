package io.novakms.simulation;

import io.novakms.model.KmsException;
import io.novakms.wiring.NodeGraph;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * An operator who makes backups at any member, and restores any of them at any moment. It checks
 * the promise {@code noticed}: a backup that reports success holds every write that was
 * acknowledged before it began. The other promises show that a restore undoes nothing.
 */
final class BackupWork {
  private static final Duration INTERVAL = Duration.ofSeconds(45);
  private static final double RESTORES = 0.25;

  private final Cluster cluster;
  private final History history;
  private final Process world;
  private final BooleanSupplier isOver;
  private final Chance chance;
  private final List<BackupCalls.Backup> made = new ArrayList<>();

  BackupWork(Cluster cluster, History history, Process world, BooleanSupplier isOver) {
    this.cluster = cluster;
    this.history = history;
    this.world = world;
    this.isOver = isOver;
    this.chance = new Chance(cluster.plan().seed()).of("backups");
  }

  /** A backup repairs differences, which could hide other faults, so half of the runs have none. */
  static boolean isPartOf(Plan plan) {
    return new Chance(plan.seed()).of("has backups").once(0.5);
  }

  void begin() {
    if (isPartOf(cluster.plan())) {
      world.after(chance.around(INTERVAL), this::act);
    }
  }

  private void act() {
    if (isOver.getAsBoolean()) {
      return;
    }
    world.after(chance.around(INTERVAL), this::act);
    Machine machine = chance.oneOf(cluster.machines());
    if (!machine.isRunning()) {
      return;
    }
    NodeGraph node = machine.node();
    if (mayRestore() && chance.once(RESTORES)) {
      BackupCalls.Backup backup = chance.oneOf(made);
      run(machine, "restore", () -> BackupCalls.restore(node, backup).changed() + " changed");
    } else {
      run(machine, "backup", () -> backUp(machine, node));
    }
  }

  /** As the manual says, a restore brings back values whose deletion or expiry is forgotten. */
  private boolean mayRestore() {
    return !made.isEmpty() && !cluster.plan().forgetsDeletions() && !cluster.plan().hasSmallQuota();
  }

  private void run(Machine machine, String what, Supplier<String> work) {
    machine
        .process()
        .execute(
            () -> {
              try {
                cluster.trace(what + " at " + machine.name() + ": " + work.get());
              } catch (KmsException e) {
                cluster.trace(what + " at " + machine.name() + " is refused: " + e.getMessage());
              }
            });
  }

  private String backUp(Machine machine, NodeGraph node) {
    long begun = cluster.now();
    BackupCalls.Backup backup = BackupCalls.download(node);
    made.add(backup);
    if (backup.missing().isPresent()) {
      return "incomplete: " + backup.missing().get();
    }
    for (History.Key key : history.keys()) {
      key.writes.stream()
          .filter(write -> write.kept && write.ended < begun && !write.lost && !mayBeForgotten(key))
          .filter(write -> !History.has(backup.records(), key, write))
          .findFirst()
          .ifPresent(
              write ->
                  cluster.broken(
                      "noticed",
                      "a complete backup of "
                          + machine.name()
                          + " lacks "
                          + key.place()
                          + ": "
                          + write));
    }
    return "complete";
  }

  /** Legacy members forget a deleted key at once. */
  private boolean mayBeForgotten(History.Key key) {
    Plan plan = cluster.plan();
    return key.mayBeForgotten()
        && (plan.forgetsDeletions()
            || plan.hasSmallQuota()
            || plan.deployed()
            || NativeRuns.areOn());
  }
}
