package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.journal.BackupNames;
import io.novakms.journal.RewriteState;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.KmsException;
import io.novakms.simulation.BackupCalls.Backup;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;

/**
 * Checks the promise {@code noticed} against a tired operator. An accident hits any number of
 * members. It may follow a rotation or the removal of a member, and a file may go missing among the
 * journals of several former wallets. The operator then applies the manual's remedies in random
 * order, at any node and with any saved file, and changes the registry, while the nightly job makes
 * and prunes backups and an app reads and writes. In the end, one restore must recover the cluster.
 * In a patient round, the operator consents to no loss, and putting the volumes back must be
 * enough.
 *
 * <p>A value is excused only by the operator's consent, or by one of the losses that
 * docs/design/replication.md lists as unnoticed.
 */
final class RecoveryRun {
  private static final Duration TWO_TICKS = Duration.ofSeconds(12);
  private static final Duration WRITE_PAUSE = Duration.ofSeconds(3);

  private static final int ROUNDS = 2;
  private static final int STEPS = 8;
  private static final int KEEP = 2;

  private final Chance chance;
  private final Chance inheritance;
  private final boolean alwaysInherits;
  private final boolean hasJournals;
  private final ChangingCluster cluster;
  private final List<Machine> machines;
  private final Remedies remedies;

  /** The keys of the acknowledged values that are not excused. */
  private final Set<String> promised = new TreeSet<>();

  private final NavigableMap<String, Backup> saved = new TreeMap<>();
  private final Map<Machine, SimulatedDisk> volumes = new HashMap<>();
  private final List<String> steps = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final List<Machine> retired = new ArrayList<>();
  private boolean isPatient;
  private boolean mayChangeMembers;
  private int keys;
  private int copies = 100;

  private enum Accident {
    MEMORY_LOST,
    DATA_DELETED,
    ONE_FILE_MISSING,
    ALL_BUT_KEYS_DELETED,
    OLD_DATA,
    OLD_DATA_OF_ONE_NODE,
    OLD_MACHINE
  }

  private enum Step {
    NIGHTLY_JOB,
    DRAIN,
    RESUME,
    RESTART,
    READ_OLDER_JOURNAL,
    ADD_NODE,
    REPLACE_NODE,
    PUT_JOURNAL_BACK,
    // The remaining steps consent to a loss.
    RESTORE_LAST_FILE,
    RESTORE_ANY_FILE,
    LOST_AWAITED,
    LOST_SELF
  }

  RecoveryRun(long seed) {
    this(seed, false);
  }

  /**
   * Returns a run of a sole node whose accidents are all a file missing from inherited journals.
   */
  static RecoveryRun withInheritedJournals(long seed) {
    return new RecoveryRun(seed, true);
  }

  private RecoveryRun(long seed, boolean alwaysInherits) {
    this.chance = new Chance(seed).of("recovery");
    this.inheritance = new Chance(seed).of("inheritance");
    this.alwaysInherits = alwaysInherits;
    this.hasJournals = chance.once(0.7) || alwaysInherits;
    Map<String, String> settings = new HashMap<>(Map.of("KMS_EMPTY_START", "ask"));
    if (!hasJournals) {
      settings.putAll(NO_JOURNAL);
    }
    int size = alwaysInherits ? 1 : chance.oneOf(List.of(1, 2, 3, 3, 3, 3, 5));
    this.cluster = new ChangingCluster(seed, size, settings);
    this.machines = new ArrayList<>(cluster.machines());
    this.remedies = new Remedies(cluster);
  }

  /** Returns the violations, each with the steps that led to it. */
  List<String> run() {
    try (cluster) {
      for (int round = 0; round < ROUNDS && violations.isEmpty(); round++) {
        playRound();
      }
    } catch (AssertionError stuck) {
      broken("progress: " + stuck.getMessage() + machines.stream().map(this::describe).toList());
    }
    return violations;
  }

