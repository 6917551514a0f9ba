package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;

import io.novakms.journal.Forgery;
import io.novakms.model.Wallet;
import io.novakms.trust.Trust;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * Checks that a damaged journal stays salvageable until whole members have replaced it, and that a
 * replaced journal is never read again.
 *
 * <p>A bare majority acknowledges a value, and all nodes stop. The <em>keeper</em>'s journal gets
 * damage in another record. Each other member may lose the value to damage, a torn tail, an old
 * copy or an empty disk, also while the keeper is copying. The nodes start in any order, some with
 * slow disks. The operator consents wherever a node asks. Afterwards a key is deleted and
 * forgotten, and the keeper restarts under new wallets, with crashes while it removes its former
 * journals.
 */
final class DamageRun {
  private static final String LARGE = "v".repeat(1_000);
  private static final String KEPT = "kept";
  private static final String DELETED = "deleted";
  private static final int EARLY_VALUES = 3;
  private static final int RETENTION_SECONDS = 240;
  private static final Duration STEP = Duration.ofMillis(250);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "KMS_DATA_DIR", "/data",
          "KMS_EMPTY_START", "ask",
          "KMS_NODE_TICK_SECONDS", "10",
          "TOMBSTONE_RETENTION_MS", RETENTION_SECONDS + "000");

  private enum Fault {
    NONE,
    DAMAGE,
    TORN_TAIL,
    OLD_COPY,
    EMPTY_DISK
  }

  private final long seed;
  private final Chance chance;
  private final List<String> violations = new ArrayList<>();
  private final List<String> story = new ArrayList<>();
  private ChangingCluster cluster;
  private Remedies operator;
  private List<Machine> all;
  private Machine keeper;
  private boolean hasConsented;
  private boolean isForgotten;

  DamageRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("damage");
  }

  /** Returns the violations of the rule; none if it held. */
  List<String> run() {
    try (ChangingCluster started = new ChangingCluster(seed, chance.once(0.7) ? 3 : 5, SETTINGS)) {
      cluster = started;
      operator = new Remedies(cluster);
      all = cluster.machines();
      keeper = all.get(0);
      boolean isOnlyFault = strike();
      recover(isOnlyFault);
      if (violations.isEmpty() && chance.once(0.5)) {
        forgetAndRestart();
      }
    }
    return violations;
  }

  /** Returns whether the keeper's damage is the only fault. */
  private boolean strike() {
    for (int i = 0; i < EARLY_VALUES; i++) {
      ok(cluster.put(keeper, "k" + i, LARGE, false));
      pass(1);
    }
    pass(10);
    List<Machine> holders = all.subList(1, all.size() / 2 + 1);
    List<Machine> images = holders.stream().map(one -> one.copy(100 + all.indexOf(one))).toList();
    all.subList(holders.size() + 1, all.size()).forEach(Machine::kill);
    ok(cluster.put(keeper, KEPT, LARGE, false));
    // Only the last write can look torn, and an old copy is noticed only after a tick.
    boolean isSudden = chance.once(0.5);
    Fault timed = isSudden ? Fault.TORN_TAIL : Fault.OLD_COPY;
    List<Fault> possible = List.of(Fault.NONE, Fault.DAMAGE, Fault.EMPTY_DISK, timed, timed);
    List<Fault> faults = holders.stream().map(any -> chance.oneOf(possible)).toList();
    pass(isSudden ? 0 : 30);
    all.stream().filter(Machine::isRunning).forEach(Machine::kill);
    flip(keeper, chance.below(EARLY_VALUES));
    for (int i = 0; i < holders.size(); i++) {
      inflict(faults.get(i), holders.get(i), images.get(i));
    }
    story.add("the other holders have " + faults);
    return faults.stream().allMatch(Fault.NONE::equals);
  }

  private void inflict(Fault fault, Machine node, Machine image) {
    switch (fault) {
      case NONE -> {}
      case DAMAGE -> {
        flip(node, chance.below(EARLY_VALUES));
        flip(node, EARLY_VALUES);
      }
      case TORN_TAIL -> flip(node, EARLY_VALUES);
      case OLD_COPY -> node.disk().overwriteWith(image.disk());
      case EMPTY_DISK -> node.disk().removeAll();
    }
  }

  private void recover(boolean isOnlyFault) {
    if (chance.once(0.3)) {
      story.add("all were down for long");
      pass(RETENTION_SECONDS + 10);
    }
    cluster.nodes().network().spread(Duration.ofMillis(chance.between(1, 300)), 10);
    List<Machine> waiting = new ArrayList<>(all);
    while (!waiting.isEmpty()) {
      Machine next = waiting.remove(chance.below(waiting.size()));
      if (chance.once(0.3)) {
        next.delays().slow("read journal-.*", Duration.ofMillis(chance.between(100, 2_000)));
      }
      next.start();
      pass(chance.below(20));
    }
    boolean strikesAgain = chance.once(0.3);
    if (strikesAgain) {
      emptyAHolder();
    }
    if (!isOnlyFault && chance.once(0.5)) {
      consentWhereAsked();
    }
    all.forEach(node -> node.delays().end());
    pass(120);
    if (isOnlyFault && !strikesAgain) {
      require(all.stream().noneMatch(operator::reportsLoss), "a single damaged disk did not heal");
    }
    for (int round = 0; round < 3 && all.stream().anyMatch(operator::reportsLoss); round++) {
      consentWhereAsked();
      pass(40);
    }
    for (Machine node : all) {
      int status = cluster.get(node, KEPT, true).status();
      require(status == 200, node.name() + " answers " + status + " for the keeper's intact value");
    }
  }

  private void emptyAHolder() {
    Machine holder = all.get(1);
    story.add(holder.name() + " loses its disk during the recovery");
    holder.kill();
    holder.disk().removeAll();
    holder.start();
  }

  private void consentWhereAsked() {
    for (Machine node : all) {
      if (operator.reportsLoss(node)) {
        hasConsented |= node.node().trust().current().isDamaged();
        story.add("consent at " + node.name());
        try {
          operator.lost(node, "self");
        } catch (CompletionException askedToRepeat) {
          story.add("it must be repeated");
        }
      }
    }
  }

  private void forgetAndRestart() {
    cluster.awaitSettled();
    // A restart begins a new file, so the value stays intact if only the oldest file is removed.
    keeper.kill();
    keeper.start();
    cluster.awaitSettled();
    ok(cluster.put(keeper, DELETED, "v", false));
    keeper.kill();
    String oldest = journalFiles().get(0);
    keeper.disk().flip(oldest, Forgery.framesOver(0, keeper.disk().content(oldest)).get(1) + 20);
    Wallet former = keeper.wallet();
    keeper.renewKeys();
    keeper.forgetSecrets();
    cluster.nodes().register(keeper);
    String removal = "(rename|delete) " + oldest.substring(0, oldest.lastIndexOf('-')) + ".*";
    keeper.delays().fail(removal, () -> !keeper.disk().files().contains(oldest));
    keeper.start();
    pass(70);
    cluster.nodes().chain().leave(former);
    cluster.awaitSettled();
    AppClient app = cluster.app();
    ok(
        cluster
            .nodes()
            .within(
                app.process(),
                () -> app.call(keeper, "DELETE", "/kms/data", DataCalls.key(DELETED))));
    cluster.pass(Duration.ofSeconds(2L * RETENTION_SECONDS));
    isForgotten = true;
    all.get(2).kill();
    for (int start = 0; start < 2; start++) {
      keeper.kill();
      cluster.renewWallet(keeper);
      keeper.start();
      pass(chance.between(100, 180));
    }
  }

  private List<String> journalFiles() {
    return keeper.disk().segments().stream().filter(name -> name.startsWith("journal-")).toList();
  }

  private void pass(int seconds) {
    for (long steps = Duration.ofSeconds(seconds).dividedBy(STEP); steps > 0; steps--) {
      cluster.pass(STEP);
      checkRule();
    }
  }

  private void checkRule() {
    if (keeper.isRunning() && !hasConsented) {
      Trust trust = keeper.node().trust().current();
      require(
          trust.lostBytes() == 0 || holds(keeper, KEPT),
          "the keeper replaced its journal before it had the value that was intact in it");
    }
    if (isForgotten) {
      require(
          all.stream().filter(Machine::isRunning).noneMatch(node -> holds(node, DELETED)),
          "a replaced journal brought a deleted value back");
    }
  }

  private static boolean holds(Machine node, String key) {
    return node.contents().stream()
        .anyMatch(change -> change.record().key().equals(key) && !change.record().isTombstone());
  }

  /** Flips one bit in the large value with that index, which is in the node's first file. */
  private static void flip(Machine node, int index) {
    String name = node.disk().segments().get(0);
    node.disk().flip(name, Forgery.framesOver(1_000, node.disk().content(name)).get(index) + 500);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && violations.isEmpty()) {
      violations.add("contained: " + otherwise + ", after " + story);
    }
  }
}
