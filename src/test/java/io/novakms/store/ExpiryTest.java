package io.novakms.store;

import static io.novakms.store.Samples.A;
import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.C;
import static io.novakms.store.Samples.DAY_MS;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.bytes;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.model.KmsException;
import io.novakms.testing.SettableClock;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryTest {
  private final SettableClock time = new SettableClock(NOW);
  private final DataStore store = Samples.soleStore(time);

  @Test
  void expiredValueIsGoneAtOnce() {
    TestStores.put(store, APP, "k", bytes("v"), 1);
    time.advance(1);
    assertThat(recordsOf(store).get(APP, "k")).isPresent();
    assertThat(recordsOf(store).keys(APP)).containsExactly("k");
    time.advance(1);
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(recordsOf(store).keys(APP)).isEmpty();
    assertThat(TestStores.delete(store, APP, "k")).isEmpty();
    assertThat(StoreStats.of(store, APP).keys()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, Long.MAX_VALUE, Long.MAX_VALUE - NOW})
  void valueWithoutEndStays(long ttlMs) {
    TestStores.put(store, APP, "k", bytes("v"), ttlMs);
    time.set(Long.MAX_VALUE);
    assertThat(store.collect()).isZero();
    assertThat(recordsOf(store).get(APP, "k")).isPresent();
  }

  @Test
  void clockThatJumpsAheadForOneTickForgetsNothing() {
    AtomicLong nanos = new AtomicLong();
    DataStore steady =
        new DataStore(
            () -> A,
            Samples.limits(40 + 2 * RecordCost.BASE_BYTES),
            time,
            new SteadyClock(time, nanos::get),
            new SecureRandom(),
            RecordLog.NONE);
    TestStores.put(steady, APP, "short", bytes("v"), DAY_MS);
    TestStores.put(steady, APP, "gone", bytes("v"), 0);
    DataRecord tombstone = TestStores.delete(steady, APP, "gone").orElseThrow();
    time.advance(30 * DAY_MS);
    nanos.addAndGet(15_000_000_000L);

    assertThat(steady.collect()).isZero();
    assertThat(recordsOf(steady).get(APP, "short")).isEmpty();
    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> TestStores.put(steady, APP, "large", new byte[40], 0));

    time.advance(-30 * DAY_MS);
    assertThat(recordsOf(steady).get(APP, "short")).isPresent();
    assertThat(Samples.changes(steady)).extracting(Change::record).contains(tombstone).hasSize(2);
    assertThat(StoreStats.of(steady, APP).keys()).isEqualTo(1);
  }

  @Test
  void collectionForgetsExpiredValuesWhenItWouldForgetTombstones() {
    TestStores.put(store, APP, "k", bytes("v"), 10);
    time.advance(10 + DAY_MS);
    assertThat(store.collect()).isZero();
    assertThat(Samples.changes(store)).hasSize(1);
    time.advance(1);
    assertThat(store.collect()).isEqualTo(1);
    assertThat(Samples.changes(store)).isEmpty();
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void collectionForgetsTombstonesAfterTheirRetention() {
    TestStores.put(store, APP, "k", bytes("v"), 0);
    long deletedAt = TestStores.delete(store, APP, "k").orElseThrow().updatedAtMs();
    time.set(deletedAt + DAY_MS);
    assertThat(store.collect()).isZero();
    time.advance(1);
    assertThat(store.collect()).isEqualTo(1);
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void writeOverAnExpiredValueSucceedsIt() {
    DataRecord expired = TestStores.put(store, APP, "k", bytes("old"), 1);
    time.advance(2);
    DataRecord written = TestStores.put(store, APP, "k", bytes("new"), 0);
    assertThat(Merge.join(expired, written, NOW).outcome())
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    time.advance(2 * DAY_MS);
    assertThat(store.collect()).isZero();
    assertThat(recordsOf(store).get(APP, "k")).contains(written);
  }

  @Test
  void collectionTakesOnlyWhatIsOver() {
    for (int i = 0; i < 5000; i++) {
      TestStores.put(store, APP, "k" + i, bytes("v"), 1 + i);
    }
    time.advance(2500 + DAY_MS);
    assertThat(store.collect()).isEqualTo(2499);
    assertThat(Samples.changes(store)).hasSize(2501);
    assertThat(store.collect()).isZero();
    time.advance(2501);
    assertThat(store.collect()).isEqualTo(2501);
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void newlyArrivedRecordThatIsOverIsNotPassedOn() {
    DataRecord tombstone = DataRecord.tombstone("k", clock(B, 1), NOW - DAY_MS - 1);
    DataRecord value = new DataRecord("l", bytes("v"), clock(B, 1), NOW - DAY_MS - 2, 1);
    assertThat(recordsOf(store).merge(APP, tombstone, B)).isEqualTo(MergeOutcome.INSERTED);
    assertThat(recordsOf(store).merge(APP, value, B)).isEqualTo(MergeOutcome.INSERTED);
    assertThat(Samples.changes(store)).isEmpty();
    assertThat(store.collect()).isEqualTo(2);
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void recordThatIsOverStillReplacesWhatItSucceeds() {
    DataRecord value = new DataRecord("k", bytes("v"), clock(B, 1), NOW - 2 * DAY_MS, 0);
    DataRecord tombstone = DataRecord.tombstone("k", clock(B, 2), NOW - DAY_MS - 1);
    recordsOf(store).merge(APP, value, B);
    assertThat(recordsOf(store).merge(APP, tombstone, C))
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(Samples.changes(store)).containsExactly(new Change(APP, tombstone));
  }

  @Test
  void recordThatReplacedAnotherIsKeptUntilItHasSpread() {
    DataRecord first = new DataRecord("k", bytes("v"), clock(B, 1), NOW - 2 * DAY_MS, 0);
    DataRecord expired = new DataRecord("k", bytes("w"), clock(B, 2), NOW - DAY_MS - 2, 1);
    DataRecord tombstone = DataRecord.tombstone("k", clock(B, 3), NOW - DAY_MS + 2);
    recordsOf(store).merge(APP, first, B);
    recordsOf(store).merge(APP, expired, B);
    assertKeptFor(DAY_MS, expired);

    time.set(NOW + 3);
    recordsOf(store).merge(APP, first, B);
    recordsOf(store).merge(APP, tombstone, B);
    assertKeptFor(DAY_MS, tombstone);
  }

  private void assertKeptFor(long ms, DataRecord record) {
    time.advance(ms - 1);
    assertThat(store.collect()).isZero();
    assertThat(Samples.changes(store)).containsExactly(new Change(APP, record));
    assertThat(StoreStats.of(store, APP).keys()).isZero();
    time.advance(1);
    assertThat(store.collect()).isEqualTo(1);
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void expiredValuesAreCountedAsTheClockHasIt() {
    TestStores.put(store, APP, "a", bytes("v"), 10);
    TestStores.put(store, APP, "b", bytes("v"), 20);
    time.advance(11);
    store.collect();
    assertThat(StoreStats.of(store, APP).keys()).isEqualTo(1);
    time.advance(10);
    assertThat(StoreStats.of(store, APP).keys()).isZero();
    store.collect();
    time.advance(-5);
    assertThat(StoreStats.of(store, APP).keys()).isEqualTo(1);
    TestStores.put(store, APP, "b", bytes("again"), 0);
    assertThat(StoreStats.of(store, APP))
        .isEqualTo(new StoreStats(1, 1, 0, 8 + 2 * RecordCost.BASE_BYTES));
  }

  @Test
  void expiredValueOutlivesAConcurrentWriteThatItHadBeaten() {
    DataStore other = Samples.sole(TestStores.inMemory(B, Samples.ROOMY, time, new SecureRandom()));
    DataRecord earlier = TestStores.put(store, APP, "k", bytes("earlier"), 0);
    time.advance(1);
    DataRecord later = TestStores.put(other, APP, "k", bytes("later"), 1);
    recordsOf(store).merge(APP, later, B);
    time.advance(60_000);
    store.collect();
    other.collect();
    recordsOf(other).merge(APP, earlier, A);
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(recordsOf(other).get(APP, "k")).isEmpty();
    assertThat(Samples.contents(other)).isEqualTo(Samples.contents(store));
  }

  @Test
  void deletionAndExpiredValueStayUntilEveryMemberHasThem() {
    store.feed().acknowledged(ChangeFeed.START);
    TestStores.put(store, APP, "deleted", bytes("v"), 0);
    DataRecord tombstone = TestStores.delete(store, APP, "deleted").orElseThrow();
    DataRecord value = TestStores.put(store, APP, "expired", bytes("v"), 1);
    time.advance(30 * DAY_MS);
    assertThat(store.collect()).isZero();
    assertThat(Samples.changes(store)).extracting(Change::record).contains(tombstone, value);

    store.feed().acknowledged(2);
    assertThat(store.collect()).isEqualTo(1);
    store.feed().acknowledged(3);
    assertThat(store.collect()).isEqualTo(1);
    assertThat(Samples.changes(store)).isEmpty();
  }

  @Test
  void deletionOfAPeerStaysUntilComparisonsShowedThatEveryMemberHasIt() {
    store.feed().compared(ChangeFeed.START);
    recordsOf(store).merge(APP, new DataRecord("k", null, clock(B, NOW), NOW, 0), B);
    time.advance(30 * DAY_MS);
    assertThat(store.collect()).isZero();
    store.feed().compared(1);
    assertThat(store.collect()).isEqualTo(1);
  }

  @Test
  void oldDeletionIsPassedOnOnlyWhileAMemberIsBehind() {
    DataRecord old = new DataRecord("k", null, clock(B, 1), NOW - 2 * DAY_MS, 0);
    store.collect();
    store.collect();
    recordsOf(store).merge(APP, old, B);
    assertThat(Samples.changes(store)).isEmpty();
    store.collect();

    TestStores.put(store, APP, "other", bytes("v"), 0);
    store.feed().acknowledged(ChangeFeed.START);
    store.collect();
    store.collect();
    recordsOf(store).merge(APP, old, B);
    assertThat(Samples.changes(store)).extracting(Change::record).contains(old);
    assertThat(store.collect()).isZero();

    store.feed().acknowledged(Long.MAX_VALUE);
    assertThat(store.collect()).isEqualTo(1);
  }

  @Test
  void deletionThatAllMembersHadIsNotStoredAgainWhileOneIsBehind() {
    DataRecord tombstone = DataRecord.tombstone("k", clock(B, 1), NOW);
    recordsOf(store).merge(APP, tombstone, B);
    time.advance(2 * DAY_MS);
    assertThat(store.collect()).isEqualTo(1);

    store.feed().acknowledged(ChangeFeed.START);
    recordsOf(store).merge(APP, tombstone, B);

    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void oldDeletionIsPassedOnWhileNothingIsKnownOfTheMembers() {
    DataStore fresh = Samples.store(Samples.ROOMY, time);
    fresh.collect();
    fresh.collect();
    DataRecord old = new DataRecord("k", null, clock(B, 1), NOW - 2 * DAY_MS, 0);
    recordsOf(fresh).merge(APP, old, B);
    assertThat(Samples.changes(fresh)).extracting(Change::record).contains(old);
    assertThat(fresh.collect()).isZero();
  }
}
