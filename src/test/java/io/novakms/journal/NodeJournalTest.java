package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalStatus.State;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The journal of a node's store: from one process to the next, on a disk that can fail. */
class NodeJournalTest {
  private static final AppId APP = Fixtures.APP;
  private static final Wallet PEER = JournaledNode.PEER;
  private static final MasterSecret OTHER_SECRET = TestSecrets.secret(2);

  private SimulatedDisk disk = new SimulatedDisk();
  private long born = 1;
  private JournaledNode node = newNode();

  @Test
  void answeredWritesAreThereAfterAPowerFailure() {
    node.open();
    node.putDurably("key", "value");
    TestStores.delete(node.store, APP, "key");
    node.putDurably("other", "kept");

    restartAfterPowerFailure();

    assertThat(node.value("key")).isEmpty();
    assertThat(node.value("other")).contains("kept");
    assertThat(node.store.totals().tombstones()).isEqualTo(1);
  }

  @Test
  void recordsOfPeersAreThereAfterAPowerFailure() {
    node.open();
    DataRecord merged = record("key", "from a peer", PEER, 5);
    recordsOf(node.store).merge(APP, merged, PEER);
    node.log.awaitDurable();

    restartAfterPowerFailure();

    assertThat(recordsOf(node.store).get(APP, "key")).contains(merged);
  }

  @Test
  void nothingIsStoredBeforeTheJournalIsOpen() {
    assertRefusedAs(Kind.UNAVAILABLE, () -> node.put("key", "value"));
    assertRefusedAs(
        Kind.UNAVAILABLE,
        () -> recordsOf(node.store).merge(APP, record("key", "v", PEER, 5), PEER));
    assertThat(node.log.durable()).isCompletedExceptionally();
    assertThat(node.value("key")).isEmpty();

    node.open();
    node.put("key", "value");
    assertThat(node.value("key")).contains("value");
  }

  @Test
  void tickDoesNotWaitForALongJournalAndIsToldOfItsEnd() {
    node.open();
    node.putDurably("key", "value");
    disk.processEnds();

    node = newNode();
    node.threads.isSlow = true;
    NotReady notReady = node.journal.missing(Fixtures.SECRET, Optional::empty).orElseThrow();
    assertThat(notReady.reason()).isEqualTo(Reason.JOURNAL_LOADING);
    assertThat(node.opened).hasValue(0);
    assertRefusedAs(Kind.UNAVAILABLE, () -> node.put("key", "other"));

    node.threads.disk.runAll();
    assertThat(node.opened).hasValue(1);
    node.open();
    assertThat(node.value("key")).contains("value");
  }

  @Test
  void fullDiskRefusesAWriteThatNobodyCanSeeThen() {
    node.open();
    node.putDurably("key", "kept");
    disk.capacity(0);

    KmsException refused = null;
    for (int i = 0; i < 100 && refused == null; i++) {
      refused = catchThrowableOfType(KmsException.class, () -> node.put("key", "x".repeat(200)));
      node.threads.disk.runAll();
    }

    assertThat(refused.kind()).isEqualTo(Kind.STORAGE_FULL);
    DataRecord held = recordsOf(node.store).get(APP, "key").orElseThrow();
    assertRefusedAs(Kind.STORAGE_FULL, () -> node.put("key", "y".repeat(200)));
    assertRefusedAs(Kind.STORAGE_FULL, () -> TestStores.delete(node.store, APP, "key"));
    assertThat(recordsOf(node.store).get(APP, "key")).contains(held);
    assertThat(node.status().state()).isEqualTo(State.FULL);

    disk.capacity(1 << 20);
    node.pass(1);
    node.putDurably("key", "room again");
    assertThat(node.value("key")).contains("room again");
  }

  /** The disk had the room set aside, and has not: what it took comes to it once it has. */
  @Test
  void fullDiskThatCopiesOnWriteDelaysWhatWasTakenAndRefusesTheRest() {
    disk.copiesOnWrite();
    node.open();
    node.putDurably("key", "kept");
    disk.capacity(0);

    node.put("taken", "before it was known");
    assertRefusedAs(Kind.UNAVAILABLE, node.log::awaitDurable);
    assertRefusedAs(Kind.STORAGE_FULL, () -> node.put("key", "refused"));
    node.pass(1);
    assertRefusedAs(Kind.STORAGE_FULL, () -> node.put("key", "refused"));
    assertThat(node.value("key")).contains("kept");
    assertThat(node.status().state()).isEqualTo(State.FULL);

    disk.capacity(1 << 20);
    node.pass(1);
    node.putDurably("key", "room again");
    assertThat(node.status().state()).isEqualTo(State.OPEN);
    restartAfterPowerFailure();
    assertThat(node.value("taken")).contains("before it was known");
    assertThat(node.value("key")).contains("room again");
  }

