package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFile;
import io.novakms.model.Reason;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  void salvagedJournalOfAWalletThatIsStillRegisteredCanBeDiscarded() throws IOException {
    useSalvagedJournal();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    assertWithheld();

    openWith(DamageRemedy.DISCARD);

    assertThat(node.values()).isEmpty();
  }

  @Test
  void consentToASalvageDoesNotSurviveARestartInItsDebt() {
    restartWithDamage(DamageRemedy.SALVAGE);

    assertWithheld();
  }

  @Test
  void journalThatReplacedADiscardedOneNeedsNoConsent() {
    restartWithDamage(DamageRemedy.DISCARD);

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
    older.append(new IncarnationMark(Fixtures.NOW_MS, false, Map.of(), Fixtures.NOW_MS, 77, true));
    older.append(Fixtures.APP, Fixtures.value("salvaged", 1, "1"));
    older.close();
    start();
    assertThat(node.tick(rotated)).contains(Reason.JOURNAL_NEEDS_CONSENT);

    node.journal.readOlderJournal();
    node.serve(rotated);

    assertThat(node.values()).containsOnlyKeys("salvaged");
    assertThat(found.afterDamage().get(Fixtures.wallet(9)).isSalvage()).isTrue();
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

  /** Damages the journal, lets a new wallet skip it as a member's, and returns its files. */
  private List<String> supersede() {
    return followDamagedJournal(true);
  }

  private List<String> followDamagedJournal(boolean catchesUp) {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    node.open();
    if (catchesUp) {
      node.catchUp();
    }
    node.putDurably("later", "x".repeat(300));
    node.putDurably("last", "1");
    node.close();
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