  private void playRound() {
    isPatient = hasJournals && chance.once(0.5);
    mayChangeMembers = hasJournals;
    List<Step> choices =
        List.copyOf(
            EnumSet.range(Step.NIGHTLY_JOB, isPatient ? Step.PUT_JOURNAL_BACK : Step.LOST_SELF));
    strike();
    readAll();
    apply(Step.NIGHTLY_JOB, chance.oneOf(machines));
    for (int i = 0; i < STEPS && violations.isEmpty(); i++) {
      apply(chance.oneOf(choices), chance.oneOf(machines));
      keepWriting(Duration.ofSeconds(chance.below(12)));
      readAll();
    }
    if (violations.isEmpty()) {
      recover();
    }
  }

  private void strike() {
    retired.clear();
    if (hasJournals && machines.size() == 2 && chance.once(0.5)) {
      steps.add("the cluster shrinks");
      retired.add(remove(machines.get(1)));
      cluster.awaitSettled();
    }
    write(machines.get(0));
    nightlyJob(machines.get(0));
    List<Machine> hit = new ArrayList<>(machines);
    List<Machine> spared = new ArrayList<>();
    for (int i = chance.below(machines.size()); i > 0; i--) {
      spared.add(hit.remove(chance.below(hit.size())));
    }
    Map<Machine, Machine> snapshots = new HashMap<>();
    hit.forEach(node -> snapshots.put(node, node.copy(copies++)));
    Set<String> inSnapshots = Set.copyOf(promised);
    if (hasJournals && retired.isEmpty() && chance.once(0.25)) {
      steps.add("a rotation");
      new Rotator(cluster).rotate(machines.get(0));
      nightlyJob(machines.get(0));
    }
    write(machines.get(0));
    keepWriting(TWO_TICKS);
    cluster.isolate(spared);
    write(hit.get(0));
    keepWriting(TWO_TICKS);

    Accident accident = chooseAccident();
    steps.add(
        accident + " at " + hit.stream().map(Machine::name).toList() + " of " + machines.size());
    byte[] secret = InsecureSecretAccess.bytes(hit.get(0).offeredSecret().orElseThrow().secret());
    // New wallets at only some members are among the losses that remain unnoticed.
    boolean inherits =
        accident == Accident.ONE_FILE_MISSING
            && spared.isEmpty()
            && (alwaysInherits || inheritance.once(0.5));
    if (inherits) {
      leaveJournalsOfSeveralWallets(secret);
    }
    volumes.clear();
    for (Machine node : hit) {
      damage(
          node,
          accident,
          snapshots.get(accident == Accident.OLD_DATA_OF_ONE_NODE ? hit.get(0) : node));
    }
    if (inherits) {
      hit.forEach(cluster::renewWallet);
    }
    if (inherits || accident == Accident.ALL_BUT_KEYS_DELETED || accident == Accident.OLD_MACHINE) {
      // No file is left that shows the former member's data to be old.
      retired.clear();
    }
    if (accident == Accident.MEMORY_LOST && !spared.isEmpty()) {
      excuseAllBut(spared, Map.of());
    } else if (accident == Accident.OLD_MACHINE && spared.isEmpty()) {
      promised.retainAll(inSnapshots);
    }
    cluster.reconnect();
    hit.forEach(Machine::start);
    if (spared.isEmpty()) {
      giveCustodiansShares(secret, hit);
    }
    keepWriting(TWO_TICKS.multipliedBy(2));
  }

  private Accident chooseAccident() {
    if (alwaysInherits) {
      return Accident.ONE_FILE_MISSING;
    }
    return hasJournals
        ? chance.oneOf(List.copyOf(EnumSet.range(Accident.DATA_DELETED, Accident.OLD_MACHINE)))
        : Accident.MEMORY_LOST;
  }

  /** Restarts all members with new wallets, and stops before they delete what they inherited. */
  private void leaveJournalsOfSeveralWallets(byte[] secret) {
    for (int i = inheritance.below(2); i >= 0; i--) {
      steps.add("new wallets");
      machines.forEach(Machine::kill);
      machines.forEach(cluster::renewWallet);
      machines.forEach(Machine::start);
      giveCustodiansShares(secret, machines);
      keepWriting(TWO_TICKS.multipliedBy(3));
      // After an empty start, one member's snapshot counts, so every member needs every write.
      cluster.pass(TWO_TICKS);
    }
  }

