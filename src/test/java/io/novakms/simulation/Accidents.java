package io.novakms.simulation;

import io.novakms.journal.SimulatedDisk;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;
import io.novakms.node.LossConsent;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An operator's accidents: a clone, an old copy of a directory, and a journal that is removed or
 * missing. The operator repairs what a node reports, and accepts a loss only when the faults end.
 */
final class Accidents {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** The number of the first further machine; those of legacy members are smaller. */
  private static final int FIRST_COPY = 100;

  private final Cluster cluster;
  private final Plan plan;
  private final Faults faults;
  private final Process world;
  private final Chance chance;
  private final Set<Machine> touched = new HashSet<>();
  private final Set<Machine> damaged = new HashSet<>();

  /** The clones that ran while their original did not answer, and so may have counted. */
  private final Set<Machine> successors = new HashSet<>();

  private Optional<Machine> clone = Optional.empty();

  /** The true data directory of a sole node that runs with another one. */
  private Optional<SimulatedDisk> unmounted = Optional.empty();

  private int copies;
  private int removals;
  private int unmountedIn;
  private boolean over;

  Accidents(Cluster cluster, Faults faults, Process world, Chance chance) {
    this.cluster = cluster;
    this.plan = cluster.plan();
    this.faults = faults;
    this.world = world;
    this.chance = chance;
  }

  void begin() {
    Disturbances events = cluster.disturbances();
    events.every(Faults.Kind.CLONE, this::startClone);
    events.every(Faults.Kind.OLD_COPY, () -> withJournal().ifPresent(this::copyForLater));
    events.every(Faults.Kind.JOURNAL_REMOVED, () -> withJournal().ifPresent(this::removeJournal));
    events.every(
        Faults.Kind.JOURNAL_MISSING, () -> withJournal().ifPresent(this::startWithoutJournal));
  }

  /** Stops the clone and mounts the volume. */
  void end() {
    over = true;
    retireClone();
    mount();
  }

  /** Returns the machines that apps call, which include a clone. */
  List<Machine> addressable() {
    return Stream.concat(cluster.machines().stream(), clone.stream()).toList();
  }

  /** Returns whether {@code machine} is a clone that was allowed to count for its wallet. */
  boolean mayCount(Machine machine) {
    return successors.contains(machine);
  }

  /** Records that a file of {@code machine} is damaged, so that it may report a loss. */
  void damaged(Machine machine) {
    damaged.add(machine);
    // Other members must make up for the damage, unless too many may have lost their data.
    if (isSole() || !plan.bounded() || plan.hasLiar()) {
      touched.add(machine);
    }
  }

  boolean hasTouchedJournalOf(Machine machine) {
    return touched.contains(machine) || damaged.contains(machine);
  }

  /** Returns whether a sole node ended before it had written a removed journal anew. */
  boolean hasDestroyedTheOnlyCopy() {
    return isSole() && cluster.machines().get(0).hasLostJournalOf(1);
  }

  private boolean isSole() {
    return cluster.machines().size() == 1;
  }

  /** Members of older releases neither refuse a clone nor remember positions. */
  private boolean hasOnlyThisRelease() {
    return cluster.walletsWithoutClaims().findAny().isEmpty();
  }

  /** Chooses a machine whose journal may be lost now. */
  Optional<Machine> withJournal() {
    List<Machine> all =
        cluster.disturbances().restartable().stream().filter(Machine::alwaysKeepsJournal).toList();
    // A sole node would take the data of a legacy member for complete, whatever that has dropped.
    boolean isPossible =
        !all.isEmpty() && unmounted.isEmpty() && (!isSole() || hasOnlyThisRelease());
    return isPossible ? Optional.of(chance.oneOf(all)) : Optional.empty();
  }

  private Duration some() {
    return Duration.ofMillis((long) chance.spread(20_000, Disturbances.LONGEST.toMillis()));
  }

  private void startClone() {
    if (clone.isPresent()
        || !hasOnlyThisRelease()
        || plan.writeConcern().compareTo(WriteConcern.MAJORITY) < 0) {
      return;
    }
    cluster
        .disturbances()
        .victim()
        .ifPresent(
            original -> {
              Machine copy = original.copy(FIRST_COPY + copies++);
              Duration time = some();
              faults.count(Faults.Kind.CLONE);
              cluster.trace(copy.name() + " is a clone of " + original.name() + " for " + time);
              cluster.disturbances().weaken(original, time);
              clone = Optional.of(copy);
              copy.start();
              watch(original, copy);
              world.after(time, this::retireClone);
            });
  }