  /** What says behind the seal that the journal goes on finds no room either. */
  @Test
  void startOnAFullDiskThatCopiesOnWriteGoesOnOnceThereIsRoom() {
    node.open();
    node.putDurably("key", "kept");
    node.close();
    disk.copiesOnWrite();
    disk.capacity(0);
    node = newNode();
    assertThat(node.missing().orElseThrow().detail()).contains("free some space");

    disk.capacity(1 << 20);
    node.open();
    node.putDurably("other", "later");

    assertThat(node.value("key")).contains("kept");
  }

  @Test
  void nodeThatStopsWithAFullDiskEnds() {
    disk.copiesOnWrite();
    node.open();
    disk.capacity(0);
    node.put("key", "value");
    node.threads.disk.runAll();

    CompletableFuture<Void> closed = node.journal.close();
    node.threads.disk.runAll();

    assertThat(closed).isCompletedExceptionally();
    disk.capacity(1 << 20);
    disk.processEnds();
    restart();
  }

  @Test
  void failedSyncIsNoAnswerAndEndsWritesToThatJournal() {
    node.open();
    node.putDurably("key", "kept");
    disk.failsAt(2, new Random(1));

    node.put("key", "lost");
    assertRefusedAs(Kind.UNAVAILABLE, node.log::awaitDurable);
    assertRefusedAs(Kind.UNAVAILABLE, () -> node.put("other", "value"));
    assertThat(node.value("other")).isEmpty();
    assertThat(node.journal.missing(Fixtures.SECRET, Optional::empty)).isEmpty();

    disk.processEnds();
    restart();
    assertThat(node.value("key").orElseThrow()).isIn("kept", "lost");
    node.putDurably("other", "value");
  }

