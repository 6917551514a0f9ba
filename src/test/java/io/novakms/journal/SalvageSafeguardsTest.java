package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFile;
import io.novakms.model.Reason;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which journals need an operator's consent, and which are never salvaged. */
class SalvageSafeguardsTest extends ThreeValues {
  /** Release 1.10.0 salvaged the values "a" and "c" into this journal by itself. */
  private static final Path SALVAGED = Path.of("src/test/resources/released/journal-salvaged");

  private static final String PREFIX =
      new JournalIdentity(Fixtures.WALLET, Fixtures.SECRET.hash()).filePrefix();

  @ParameterizedTest
  @ValueSource(ints = {1, 9})
  void journalThatAnEarlierReleaseSalvagedIsReadOnlyWithConsent(int wallet) throws IOException {
    useSalvagedJournal();
    start(Fixtures.wallet(wallet));
    assertWithheld();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).isEqualTo(Map.of("a", "1", "c", "3"));
    assertThat(found.afterDamage().get(Fixtures.WALLET).isSalvage()).isTrue();
    assertThat(disk.files()).noneMatch(name -> name.startsWith("former-"));
  }

  @Test
  void salvagedJournalIsWithheldBeforeAnEarlierOneIsRead() throws IOException {
    SimulatedDisk earlier = new SimulatedDisk();
    JournaledNode former = JournaledNode.started(earlier, Fixtures.wallet(9), 0);
    former.open();
    former.putDurably("earlier", "1");
    former.close();
    useSalvagedJournal();
    disk.addFilesOf(earlier, "journal-");

    start();

    assertWithheld();
  }

  @Test
  void salvagedJournalOfAWalletThatIsStillRegisteredCanBeReplaced() throws IOException {
    useSalvagedJournal();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    assertWithheld();

    openWith(DamageRemedy.REPLACE);

    assertThat(node.values()).isEmpty();
  }

  @Test
  void consentToASalvageDoesNotSurviveARestartInItsDebt() {
    restartWithDamage(DamageRemedy.SALVAGE);

    assertWithheld();
  }

  @Test
  void journalWhoseDamagedLastWriteHadDeletedASegmentIsSalvaged() {
    String oldest = disk.segments().getFirst();
    for (int i = 0; i < 1_000 && disk.segments().contains(oldest); i++) {
      node.putDurably("busy", "value " + i);
      node.pass(5);
    }
    disk.processEnds();
    String last =
        disk.segments().stream()
            .filter(name -> !Forgery.frames(disk.content(name)).isEmpty())
            .toList()
            .getLast();
    disk.flip(last, Forgery.frames(disk.content(last)).getLast() + Frame.HEAD_BYTES);
    start();
    assertThat(node.missing().orElseThrow().toString()).contains("may have deleted " + oldest);
    assertWithheld();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsAllEntriesOf(VALUES).containsKey("busy");
  }

  @Test
  void journalThatReplacedADiscardedOneNeedsNoConsent() {
    restartWithDamage(DamageRemedy.REPLACE);

    node.open();

    assertThat(found.afterDamage().get(Fixtures.WALLET).isSalvage()).isFalse();
  }

  @Test
  void supersededJournalWithDamageIsIgnoredAndLaterSetAside() {
    List<String> superseded = supersede();

    start(Fixtures.wallet(9));
    node.open();

    assertThat(node.values()).containsOnlyKeys("later", "last");
    assertThat(found.afterDamage()).isEmpty();
    node.pass(2 * InheritedJournals.GONE);
    assertThat(disk.files()).doesNotContainAnyElementsOf(superseded);
    assertThat(disk.files()).anyMatch(name -> name.endsWith("-" + superseded.get(0)));
  }

  @Test
  void supersededJournalIsNotSalvagedWithALaterOne() {
    List<String> superseded = supersede();
    for (String name : disk.segments()) {
      if (!superseded.contains(name)) {
        Forgery.framesOver(300, disk.content(name)).forEach(at -> disk.flip(name, at + 100));
      }
    }
    start(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("last");
  }

  @Test
  void journalOfTheDirectorysLastUserIsNotSuperseded() {
    supersede();
    start(Fixtures.wallet(9));

    node.journal.wasLastUsedBy(Fixtures.WALLET);

    assertWithheld();
  }

  @Test
  void journalThatHasNotCaughtUpSupersedesNoOther() {
    followDamagedJournal(false);
    start(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("a", "c", "later", "last");
  }

  @Test
  void journalWithoutAnIntactIncarnationIsNotSuperseded() {
    String name = supersede().get(0);
    disk.flip(name, SegmentHeader.BYTES + Frame.HEAD_BYTES);

    start(Fixtures.wallet(9));

    assertWithheld();
  }

  @Test
  void ownJournalIsNotSupersededByAMemberThatSharesTheDirectory() {
    supersede();
    start();
    node.members.add(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsKeys("a", "c");
  }

  @Test
  void supersededJournalStaysUntilItsWalletHasBeenNoMemberForTwoMinutesInARow() {
    List<String> superseded = supersede();
    start(Fixtures.wallet(9));
    node.open();
    node.pass(2);
    node.members.add(Fixtures.WALLET);
    node.pass(1);
    node.members.clear();

    node.pass(InheritedJournals.GONE - 1);
    assertThat(disk.files()).containsAll(superseded);
    node.pass(1);
    assertThat(disk.files()).noneMatch(name -> name.startsWith(PREFIX));
  }

  @Test
  void supersededJournalIsSetAsideOnlyOnce() {
    supersede();
    start(Fixtures.wallet(9));
    node.open();
    node.pass(InheritedJournals.GONE);
    DiskWatch watch = disk.watch();
    watch.take("");

    node.pass(2);

    assertThat(watch.take(".* " + PREFIX + ".*")).isEmpty();
  }

  @Test
  void interruptedRemovalOfASupersededJournalDoesNotDiscreditItsSuccessor() {
    node.putDurably("next segment", "x".repeat(600));
    List<String> superseded = supersede();
    start(Fixtures.wallet(9));
    node.open();
    List<SimulatedDisk> copies = new ArrayList<>();
    disk.watch().before("rename " + superseded.get(1), () -> copies.add(disk.copy()));
    node.pass(InheritedJournals.GONE);
    disk = copies.get(0);
    disk.processEnds();

    start(Fixtures.wallet(8));
    node.open();

    assertThat(found.journals())
        .extracting(FoundJournals.Found::wallet)
        .containsExactly(Fixtures.wallet(9));
  }

  @Test
  void supersededJournalStaysUnreadAfterItsSuccessorIsGone() {
    List<String> superseded = supersede();
    start(Fixtures.wallet(8));
    node.members.add(Fixtures.WALLET);
    node.open();
    node.pass(2 * InheritedJournals.GONE);
    node.close();
    assertThat(disk.files()).containsAll(superseded);

    start(Fixtures.wallet(7));
    node.open();

    assertThat(node.values()).containsOnlyKeys("later", "last");
  }

  @Test
  void outdatedJournalStaysUnreadAfterItsSuccessorIsGone() {
    node.close();
    SimulatedDisk outdated = disk;
    disk = new SimulatedDisk();
    JournaledNode later = lateNode(9);
    later.open();
    later.catchUp();
    later.putDurably("later", "1");
    later.close();
    disk.addFilesOf(outdated, "journal-");
    JournaledNode next = lateNode(8);
    next.members.add(Fixtures.WALLET);
    next.open();
    next.pass(2 * InheritedJournals.GONE);
    next.close();

    JournaledNode last = lateNode(7);
    last.open();

    assertThat(last.values()).containsOnlyKeys("later");
  }

  @Test
  void damagedJournalOfAPredecessorThatIsStillRegisteredIsSalvagedOnce() {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    assertWithheld();

    openWith(DamageRemedy.SALVAGE);
    assertThat(node.values()).containsOnlyKeys("a", "c");
    assertThat(disk.files()).containsAll(damaged);
    TestStores.delete(node.store, Fixtures.APP, "a");
    node.sweepAfter(2 * JournaledNode.RETENTION_MS);
    node.cleanAll();
    node.putDurably("damaged", "x".repeat(600));
    node.putDurably("last", "1");
    node.close();
    for (String name : disk.segments()) {
      Forgery.framesOver(600, disk.content(name)).forEach(at -> disk.flip(name, at + 100));
    }
    start(Fixtures.wallet(8));
    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsKeys("c", "last").doesNotContainKey("a");
  }

  @Test
  void salvageOfAFormerWalletsJournalLeavesOnlyTheFilesThatItSetAside() {
    node.close();
    damageLongValue();
    start(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(disk.files()).noneMatch(name -> name.startsWith(PREFIX));
    assertThat(disk.files()).anyMatch(name -> name.matches("former-\\d+-damaged"));
  }

  @Test
  void unreadableJournalOfAPredecessorThatIsStillRegisteredIsNotSkipped() {
    node.close();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    disk.watch()
        .before(
            "open " + PREFIX + ".*",
            () -> disk.watch().fail("open " + PREFIX + ".*", new IOException()));

    assertThat(node.tick(Fixtures.SECRET)).contains(Reason.JOURNAL_UNUSABLE);
  }

  @Test
  void damagedJournalOfAMemberThatSharesTheDirectoryIsLeftAlone() {
    followDamagedJournal(false);
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);

    node.open();

    assertThat(node.values()).containsOnlyKeys("later", "last");
    assertThat(disk.files()).noneMatch(name -> name.contains("replaced"));
  }

  @Test
  void powerFailureAtAnyStepOfAReplacementLetsNoInheritedRecordThrough() {
    node.putDurably("next segment", "x".repeat(600));
    node.close();
    damageLongValue();
    SimulatedDisk damaged = disk;
    boolean isDone = false;
    for (int at = 1; !isDone; at++) {
      for (int outcome = 0; outcome < 3; outcome++) {
        disk = damaged.copy();
        start(Fixtures.wallet(9));
        node.missing();
        node.journal.apply(DamageRemedy.REPLACE);
        disk.powerFailsAt(at);
        isDone = survives(node::missing) && node.journal.status().isPresent();
        disk.powerFails(new Random(outcome));

        start(Fixtures.wallet(8));
        openWith(DamageRemedy.REPLACE);

        assertThat(node.values()).as("at operation %d", at).isEmpty();
      }
    }
  }

  @Test
  void salvagedJournalIsIgnoredIfALaterOneHasFollowedIt() {
    followSalvagedJournal();

    start(Fixtures.wallet(8));
    node.open();

    assertThat(node.values()).isEmpty();
  }

  @Test
  void incompleteJournalDoesNotCountAsTheSuccessorOfASalvagedOne() throws IOException {
    disk.delete(followSalvagedJournal().get(0));

    start(Fixtures.wallet(8));

    assertWithheld();
  }

  @Test
  void consentCoversOnlyTheJournalOfOneSecret() {
    MasterSecret other = TestSecrets.secret(2);
    node.open(other);
    node.putDurably("damaged", "x".repeat(300));
    node.putDurably("intact", "1");
    node.close();
    for (String name : disk.segments()) {
      Forgery.framesOver(300, disk.content(name)).forEach(at -> disk.flip(name, at + 100));
    }
    start();
    assertWithheld();

    node.journal.apply(DamageRemedy.SALVAGE);

    assertThat(node.tick(other)).contains(Reason.JOURNAL_UNUSABLE);
    assertThat(node.values()).isEmpty();
  }

  @Test
  void consentToAnOlderGenerationReadsItsSalvagedJournalAndKeepsTheMark() {
    MasterSecret rotated = TestGenerations.secret(1);
    disk = new SimulatedDisk();
    JournalSetup setup = Fixtures.setup(disk, Runnable::run, 1);
    Journal older = Journal.open(setup, Fixtures.wallet(9), TestGenerations.secret(0), any -> {});
    older.append(
        new IncarnationMark(
            Fixtures.NOW_MS,
            false,
            Map.of(),
            Fixtures.NOW_MS,
            77,
            true,
            IncarnationMark.Basis.NONE));
    older.append(Fixtures.APP, Fixtures.value("salvaged", 1, "1"));
    older.close();
    start();
    assertThat(node.tick(rotated)).contains(Reason.JOURNAL_NEEDS_CONSENT);

    node.journal.readOlderJournal();
    node.serve(rotated);

    assertThat(node.values()).containsOnlyKeys("salvaged");
    assertThat(found.afterDamage().get(Fixtures.wallet(9)).isSalvage()).isTrue();
  }

  /** Returns a node that starts after the retention; a lower {@code wallet} starts later. */
  private JournaledNode lateNode(int wallet) {
    JournaledNode late = JournaledNode.started(disk, Fixtures.wallet(wallet), 20 - wallet);
    late.clock.advance(2 * JournaledNode.RETENTION_MS);
    return late;
  }

  /** Salvages the journal, and returns the files of another wallet's two later incarnations. */
  private List<String> followSalvagedJournal() {
    restartWithDamage(DamageRemedy.SALVAGE);
    List<String> earlier = disk.segments();
    for (long atMs : List.of(Fixtures.NOW_MS + 310, Fixtures.NOW_MS + 320)) {
      JournalSetup setup = Fixtures.setup(disk, Runnable::run, atMs);
      Journal later = Journal.open(setup, Fixtures.wallet(9), Fixtures.SECRET, any -> {});
      later.append(new IncarnationMark(atMs, false, Map.of(), atMs));
      later.close();
    }
    return disk.segments().stream().filter(name -> !earlier.contains(name)).toList();
  }

  /** Damages the journal, lets a new wallet skip it as 1.11.0 did, and returns its files. */
  private List<String> supersede() {
    return followDamagedJournal(true);
  }

  private List<String> followDamagedJournal(boolean catchesUp) {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    SimulatedDisk skipped = disk;
    disk = new SimulatedDisk();
    start(Fixtures.wallet(9));
    node.open();
    if (catchesUp) {
      node.catchUp();
    }
    node.putDurably("later", "x".repeat(300));
    node.putDurably("last", "1");
    node.close();
    disk.addFilesOf(skipped, "journal-");
    return damaged;
  }

  private void restartWithDamage(DamageRemedy remedy) {
    node.close();
    damageLongValue();
    start();
    openWith(remedy);
    node.close();
    start();
  }

  private void useSalvagedJournal() throws IOException {
    disk = new SimulatedDisk();
    try (Stream<Path> files = Files.list(SALVAGED)) {
      for (Path stored : files.toList()) {
        byte[] bytes = Files.readAllBytes(stored);
        try (DiskFile file = disk.create(stored.getFileName().toString(), bytes.length)) {
          file.write(0, bytes, 0, bytes.length);
        }
      }
    }
    // The next start must be later than the one that wrote these files.
    start();
  }
}