  private void watch(Machine original, Machine copy) {
    boolean answers =
        original.isOpen()
            && original.wallet().equals(copy.wallet())
            && !cluster.disturbances().mayBeStuck(original)
            && original.node().peers().current().ownFault().isEmpty();
    if (!answers) {
      successors.add(copy);
      // Members that count the clone will find the original's journal behind.
      touched.add(original);
    } else if (copy.isRunning()) {
      world.after(SECOND, () -> watch(original, copy));
    }
  }

  private void retireClone() {
    if (clone.isPresent()) {
      stopClone();
      cluster.memoryLost();
    }
  }

  void stopClone() {
    clone.ifPresent(Machine::kill);
    clone = Optional.empty();
  }

  private void copyForLater(Machine machine) {
    if (plan.forgetsDeletions()) {
      return;
    }
    Machine copy = machine.copy(FIRST_COPY + copies++);
    // With the keystore's directory, as from a VM snapshot, only other members can notice it.
    boolean isWhole = chance.once(0.5) && !isSole() && plan.bounded() && hasOnlyThisRelease();
    world.after(
        some(),
        () -> {
          if (!over
              && !faults.isPaused()
              && unmounted.isEmpty()
              && cluster.disturbances().restartable().contains(machine)
              && machine.wallet().equals(copy.wallet())) {
            faults.count(Faults.Kind.OLD_COPY);
            cluster.trace(
                machine.name() + " gets an old copy of " + (isWhole ? "all files" : "its data"));
            restart(
                machine,
                isWhole
                    ? () -> machine.restoreFrom(copy)
                    : () -> machine.disk().overwriteWith(copy.disk()));
          }
        });
  }

  private void startWithoutJournal(Machine machine) {
    faults.count(Faults.Kind.JOURNAL_MISSING);
    cluster.trace(machine.name() + " gets an empty data directory");
    restart(machine, machine.disk()::removeAll);
  }

  /** A member loses its directory for good, and a sole node gets its own back after a while. */
  private void restart(Machine machine, Runnable accident) {
    touched.add(machine);
    cluster.disturbances().weaken(machine, Duration.ofMinutes(2));
    machine.kill();
    if (isSole()) {
      unmounted = Optional.of(machine.disk().copy());
      unmountedIn = machine.incarnations();
      world.after(some(), this::mount);
    } else {
      machine.loseJournal();
    }
    accident.run();
    cluster.memoryLost();
    machine.start();
  }

  private void mount() {
    Machine sole = cluster.machines().get(0);
    unmounted.ifPresent(
        own -> {
          boolean wasRunning = sole.isRunning();
          // A copy that lacked nothing was no accident, and has the later writes.
          if (!sole.hasOpenedSince(unmountedIn)) {
            cluster.trace(sole.name() + " gets its data directory back");
            if (wasRunning) {
              sole.kill();
            }
            sole.disk().overwriteWith(own);
            if (wasRunning) {
              sole.start();
            }
          }
        });
    unmounted = Optional.empty();
  }

  private void removeJournal(Machine machine) {
    Duration tick = Duration.ofSeconds(plan.tickSeconds());
    Process process = machine.process();
    faults.count(Faults.Kind.JOURNAL_REMOVED);
    touched.add(machine);
    cluster.disturbances().weaken(machine, tick);
    machine.removeJournal();
    int removal = ++removals;
    world.after(
        tick,
        () -> {
          boolean isDue =
              process.isAlive()
                  && removal == removals
                  && !cluster.diskFaults().wasSick(machine, tick)
                  && !cluster.disturbances().mayBeStuck(machine);
          if (isDue
              && !machine.hasJournalFiles()
              && !machine.node().log().durable().isCompletedExceptionally()) {
            cluster.broken(
                "noticed", machine.name() + " still writes to a journal that was removed");
          }
        });
  }

  /** Accepts the losses that nodes still report, from now on. */
  void consent() {
    for (Machine machine : cluster.machines()) {
      if (touched.contains(machine) && machine.isRunning() && machine.node().trust().isLost()) {
        cluster.trace("the operator accepts the loss at " + machine.name());
        LossConsent operations = machine.node().bean(LossConsent.class);
        if (machine.node().trust().current().isDamaged()) {
          machine.process().after(Duration.ZERO, () -> salvage(operations));
        } else {
          machine.node().trust().apply(TrustEvent.Simple.LOSS_ACCEPTED);
        }
      }
    }
    if (!touched.isEmpty()) {
      world.after(Duration.ofSeconds(30), this::consent);
    }
  }

  private void salvage(LossConsent operations) {
    try {
      operations.accept();
    } catch (KmsException e) {
      cluster.trace("the operator will repeat the consent: " + e.getMessage());
    }
  }
}