  @Test
  void damagedJournalKeepsTheNodeClosedAndIsNotReadAgain() {
    node.open();
    node.putDurably("key", "value");
    node.close();
    String name = disk.segments().get(0);
    disk.flip(name, 200);
    byte[] bytes = disk.content(name).clone();

    node = newNode();
    NotReady notReady = node.missing().orElseThrow();
    assertThat(notReady.reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    assertThat(notReady.detail()).contains(name, "See 'A damaged journal'");
    long operations = disk.operations();
    assertThat(node.missing()).isPresent();
    assertThat(disk.operations()).isEqualTo(operations);
    assertThat(disk.content(name)).isEqualTo(bytes);
    assertRefusedAs(Kind.UNAVAILABLE, () -> node.put("key", "value"));
  }

  @Test
  void journalOfAnotherProcessIsTriedAgain() {
    node.open();
    node.putDurably("key", "value");
    JournaledNode second = newNode();
    assertThat(second.missing().orElseThrow().detail()).contains("open in another process");

    node.close();
    second.open();
    assertThat(second.value("key")).contains("value");
  }

  @Test
  void journalOfAFormerSecretComesBackWithIt() {
    node.open();
    node.putDurably("key", "value");

    node.open(OTHER_SECRET);
    assertThat(node.value("key")).isEmpty();
    node.putDurably("key", "under the other");

    node.open(Fixtures.SECRET);
    assertThat(node.value("key")).contains("value");
    node.open(OTHER_SECRET);
    assertThat(node.value("key")).contains("under the other");
  }

  @Test
  void whatCameOfTwoRecordsSurvivesTheCleaningOfBoth() {
    journalHasTwoConcurrentRecords();

    node.open();
    DataRecord joined = recordsOf(node.store).get(APP, "key").orElseThrow();
    assertThat(joined.version().size()).isEqualTo(2);
    node.cleanAll();
    restartAfterPowerFailure();
    assertThat(recordsOf(node.store).get(APP, "key")).contains(joined);
  }

  @Test
  void whatCameOfTwoRecordsIsWrittenWhereTheFirstOpeningFailed() {
    journalHasTwoConcurrentRecords();

    disk.capacity(0);
    assertThat(node.missing().orElseThrow().reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    disk.capacity(1 << 20);
    node.open();
    DataRecord joined = recordsOf(node.store).get(APP, "key").orElseThrow();
    node.cleanAll();

    restartAfterPowerFailure();
    assertThat(recordsOf(node.store).get(APP, "key")).contains(joined);
  }

  @Test
  void recordThatAFailedJournalLacksIsWrittenWhenItsSecretComesBack() {
    node.open();
    DataRecord merged = loseInJournal("key", "from a peer");

    node.open(OTHER_SECRET);
    node.open(Fixtures.SECRET);
    recordsOf(node.store).merge(APP, merged, PEER);
    node.log.awaitDurable();

    restartAfterPowerFailure();
    assertThat(recordsOf(node.store).get(APP, "key")).contains(merged);
  }

  @Test
  void answeredWriteOutlivesTheCleaningAfterAFailedJournalComesBack() {
    node.open();
    node.putDurably("key", "answered");
    DataRecord later = loseInJournal("key", "later");

    node.open(OTHER_SECRET);
    node.open(Fixtures.SECRET);
    assertThat(recordsOf(node.store).get(APP, "key")).contains(later);
    node.cleanAll();

    restartAfterPowerFailure();
    assertThat(recordsOf(node.store).get(APP, "key")).contains(later);
  }

  /** A record of a peer that is in memory, and that the disk failed before it was written. */
  private DataRecord loseInJournal(String key, String value) {
    node.threads.disk.runAll();
    disk.failsAt(1, new Random(1));
    // They don't fit into one segment, so that the second is not even tried.
    node.put("filler", "x".repeat(300));
    recordsOf(node.store).merge(APP, record(key, value + " ".repeat(600), PEER, 50), PEER);
    assertRefusedAs(Kind.UNAVAILABLE, node.log::awaitDurable);
    return recordsOf(node.store).get(APP, key).orElseThrow();
  }

  @Test
  void maintenanceKeepsTheJournalOfFewKeysShort() {
    node.open();
    for (int i = 0; i < 500; i++) {
      node.putDurably("key " + i % 3, "value " + i);
      node.pass(1);
    }
    assertThat(node.status().bytes()).isLessThan(20L * Fixtures.SEGMENT_BYTES);

    node.close();
    restart();
    assertThat(node.value("key 1")).contains("value 499");
    assertThat(node.value("key 2")).contains("value 497");
    assertThat(node.status().tornBytes()).isZero();
  }

  @Test
  void maintenanceLeavesTheJournalOfAFormerSecretAlone() {
    node.open();
    node.putDurably("key", "value");
    node.open(OTHER_SECRET);
    for (int i = 0; i < 200; i++) {
      node.putDurably("busy", "value " + i);
      node.pass(1);
    }
    node.open(Fixtures.SECRET);
    assertThat(node.value("key")).contains("value");
  }

  @Test
  void journalThatIsSetAsideIsNotReadAgainAndStaysOnTheDisk() throws IOException {
    node.open();
    node.putDurably("key", "value");

    node.store.setAside();
    node.store.discard(Fixtures.SECRET.hash());
    node.journal.setAside(Fixtures.SECRET.hash());
    node.open();
    assertThat(node.value("key")).isEmpty();
    node.putDurably("other", "later");
    node.close();

    restart();
    assertThat(node.value("key")).isEmpty();
    assertThat(node.value("other")).contains("later");
    assertThat(disk.segments()).anyMatch(name -> name.startsWith("former-"));

    node.close();
    restoreFormer();
    restart();
    assertThat(node.value("key")).contains("value");
  }

  /** The store is empty already, and the journal is not closed yet. */
  @Test
  void journalThatIsAboutToBeSetAsideIsNotCleaned() throws IOException {
    node.open();
    for (int i = 0; i < 20; i++) {
      node.putDurably("key " + i, "x".repeat(200));
    }

    node.store.setAside();
    node.store.discard(Fixtures.SECRET.hash());
    node.journal.setAside(Fixtures.SECRET.hash());
    node.store.switchTo(Fixtures.SECRET.hash());
    for (int i = 0; i < 20; i++) {
      node.pass(1);
    }
    node.open();
    node.close();

    restoreFormer();
    restart();
    assertThat(recordsOf(node.store).keys(APP)).hasSize(20);
  }

  /** What an operator does who wants what was set aside back. */
  private void restoreFormer() throws IOException {
    List<String> all = disk.segments();
    for (String name : all) {
      if (name.startsWith("journal-")) {
        disk.delete(name);
      }
    }
    for (String name : all) {
      if (name.startsWith("former-")) {
        disk.rename(name, name.substring(name.indexOf("journal-")));
      }
    }
  }

  @Test
  void incarnationIsOnTheDiskBeforeAnythingOfIt() {
    node.open();
    node.putDurably("key", "value");
    restartAfterPowerFailure();

    assertThat(node.keeper.begun).containsExactly("1 whole");
  }

  /** The first start after the damage cuts it, and the power fails at each of its operations. */
  @Test
  void laterStartKnowsOfATailThatWasCutBeforeAPowerFailure() {
    node.open();
    node.putDurably("key", "value");
    String name = disk.segments().get(0);
    disk.flip(name, Fixtures.endOf(disk.content(name)) - 1);
    SimulatedDisk damaged = disk.copy();

    boolean hasOpened = false;
    for (long at = 1; !hasOpened; at++) {
      for (long outcome = 0; outcome < 8; outcome++) {
        disk = damaged.copy();
        born = 2;
        node = newNode();
        disk.powerFailsAt(at);
        hasOpened = opensBeforePowerFails();
        disk.powerFails(new Random(outcome));

        restart();

        assertThat(node.value("key")).isEmpty();
        assertThat(node.keeper.begun).as("at operation %d", at).isSubsetOf("1 cut", "2 whole");
      }
    }
  }

  private boolean opensBeforePowerFails() {
    try {
      return node.missing().isEmpty();
    } catch (SimulatedDisk.PowerFailure e) {
      return false;
    }
  }

  @Test
  void incarnationOutlivesTheCleaningOfWhereItWasWritten() {
    node.open();
    for (int i = 0; i < 200; i++) {
      node.putDurably("busy", "value " + i);
      node.pass(1);
    }
    assertThat(node.status().releasedSegments()).isPositive();
    restartAfterPowerFailure();

    assertThat(node.keeper.begun).containsExactly("1 whole");
    IncarnationMark former = node.formerIncarnation();
    assertThat(former).isEqualTo(new IncarnationMark(1, true, Map.of(PEER, 11L), Fixtures.NOW_MS));
  }

  @Test
  void eachSecretHasAnIncarnationOfItsOwnInItsJournal() {
    node.open();
    node.open(OTHER_SECRET);
    node.open(Fixtures.SECRET);

    assertThat(node.keeper.begun).containsExactly("0 whole", "0 whole", "1 whole");
  }

  @Test
  void incarnationThatIsToldAgainIsTheOneThatCountsAndAFullDiskTakesIt() {
    node.open();
    node.log.awaitDurable();
    disk.capacity(0);
    catchThrowable(
        () -> {
          for (int i = 0; i < 100; i++) {
            node.put("key", "x".repeat(200));
            node.threads.disk.runAll();
          }
        });
    assertThat(node.status().state()).isEqualTo(State.FULL);

    node.log.await(node.log.append(new IncarnationMark(9, false, Map.of(), 5)));
    disk.powerFails(new Random(1));

    node = newNode();
    disk.capacity(1 << 20);
    node.open();
    assertThat(node.formerIncarnation()).isEqualTo(new IncarnationMark(9, false, Map.of(), 5));
  }

  @Test
  void nodeWithoutAJournalWaitsForNothing() {
    DurableLog none = DurableLog.none(node.threads);
    none.append(APP, record("key", "value", PEER, 5));
    none.awaitDurable();
    assertThat(none.durable()).isCompleted();
  }

  private void journalHasTwoConcurrentRecords() {
    Journal journal = Fixtures.open(disk, node.threads.disk, 1);
    journal.append(APP, record("key", "mine", Fixtures.WALLET, 5));
    journal.append(APP, record("key", "theirs", PEER, 7));
    journal.close();
    node.threads.disk.runAll();
  }

  private void restartAfterPowerFailure() {
    disk.powerFails(new Random(1));
    restart();
  }

  private void restart() {
    node = newNode();
    node.open();
  }

  private JournaledNode newNode() {
    return new JournaledNode(disk).startAs(born++);
  }

  private static DataRecord record(String key, String value, Wallet writer, long counter) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    VectorClock version = VectorClock.of(Map.of(writer, counter));
    return new DataRecord(key, bytes, version, Fixtures.NOW_MS + counter, 0);
  }
}
