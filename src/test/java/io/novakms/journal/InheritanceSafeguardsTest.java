package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFullException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import io.novakms.store.VectorClock;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node reads, skips, keeps and deletes the journals of other wallets. */
class InheritanceSafeguardsTest {
  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);
  private static final Wallet FORMER = Fixtures.wallet(5);
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskWatch watched = disk.watch();
  private final JournaledNode node = JournaledNode.started(disk, Fixtures.WALLET, 1);

  @ParameterizedTest
  @CsvSource({
    "22, 1, true, 1, false",
    "22, 1, true, 6, false",
    "20, 1, true, 6, true",
    "22, 1, false, 6, true",
    "22, 23, true, 6, true"
  })
  void journalIsSkippedOnlyIfItIsOldAndALaterIncarnationCaughtUp(
      int age, int laterAge, boolean hasCaughtUp, int laterWallet, boolean isRead) {
    write(FORMER, OLD, record("key", age)).close();
    writeIncarnation(Fixtures.wallet(laterWallet), laterAge, hasCaughtUp);

    node.serve(OLD);
    node.pass(InheritedJournals.GONE);

    assertThat(node.values().containsKey("key")).isEqualTo(isRead);
    assertThat(files(FORMER)).isEmpty();
    assertThat(isAnySetAside()).isNotEqualTo(isRead);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 15})
  void oldRecordsBehindARecentOneDoNotMakeAJournalOld(int oldRecords) {
    Journal journal = write(FORMER, OLD, record("recent", 2));
    for (int i = 0; i < oldRecords; i++) {
      journal.append(Fixtures.APP, record("old", 30));
    }
    journal.close();
    writeIncarnation(Fixtures.WALLET, 1, true);

    node.serve(OLD);

    assertThat(node.values()).containsKey("recent");
  }

  @Test
  void journalDoesNotSupersedeItself() {
    Journal journal = write(FORMER, OLD, record("key", 30));
    journal.append(new IncarnationMark(hoursAgo(1), true, Map.of(), hoursAgo(30)));
    journal.close();

    node.serve(OLD);

    assertThat(node.values()).containsOnlyKeys("key");
  }

  @ParameterizedTest
  @CsvSource({"29, false", "31, true"})
  void skippedJournalIsDeletedOnlyIfItsRecordsWereReplaced(int heldAge, boolean isKept) {
    write(FORMER, OLD, record("key", 30)).close();
    write(Fixtures.WALLET, OLD, record("key", heldAge)).close();
    writeIncarnation(Fixtures.WALLET, 1, true);

    node.serve(OLD);
    node.pass(InheritedJournals.GONE);

    assertThat(isAnySetAside()).isEqualTo(isKept);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void journalStaysUntilItsWalletHasBeenNoMemberForTwoMinutesInARow(int generation) {
    write(FORMER, OLD, record("key", 0)).close();
    node.serve(OLD);
    node.serve(TestGenerations.secret(generation));
    node.pass(2);
    node.members.add(FORMER);
    node.pass(1);
    node.members.clear();

    node.pass(InheritedJournals.GONE - 1);
    assertThat(files(FORMER)).isNotEmpty();
    node.pass(1);
    assertThat(files(FORMER)).isEmpty();
    assertThat(restartedValues(TestGenerations.secret(generation))).containsOnlyKeys("key");
  }

  @Test
  void journalStaysIfTheNodesOwnHasFailed() {
    write(FORMER, OLD, record("key", 0)).close();
    node.serve(OLD);
    watched.fail("write .*", new IOException());
    assertRefusedAs(Kind.UNAVAILABLE, () -> node.putDurably("lost", "value"));

    node.pass(InheritedJournals.GONE);

    assertThat(files(FORMER)).isNotEmpty();
  }

  @Test
  void inheritedRecordsThatCannotBeCopiedKeepTheNodeClosed() {
    write(FORMER, OLD, record("key", 0)).close();
    watched.fail("sync .*segment", new IOException());

    assertThat(node.tick(OLD)).contains(Reason.JOURNAL_UNUSABLE);
    node.serve(OLD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"record", "file", "spare segment"})
  void journalThatGrewSinceItWasReadStays(String growth) throws IOException {
    JournalSetup setup = Fixtures.setup(disk, Runnable::run, 1);
    DataRecord large = Fixtures.value("key", 1, "x".repeat(400));
    Journal living = write(FORMER, OLD, large);
    disk.letLocksGo();
    node.serve(OLD);
    switch (growth) {
      case "record" -> living.append(Fixtures.APP, record("later", 0));
      case "file" -> new SegmentFiles(setup, FORMER, OLD).create(3);
      default -> {
        // The journal then has the same files, and ends at the same offset of the next one.
        disk.capacity(0);
        living.append(Fixtures.APP, large);
      }
    }

    node.pass(InheritedJournals.GONE);

    assertThat(files(FORMER)).isNotEmpty();
  }

  @Test
  void membersJournalIsNeitherSetAsideNorReadAtAFreshStart() {
    write(FORMER, OLD, record("key", 0)).close();
    node.members.add(FORMER);
    node.journal.setAside(OLD.hash());

    node.serve(OLD);

    assertThat(node.values()).isEmpty();
    assertThat(isAnySetAside()).isFalse();
  }

  @Test
  void ownJournalIsNeverTakenForAnInheritedOne() {
    write(Fixtures.WALLET, OLD, record("key", 0)).close();
    disk.capacity(0);
    node.serve(OLD);

    node.pass(InheritedJournals.GONE);

    assertThat(restartedValues(OLD)).containsOnlyKeys("key");
  }

  @ParameterizedTest
  @ValueSource(ints = {32, 80})
  void headerOfAnotherWalletOrSecretDoesNotHideAJournal(int offset) {
    write(FORMER, OLD, record("key", 0)).close();
    node.members.add(FORMER);
    String name = files(FORMER).get(0);
    disk.content(name, Forgery.withHeaderBytes(disk.content(name), offset, 4, 9));

    assertThat(node.tick(OLD)).contains(Reason.JOURNAL_UNUSABLE);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, false"})
  void inheritedJournalMayLackOnlyItsOldestSegments(int missing, boolean opens) throws IOException {
    for (int i = 0; i < 3; i++) {
      write(FORMER, OLD, record("key " + i, 0)).close();
    }
    disk.delete(files(FORMER).get(missing));

    assertThat(node.tick(OLD).isEmpty()).isEqualTo(opens);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "3, 0", "30, 0"})
  void journalWithoutItsOldestSegmentAddsRecordsAndOnlyLaterOnesCount(int wholeAge, int counted)
      throws IOException {
    List<FoundJournals.Found> reported = reportedJournals();
    write(Fixtures.wallet(6), OLD, record("whole", wholeAge)).close();
    writeIncarnation(Fixtures.wallet(6), wholeAge, true);
    write(FORMER, OLD, record("missing", 2)).close();
    write(FORMER, OLD, record("left", 2)).close();
    writeIncarnation(FORMER, 2, true);
    disk.delete(files(FORMER).get(0));

    node.serve(OLD);

    assertThat(node.values()).containsOnlyKeys("whole", "left");
    assertThat(reported).hasSize(counted).noneMatch(found -> found.wallet().equals(FORMER));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "5, false", "6, true"})
  void undatedJournalIsReadAndMayBeLaterThanAllButTheLastUsers(int lastUser, boolean counts)
      throws IOException {
    List<FoundJournals.Found> reported = reportedJournals();
    writeIncarnation(Fixtures.wallet(7), 4, true);
    writeIncarnation(Fixtures.wallet(6), 3, true);
    writeIncarnation(FORMER, 2, true);
    write(FORMER, OLD, record("restored", 30)).close();
    disk.delete(files(FORMER).get(0));
    if (lastUser > 0) {
      node.journal.wasLastUsedBy(Fixtures.wallet(lastUser));
    }

    node.serve(OLD);

    assertThat(node.values()).containsOnlyKeys("restored");
    assertThat(reported)
        .extracting(FoundJournals.Found::wallet)
        .isEqualTo(counts ? List.of(Fixtures.wallet(6)) : List.of());
  }

  /** The journal of 30 hours is skipped and then set aside; the other one is deleted. */
  @ParameterizedTest
  @CsvSource({"2, delete", "30, rename"})
  void interruptedRemovalOfAJournalDoesNotDiscreditItsSuccessor(int age, String removal) {
    write(FORMER, OLD, record("key", age)).close();
    writeIncarnation(Fixtures.WALLET, 1, true);
    node.serve(OLD);
    List<SimulatedDisk> copies = new ArrayList<>();
    watched.before(removal + " " + files(FORMER).get(1), () -> copies.add(disk.copy()));
    node.pass(InheritedJournals.GONE);
    assertThat(files(FORMER)).isEmpty();
    SimulatedDisk crashed = copies.get(0);
    crashed.processEnds();
    JournaledNode next = JournaledNode.started(crashed, Fixtures.wallet(9), 2);
    List<FoundJournals.Found> reported = reportedJournals(next);

    next.serve(OLD);
    next.pass(InheritedJournals.GONE);

    assertThat(reported).extracting(FoundJournals.Found::wallet).containsExactly(Fixtures.WALLET);
    assertThat(crashed.files()).noneMatch(name -> name.startsWith(prefix(FORMER)));
  }

  @Test
  void journalWhoseRemovalWasInterruptedIsNeitherReadNorLoggedAsDamage() {
    write(FORMER, OLD, record("first", 0)).close();
    write(FORMER, OLD, record("second", 0)).close();
    node.serve(OLD);
    List<SimulatedDisk> copies = new ArrayList<>();
    watched.before("delete " + files(FORMER).get(1), () -> copies.add(disk.copy()));
    node.pass(InheritedJournals.GONE);
    copies.get(0).processEnds();

    try (LogLines log = new LogLines("io.novakms.journal")) {
      JournaledNode.started(copies.get(0), Fixtures.wallet(9), 2).serve(OLD);

      assertThat(log.lines())
          .anyMatch(line -> line.contains(Fixtures.WALLET + " left in KMS_DATA_DIR"))
          .noneMatch(line -> line.contains(FORMER + " left in KMS_DATA_DIR"))
          .noneMatch(line -> line.contains("journal is incomplete"));
    }
  }

  @Test
  void journalIsDeletedEvenIfTheDiskTakesNoMark() {
    write(FORMER, OLD, record("key", 0)).close();
    node.serve(OLD);
    watched.fail("create .*replaced.*", new DiskFullException("full", null));

    node.pass(InheritedJournals.GONE);

    assertThat(files(FORMER)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"none, 2", "older, 0", "newer, 0"})
  void incompleteJournalIsNotMadeUpForByAnotherGeneration(String incomplete, int counted)
      throws IOException {
    List<FoundJournals.Found> reported = reportedJournals();
    writeIncarnation(FORMER, 2, true);
    List<String> older = files(FORMER);
    Journal newer = write(FORMER, NEW);
    newer.append(new IncarnationMark(hoursAgo(1), true, Map.of(), hoursAgo(1)));
    newer.close();
    for (String name : disk.segments()) {
      if (name.endsWith("01.segment")
          && incomplete.equals(older.contains(name) ? "older" : "newer")) {
        disk.delete(name);
      }
    }
    node.tick(NEW);
    node.journal.readOlderJournal();
    reported.clear();

    node.serve(NEW);

    assertThat(reported).hasSize(counted);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true", "3, true"})
  void firstSegmentOfALaterIncarnationBelongsToAnotherJournal(int firstAge, boolean opens) {
    writeIncarnation(Fixtures.WALLET, firstAge, true);
    writeIncarnation(Fixtures.WALLET, 2, true);

    assertThat(node.tick(OLD).isEmpty()).isEqualTo(opens);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, true"})
  void damagedLastWriteDoesNotExplainASegmentOfAnotherJournal(int secondAge, boolean isSalvageable)
      throws IOException {
    writeIncarnation(Fixtures.WALLET, 4, true);
    writeIncarnation(Fixtures.WALLET, secondAge, true);
    Journal last = write(Fixtures.WALLET, OLD);
    last.append(new IncarnationMark(hoursAgo(2), true, Map.of(), hoursAgo(2)));
    last.append(Fixtures.APP, record("last", 2));
    disk.processEnds();
    String name =
        files(Fixtures.WALLET).stream()
            .filter(file -> !Forgery.frames(disk.content(file)).isEmpty())
            .toList()
            .getLast();
    disk.flip(name, Forgery.frames(disk.content(name)).getLast() + Frame.HEAD_BYTES);
    disk.delete(files(Fixtures.WALLET).getFirst());

    assertThat(node.tick(OLD)).isPresent();
    assertThat(node.journal.canBeSalvaged()).isEqualTo(isSalvageable);
  }

  @Test
  void failureDuringTheReplayKeepsTheNodeClosed() {
    write(FORMER, OLD, record("key", 0)).close();
    String first = "open " + files(FORMER).get(0);
    // The file is opened to learn its owner, to check it, and to replay it.
    watched.before(
        first, () -> watched.before(first, () -> watched.fail(first, new IOException())));

    assertThat(node.tick(OLD)).contains(Reason.JOURNAL_UNUSABLE);
  }

  @ParameterizedTest
  @CsvSource({"6, true, 0, true", "1, true, 0, false", "6, false, 0, false", "6, true, 30, false"})
  void completionMarkThatWasReadReplacesOnlyOtherWalletsOlderJournals(
      int olderWallet, boolean hasMark, int age, boolean opens) {
    write(Fixtures.wallet(olderWallet), OLD, record("old", 0)).close();
    Journal inherited = write(FORMER, NEW, record("key", age));
    if (hasMark) {
      inherited.markRewritten();
    }
    inherited.close();
    Journal later = write(Fixtures.wallet(7), NEW);
    later.append(new IncarnationMark(hoursAgo(1), true, Map.of(), hoursAgo(1)));
    later.close();

    assertThat(node.tick(NEW).isEmpty()).isEqualTo(opens);
    assertThat(node.values()).doesNotContainKey("old");
  }

  @Test
  void unrelatedAndSetAsideJournalsNeedNoConsent() throws IOException {
    write(FORMER, TestSecrets.secret(9)).close();
    write(FORMER, OLD).close();
    for (String name : files(FORMER)) {
      disk.rename(name, "former-1-" + name);
    }

    assertThat(node.tick(NEW)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyJournalsThatWereReadAreReported(boolean isRotated) {
    List<FoundJournals.Found> reported = reportedJournals();
    writeIncarnation(Fixtures.wallet(6), 30, true);
    writeIncarnation(FORMER, 1, true);
    if (isRotated) {
      node.tick(NEW);
      node.journal.readOlderJournal();
    }

    node.serve(isRotated ? NEW : OLD);

    assertThat(reported).extracting(FoundJournals.Found::wallet).containsExactly(FORMER);
  }

  @Test
  void formerWalletsJournalIsSetAsideDurably() {
    write(FORMER, OLD, record("key", 0)).close();
    node.journal.setAside(OLD.hash());

    node.serve(OLD);

    assertThat(watched.take(".*"))
        .map(each -> each.split(" ")[0])
        .containsSequence("rename", "rename", "sync");
  }

  @Test
  void interruptedFreshStartLeavesNoPartOfAFormerJournalReadable() {
    write(FORMER, OLD, record("first", 0)).close();
    write(FORMER, OLD, record("second", 0)).close();
    List<SimulatedDisk> copies = new ArrayList<>();
    watched.before("rename " + files(FORMER).get(1) + ".*", () -> copies.add(disk.copy()));
    node.journal.setAside(OLD.hash());
    node.serve(OLD);
    copies.get(0).processEnds();
    JournaledNode next = JournaledNode.started(copies.get(0), Fixtures.wallet(9), 2);

    next.serve(OLD);

    assertThat(next.values()).isEmpty();
  }

  @Test
  void valueThatALaterJournalForgotStaysForgottenAndLeavesTheDisk() {
    DataRecord replaced = record("key", 2);
    DataRecord deletion = Fixtures.tombstone("key", 1);
    write(Fixtures.wallet(6), OLD, replaced).close();
    Journal later = write(FORMER, OLD, deletion);
    later.forget(new Forgotten(Fixtures.APP, "key", deletion.updatedAtMs(), deletion.mark()));
    later.close();

    node.serve(OLD);
    node.pass(InheritedJournals.GONE);

    assertThat(node.values()).isEmpty();
    assertThat(disk.files()).isEqualTo(files(Fixtures.WALLET));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "5, true", "5, false"})
  void consentReachesBackOnlyToACompletionMark(int wallet, boolean hasMark) {
    write(Fixtures.wallet(6), OLD, record("oldest", 0)).close();
    Journal journal = write(Fixtures.wallet(wallet), NEW);
    if (hasMark) {
      journal.markRewritten();
    }
    journal.close();
    node.tick(TestGenerations.secret(2));
    node.journal.readOlderJournal();

    node.serve(TestGenerations.secret(2));

    assertThat(node.values().isEmpty()).isEqualTo(hasMark);
  }

  private List<FoundJournals.Found> reportedJournals() {
    return reportedJournals(node);
  }

  private static List<FoundJournals.Found> reportedJournals(JournaledNode reader) {
    List<FoundJournals.Found> reported = new ArrayList<>();
    reader.journal.reportTo(
        new JournalListener() {
          @Override
          public void found(SecretHash origin, FoundJournals found) {
            reported.addAll(found.journals());
          }
        });
    return reported;
  }

  private Map<String, String> restartedValues(MasterSecret secret) {
    disk.processEnds();
    JournaledNode next = JournaledNode.started(disk, Fixtures.WALLET, 2);
    next.serve(secret);
    return next.values();
  }

  private void writeIncarnation(Wallet wallet, int age, boolean hasCaughtUp) {
    Journal journal = write(wallet, OLD);
    journal.append(new IncarnationMark(hoursAgo(age), hasCaughtUp, Map.of(), hoursAgo(age)));
    journal.close();
  }

  private Journal write(Wallet wallet, MasterSecret secret, DataRecord... records) {
    Journal journal =
        Journal.open(
            Fixtures.setup(disk, Runnable::run, disk.operations()), wallet, secret, any -> {});
    List.of(records).forEach(record -> journal.append(Fixtures.APP, record));
    return journal;
  }

  private static DataRecord record(String key, int age) {
    long atMs = hoursAgo(age);
    return new DataRecord(key, new byte[1], VectorClock.of(Map.of(FORMER, atMs)), atMs, 0);
  }

  private static long hoursAgo(int hours) {
    return Fixtures.NOW_MS - hours * HOUR_MS;
  }

  private boolean isAnySetAside() {
    return disk.files().stream().anyMatch(name -> name.startsWith("former-"));
  }

  private List<String> files(Wallet wallet) {
    return disk.files().stream().filter(name -> name.startsWith(prefix(wallet))).toList();
  }

  private static String prefix(Wallet wallet) {
    return new JournalIdentity(wallet, OLD.hash()).filePrefix();
  }
}
