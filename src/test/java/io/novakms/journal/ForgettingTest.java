package io.novakms.journal;

import static io.novakms.journal.Fixtures.APP;
import static io.novakms.journal.JournaledNode.RETENTION_MS;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.model.AppId;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import io.novakms.store.LedgerKeys;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.testing.LogLines;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A record that a node has forgotten stays forgotten after a restart. */
class ForgettingTest {
  private final JournaledNode node = JournaledNode.small();

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "true, 9", "false, 9"})
  void restoredValueSurvivesARestart(boolean logsForgetting, int nextWallet) {
    node.logsForgetting = logsForgetting;
    node.restart();
    DataRecord saved = node.put("wallet", 0);
    TestStores.delete(node.store, APP, "wallet");
    node.sweepAfter(RETENTION_MS + 2);
    recordsOf(node.store).merge(APP, saved, node.wallet);

    node.wallet = Fixtures.wallet(nextWallet);
    node.restart();

    assertThat(recordsOf(node.store).get(APP, "wallet")).contains(saved);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void agedJournalLoadsWithTheHeapThatWroteIt(boolean logsForgetting, boolean isAlone) {
    node.logsForgetting = logsForgetting;
    node.isAlone = isAlone;
    node.restart();
    DataRecord kept = node.put("kept", 0);
    for (int i = 0; i < 200; i++) {
      node.put("session " + i, 1);
      node.sweepAfter(isAlone ? 10 : RETENTION_MS / 4);
    }

    node.restart();

    assertThat(node.live()).containsExactly(new Change(APP, kept));
    assertThat(node.store.totals().bytes()).isLessThanOrEqualTo(JournaledNode.STORE_BYTES);
    DataRecord large = node.put(AppId.of(8), "another app has its quota", 3_500, 0);
    assertThat(recordsOf(node.store).get(AppId.of(8), large.key())).contains(large);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallerHeapNeverDropsHistoryThatAMemberMayNeed(boolean deletes) {
    node.isAlone = false;
    node.restart();
    for (int i = 0; i < 10; i++) {
      node.put(APP, "key " + i, 8, deletes ? 0 : 1);
      node.clock.advance(10);
      TestStores.delete(node.store, APP, "key " + i);
    }
    node.clock.advance(2 * RETENTION_MS);
    node.heap = new HeapShares(4_000);

    assertThat(node.tryRestart().orElseThrow().detail()).contains("do not fit its heap");
  }

  @Test
  void olderJournalOfAnotherWalletDoesNotBringBackAnOverwrittenValue() {
    node.wallet = Fixtures.wallet(9);
    node.restart();
    node.put("key", 0);
    node.clock.advance(10);
    node.wallet = Fixtures.wallet(8);
    node.restart();
    node.put("key", 1);
    node.clock.advance(10);
    node.put(APP, "needs the room", 3_500, 0);

    node.wallet = Fixtures.wallet(7);
    node.restart();

    assertThat(node.held()).extracting(one -> one.record().key()).containsExactly("needs the room");
  }

  @Test
  void valueInOneJournalDoesNotReplaceItsTombstoneInAnother() {
    append(8, Fixtures.tombstone("key", 2));
    append(9, Fixtures.value("key", 1, "deleted"), Fixtures.tombstone("other", 3));
    node.restart();
    assertThat(node.live()).isEmpty();
  }

  @Test
  void entryThatAnOlderReleaseMovedBehindANewValueForgetsNothing() {
    Journal journal = Fixtures.open(node.disk, Runnable::run, 1);
    journal.append(APP, Fixtures.value("key", 2, "new"));
    journal.forget(new Forgotten(APP, "key", Fixtures.NOW_MS + 1, 0));
    journal.close();
    node.restart();
    assertThat(recordsOf(node.store).get(APP, "key")).isPresent();
  }

  @Test
  void olderReleasesSeeATombstoneOfAnAppThatLosesToEveryRecord() {
    String ledger = LedgerKeys.of(APP, Fixtures.WALLET);
    assertThat(List.of(APP, LedgerKeys.NAMESPACE))
        .extracting(app -> EntryCodec.decode(EntryCodec.encode(new Forgotten(app, ledger, 5, -1))))
        .containsOnly(new Change(APP, DataRecord.tombstone("forgotten", VectorClock.EMPTY, 0)));
  }

  @Test
  void forgottenLedgerStaysForgotten() {
    node.restart();
    DataRecord ledger = Fixtures.tombstone(LedgerKeys.of(APP, Fixtures.WALLET), 1);
    recordsOf(node.store).merge(LedgerKeys.NAMESPACE, ledger, node.wallet);
    node.sweepAfter(RETENTION_MS + 2);
    node.restart();
    assertThat(node.held()).isEmpty();
  }

  @Test
  void fullDiskDoesNotStopForgetting() {
    node.restart();
    node.put("session", 1);
    node.disk.capacity(0);
    node.restart();
    assertThat(node.journal.status().orElseThrow().state()).isEqualTo(JournalStatus.State.FULL);
    node.sweepAfter(RETENTION_MS + 2);
    assertThat(node.held()).isEmpty();
  }

  @Test
  void longSweepDoesNotOverrunTheJournal() {
    node.limits = TestStores.limits(1 << 24, 1 << 24, Duration.ofMillis(RETENTION_MS));
    node.heap = HeapShares.ofThisProcess();
    node.segmentBytes = 128 << 10;
    node.restart();
    for (int i = 0; i < 3_000; i++) {
      node.put(APP, "k" + i, 1, 1);
    }
    node.sweepAfter(RETENTION_MS + 2);
    node.restart();
    assertThat(node.store.totals().records()).isZero();
  }

  @Test
  void expiredValuesInAJournalCauseNoWarningAboutTheQuota() {
    node.logsForgetting = false;
    node.restart();
    for (int i = 0; i < 10; i++) {
      node.put("session " + i, 1);
      node.clock.advance(10);
    }
    try (LogLines log = new LogLines("io.novakms.store")) {
      node.restart();
      node.sweepAfter(0);
      assertThat(log.lines()).isEmpty();
    }
  }

  private void append(int wallet, DataRecord... records) {
    JournalSetup setup = Fixtures.setup(node.disk, Runnable::run, wallet);
    Journal journal = Journal.open(setup, Fixtures.wallet(wallet), Fixtures.SECRET, any -> {});
    List.of(records).forEach(record -> journal.append(APP, record));
    journal.close();
  }
}
