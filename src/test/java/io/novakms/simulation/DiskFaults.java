package io.novakms.simulation;

import io.novakms.journal.SimulatedDisk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Makes disks slow, lets them hang or fail for a while, and flips bits. Each fault can strike any
 * file in the data directory or beside the keystore. Some are followed by a restart, because most
 * files are read only at a start.
 */
final class DiskFaults {
  static final Set<Faults.Kind> KINDS = EnumSet.range(Faults.Kind.DISK_SLOW, Faults.Kind.BIT_FLIPS);

  private static final String ANY = ".*";
  private static final List<String> VERBS =
      List.of(ANY, ANY, "sync", "sync", "create|write", "rename|delete", "list|stat|open|read");
  private static final List<String> FILES =
      List.of(
          ANY,
          ANY,
          ANY,
          "journal-.*segment.*",
          "journal-.*segment.*",
          "\\.",
          "keystore.*",
          "(positions|membership|started-empty|custody-|.*\\.debt).*");
  private static final double RESTARTS = 0.4;

  private final Cluster cluster;
  private final Faults faults;
  private final Process world;
  private final Chance chance;

  /** When the latest fault that delays or fails a machine's operations ends. */
  private final Map<Machine, Long> sickUntil = new HashMap<>();

  private boolean isOver;

  DiskFaults(Cluster cluster, Faults faults, Process world, Chance chance) {
    this.cluster = cluster;
    this.faults = faults;
    this.world = world;
    this.chance = chance;
  }

  /** Other runs must not even schedule a task, which would change the order of their events. */
  static boolean isPartOf(Plan plan) {
    return plan.journal() && KINDS.stream().anyMatch(plan.rates()::containsKey);
  }

  void begin() {
    for (Faults.Kind kind : KINDS) {
      cluster
          .disturbances()
          .every(kind, kind == Faults.Kind.BIT_FLIPS ? this::flipBit : () -> sicken(kind));
    }
  }

  void end() {
    isOver = true;
    for (Machine machine : cluster.machines()) {
      machine.delays().end();
      machine.keystore().ifPresent(files -> files.setUnreadable(false));
    }
  }

  /** Returns whether the operations of {@code machine} were delayed or failed within that time. */
  boolean wasSick(Machine machine, Duration within) {
    return sickUntil.containsKey(machine)
        && cluster.now() - sickUntil.get(machine) <= within.toNanos();
  }

  private void sicken(Faults.Kind kind) {
    // Shared storage fails at all machines at once.
    List<Machine> struck =
        chance.once(0.2) ? cluster.machines() : List.of(chance.oneOf(cluster.machines()));
    String operations = "(" + chance.oneOf(VERBS) + ") " + chance.oneOf(FILES);
    Duration time = Duration.ofMillis((long) chance.spread(2_000, 180_000));
    for (Machine machine : struck) {
      if (!wasSick(machine, Duration.ZERO)) {
        sicken(machine, kind, operations, time);
      }
    }
  }

  private void sicken(Machine machine, Faults.Kind kind, String operations, Duration time) {
    faults.count(kind);
    cluster.trace(kind + " at " + machine.name() + " for " + time + ": " + operations);
    DiskDelays disk = machine.delays();
    switch (kind) {
      case DISK_SLOW -> disk.slow(operations, Duration.ofMillis((long) chance.spread(50, 6_000)));
      case DISK_HANGS -> disk.hang(operations);
      default -> {
        double probability = chance.spread(0.05, 1);
        disk.fail(operations, () -> chance.once(probability));
      }
    }
    sickUntil.put(machine, cluster.now() + time.toNanos());
    world.after(time, disk::end);
    maybeRestart(machine, time);
  }

  private void maybeRestart(Machine machine, Duration within) {
    if (chance.once(RESTARTS)) {
      world.after(
          Duration.ofNanos((long) (chance.unit() * within.toNanos())),
          () -> cluster.disturbances().restart(machine, chance.once(0.5)));
    }
  }

  private void flipBit() {
    cluster
        .accidents()
        .withJournal()
        .ifPresent(
            machine -> {
              if (chance.once(0.25)) {
                flipBesideKeystore(machine);
              } else {
                flipInDirectory(machine);
              }
            });
  }

  private void flipBesideKeystore(Machine machine) {
    Keystore files = machine.keystore().orElseThrow();
    if (chance.once(0.2)) {
      // The file is sealed. As the manual says, the operator puts a copy of it back.
      files.setUnreadable(true);
      world.after(Duration.ofMinutes(2), () -> files.setUnreadable(false));
      flipped(machine, "KEYSTORE.secrets");
    } else {
      flipped(machine, files.flipBitOfNote(chance));
    }
  }

  private void flipInDirectory(Machine machine) {
    SimulatedDisk disk = machine.disk();
    boolean isInJournal = chance.once(0.6);
    List<String> names =
        disk.files().stream().filter(name -> isSegment(name) == isInJournal).toList();
    if (names.isEmpty() || isInJournal && hasDamagedJournal()) {
      return;
    }
    String name = chance.oneOf(names);
    int length = usedLength(disk.content(name));
    if (length == 0) {
      return;
    }
    int at = chance.below(length);
    disk.flip(name, at, chance.below(Byte.SIZE));
    if (isInJournal) {
      machine.noteDamageOf(name);
      protectWhileDamaged(machine);
    }
    flipped(machine, name + " at byte " + at);
  }

  private static boolean isSegment(String name) {
    return name.startsWith("journal-") && name.endsWith(".segment");
  }

  /** Most of a segment is zeros that only reserve space. */
  private static int usedLength(byte[] content) {
    int length = content.length;
    while (length > 0 && content[length - 1] == 0) {
      length--;
    }
    return length;
  }

  private boolean hasDamagedJournal() {
    return cluster.machines().stream().anyMatch(Machine::hasDamagedJournal);
  }

  /**
   * A damaged journal counts as lost, so no other member may lose its own meanwhile. A restart ends
   * the damage that the node has not found by itself.
   */
  private void protectWhileDamaged(Machine machine) {
    Duration time = Duration.ofMillis((long) chance.spread(1_000, 120_000));
    cluster.disturbances().weaken(machine, time);
    world.after(
        time,
        () -> {
          if (!isOver && machine.hasDamagedJournal() && machine.isRunning()) {
            machine.kill();
            cluster.memoryLost();
            machine.start();
          }
        });
  }

  private void flipped(Machine machine, String place) {
    faults.count(Faults.Kind.BIT_FLIPS);
    cluster.trace("a bit flips at " + machine.name() + " in " + place);
    cluster.accidents().damaged(machine);
    // A note is soon written again.
    maybeRestart(machine, Duration.ofSeconds(2));
  }
}