  private void giveCustodiansShares(byte[] secret, List<Machine> nodes) {
    MasterSecret again = MasterSecret.of(secret.clone(), RepeatableCrypto.of(chance.secure()));
    chance.oneOf(nodes).node().secret().recovered(again, again.hash());
  }

  private void damage(Machine node, Accident accident, Machine snapshot) {
    node.kill();
    volumes.put(node, node.disk().copy());
    switch (accident) {
      case OLD_DATA, OLD_DATA_OF_ONE_NODE -> node.disk().overwriteWith(snapshot.disk());
      case OLD_MACHINE -> node.restoreFrom(snapshot);
      case ONE_FILE_MISSING -> deleteOneFile(node.disk());
      case DATA_DELETED -> node.disk().removeAll();
      default -> {
        node.disk().removeAll();
        node.forgetSecrets();
      }
    }
  }

  private void deleteOneFile(SimulatedDisk disk) {
    String name = chance.oneOf(disk.files());
    steps.add(name + " is missing");
    try {
      disk.delete(name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean needsVolume(Machine node) {
    return remedies.reportsLoss(node) || isDamaged(node);
  }

  /** A drain hides the reason why a node is closed, so this looks at its journal. */
  private static boolean isDamaged(Machine node) {
    return node.node().journal().filter(own -> own.status().isEmpty()).isPresent();
  }

  private void apply(Step step, Machine node) {
    steps.add(step + " at " + node.name());
    try {
      switch (step) {
        case NIGHTLY_JOB -> nightlyJob(node);
        case RESTORE_LAST_FILE -> restore(node, saved.lastEntry().getValue());
        case RESTORE_ANY_FILE -> restore(node, chance.oneOf(List.copyOf(saved.values())));
        case DRAIN -> remedies.drain(node);
        case RESUME -> remedies.resume(node);
        case RESTART -> restart(node, false);
        case PUT_JOURNAL_BACK -> restart(node, needsVolume(node));
        case READ_OLDER_JOURNAL -> remedies.readOlderJournal(node);
        case ADD_NODE, REPLACE_NODE -> changeMembers(node, step == Step.REPLACE_NODE);
        case LOST_AWAITED -> declareMembersLost(node);
        default -> {
          excuseAllBut(machines, Map.of());
          remedies.lost(node, "self");
        }
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof KmsException)) {
        throw e;
      }
      steps.add("refused");
    }
  }

  /** Changes the registry once in a round. Removing a whole majority would be consent. */
  private void changeMembers(Machine node, boolean replaces) {
    if (!mayChangeMembers) {
      return;
    }
    mayChangeMembers = false;
    if (replaces && machines.size() > 2 && node.node().secret().lastVerified().isPresent()) {
      remove(node);
    }
    Machine added = retired.isEmpty() ? cluster.add() : retired.get(0);
    if (retired.remove(added)) {
      cluster.nodes().register(added);
    }
    machines.add(added);
    added.start();
    cluster.nodes().becomes(() -> added.node().secret().lastVerified().isPresent());
    keepWriting(TWO_TICKS);
  }

  private Machine remove(Machine node) {
    cluster.remove(node);
    machines.remove(node);
    keepWriting(TWO_TICKS);
    node.kill();
    return node;
  }

  /** Without a journal, a restart is another accident, which no message advises. */
  private void restart(Machine node, boolean withVolume) {
    if (hasJournals) {
      node.kill();
      if (withVolume && volumes.containsKey(node)) {
        node.disk().overwriteWith(volumes.get(node));
      }
      node.start();
      keepWriting(TWO_TICKS);
    }
  }

  /**
   * Gives up the values that only the awaited members hold. It does not cover the node's own loss.
   */
  private void declareMembersLost(Machine node) {
    List<Machine> awaited =
        machines.stream()
            .filter(other -> node.node().catchUp().status().waitingFor().contains(other.wallet()))
            .toList();
    boolean hasDebtor = awaited.stream().anyMatch(remedies::reportsLoss);
    List<String> given =
        promised.stream()
            .filter(key -> (hasDebtor || isHeld(key, awaited)) && !isHeld(key, List.of(node)))
            .toList();
    remedies.lost(node, "awaited");
    given.forEach(promised::remove);
  }

  private boolean restore(Machine node, Backup backup) {
    steps.add(backup.missing().isEmpty() ? "(complete)" : "(incomplete)");
    if (backup.missing().isEmpty()) {
      excuseAllBut(machines, backup.records());
    }
    return remedies.restore(node, backup);
  }

  private void nightlyJob(Machine node) {
    Backup backup = remedies.backUp(node);
    saved.put(backup.name(), backup);
    if (backup.missing().isEmpty()) {
      promised.stream()
          .filter(key -> !backup.records().containsKey(place(key)))
          .forEach(key -> broken("noticed: a complete backup lacks " + key));
      List<String> generations =
          BackupNames.generations(node.node().secret().lastVerified().orElseThrow().secret());
      BackupNames.surplus(
              saved.keySet(),
              backup.name(),
              generations,
              KEEP,
              name -> saved.get(name).records().isEmpty())
          .forEach(saved::remove);
    }
    if (saved.values().stream().allMatch(file -> file.records().isEmpty())) {
      broken("noticed: the last backup with records was deleted");
    }
  }

  private void recover() {
    keepWriting(TWO_TICKS);
    for (Machine member : machines) {
      if (member
          .node()
          .journal()
          .filter(own -> own.rewriteState() == RewriteState.UNREAD)
          .isPresent()) {
        apply(Step.READ_OLDER_JOURNAL, member);
        keepWriting(TWO_TICKS);
      }
    }
    Machine node = chance.oneOf(machines);
    if (isPatient) {
      machines.stream().filter(this::needsVolume).forEach(this::mount);
    } else {
      machines.stream().filter(RecoveryRun::isDamaged).forEach(this::mount);
      restoreNewest(node);
    }
    machines.forEach(remedies::resume);
    cluster.awaitSettled();
    promised.stream()
        .filter(key -> !cluster.get(node, key, true).isOk())
        .forEach(key -> broken("noticed: " + key + " is not back"));
  }

  private void mount(Machine node) {
    apply(Step.PUT_JOURNAL_BACK, node);
    readAll();
  }

  private void restoreNewest(Machine node) {
    steps.add("the final restore at " + node.name());
    Backup newest =
        saved.descendingMap().values().stream()
            .filter(file -> file.missing().isEmpty())
            .findFirst()
            .orElseThrow();
    if (!restore(node, newest)) {
      broken("progress: the restore failed");
    }
  }

  /** Lets {@code time} pass while the app writes at random nodes. */
  private void keepWriting(Duration time) {
    long end = cluster.nodes().now() + time.toNanos();
    write(chance.oneOf(machines));
    while (cluster.nodes().now() < end) {
      cluster.pass(WRITE_PAUSE);
      write(chance.oneOf(machines));
    }
  }

  private void write(Machine node) {
    String key = "key-" + ++keys;
    if (cluster.put(node, key, "value", false).isOk()) {
      promised.add(key);
    }
  }

  private void readAll() {
    for (Machine node : machines) {
      Set<String> held = History.contents(node).keySet();
      for (String key : promised) {
        if (node.isOpen()
            && !held.contains(place(key))
            && cluster.get(node, key, false).status() == 404) {
          broken("noticed: " + node.name() + " reports " + key + " as absent");
        }
      }
    }
  }

  private void excuseAllBut(List<Machine> holders, Map<String, DataRecord> file) {
    promised.removeIf(key -> !isHeld(key, holders) && !file.containsKey(place(key)));
  }

  private static boolean isHeld(String key, List<Machine> nodes) {
    return nodes.stream().anyMatch(node -> History.contents(node).containsKey(place(key)));
  }

  private static String place(String key) {
    return "2/" + key;
  }

  private String describe(Machine node) {
    return node.name()
        + ": "
        + node.node().observer().dataProblem().orElse("no loss")
        + ", "
        + node.node().catchUp().status()
        + ", "
        + cluster.snapshot(node).replication().membership();
  }

  private void broken(String what) {
    violations.add(what + ", after " + steps);
  }
}
