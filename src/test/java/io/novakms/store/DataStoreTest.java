package io.novakms.store;

import static io.novakms.store.Samples.A;
import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.C;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.bytes;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.Samples.value;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.testing.SettableClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataStoreTest {
  private final SettableClock time = new SettableClock(NOW);
  private final DataStore store = Samples.soleStore(time);

  @Test
  void writtenValueIsRead() {
    DataRecord written = TestStores.put(store, APP, "k", bytes("v"), 5000);
    assertThat(recordsOf(store).get(APP, "k")).contains(written);
    assertThat(written.key()).isEqualTo("k");
    assertThat(written.ciphertext()).isEqualTo(bytes("v"));
    assertThat(written.updatedAtMs()).isEqualTo(NOW);
    assertThat(written.ttlMs()).isEqualTo(5000);
    assertThat(written.version().size()).isEqualTo(1);
    assertThat(written.version().counter(A)).isPositive();
  }

  @Test
  void emptyValueIsAValue() {
    TestStores.put(store, APP, "k", new byte[0], 0);
    assertThat(recordsOf(store).get(APP, "k").orElseThrow().ciphertext()).isEmpty();
    assertThat(recordsOf(store).keys(APP)).containsExactly("k");
  }

  @Test
  void absentIsEmpty() {
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(TestStores.delete(store, APP, "k")).isEmpty();
    assertThat(recordsOf(store).keys(APP)).isEmpty();
    TestStores.put(store, APP, "other", bytes("v"), 0);
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(TestStores.delete(store, APP, "k")).isEmpty();
    assertThat(Samples.changes(store)).hasSize(1);
  }

  @Test
  void eachWriteSucceedsTheLast() {
    DataRecord first = TestStores.put(store, APP, "k", bytes("1"), 0);
    DataRecord second = TestStores.put(store, APP, "k", bytes("2"), 0);
    DataRecord third = TestStores.delete(store, APP, "k").orElseThrow();
    assertThat(Merge.join(first, second, NOW).outcome())
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    assertThat(Merge.join(second, third, NOW).outcome())
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    assertThat(second.updatedAtMs()).isEqualTo(NOW + 1);
    assertThat(third.updatedAtMs()).isEqualTo(NOW + 2);
  }

  @Test
  void writeIsStampedLaterThanWhatItReplacesWhereTheClockStepsBack() {
    TestStores.put(store, APP, "k", bytes("1"), 0);
    time.set(NOW - 100_000);
    assertThat(TestStores.put(store, APP, "k", bytes("2"), 0).updatedAtMs()).isEqualTo(NOW + 1);
    time.set(NOW + 100_000);
    assertThat(TestStores.put(store, APP, "k", bytes("3"), 0).updatedAtMs())
        .isEqualTo(NOW + 100_000);
  }

  @Test
  void writeSucceedsWhatAPeerSent() {
    DataRecord sent = value("k", "theirs", clock(B, 9), NOW + 20_000);
    recordsOf(store).merge(APP, sent, B);
    DataRecord written = TestStores.put(store, APP, "k", bytes("mine"), 0);
    assertThat(Merge.join(sent, written, NOW).outcome())
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    assertThat(written.updatedAtMs()).isEqualTo(NOW + 20_001);
  }

  @Test
  void writeWinsAtTheEndOfWhatCanBeCounted() {
    DataRecord last = value("k", "zz", clock(A, Long.MAX_VALUE), NOW);
    recordsOf(store).merge(APP, last, B);
    DataRecord written = TestStores.put(store, APP, "k", bytes("aa"), 0);
    assertThat(Merge.join(last, written, NOW).record()).isEqualTo(written);
  }

  @Test
  void deletedValueIsGone() {
    TestStores.put(store, APP, "k", bytes("v"), 0);
    assertThat(TestStores.delete(store, APP, "k").orElseThrow().isTombstone()).isTrue();
    assertThat(recordsOf(store).get(APP, "k")).isEmpty();
    assertThat(recordsOf(store).keys(APP)).isEmpty();
    assertThat(TestStores.delete(store, APP, "k")).isEmpty();
    TestStores.put(store, APP, "k", bytes("again"), 0);
    assertThat(recordsOf(store).get(APP, "k").orElseThrow().ciphertext()).isEqualTo(bytes("again"));
  }

  @Test
  void appsDoNotSeeEachOther() {
    AppId other = AppId.of(8);
    TestStores.put(store, APP, "k", bytes("v"), 0);
    assertThat(recordsOf(store).get(other, "k")).isEmpty();
    assertThat(recordsOf(store).keys(other)).isEmpty();
    assertThat(TestStores.delete(store, other, "k")).isEmpty();
    TestStores.put(store, other, "k", bytes("w"), 0);
    TestStores.delete(store, other, "k");
    assertThat(recordsOf(store).get(APP, "k").orElseThrow().ciphertext()).isEqualTo(bytes("v"));
  }

  @Test
  void clusterItselfHasNoStorage() {
    assertRefusedAs(
        Kind.BAD_REQUEST, () -> TestStores.put(store, AppId.CLUSTER, "k", bytes("v"), 0));
    assertRefusedAs(
        Kind.BAD_REQUEST,
        () -> recordsOf(store).merge(AppId.CLUSTER, value("k", "v", clock(B, 1), NOW), B));
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "half \ud83d"})
  void badKeyIsRefused(String key) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> TestStores.put(store, APP, key, bytes("v"), 0));
    assertRefusedAs(Kind.BAD_REQUEST, () -> TestStores.put(store, APP, null, bytes("v"), 0));
    assertThat(recordsOf(store).get(APP, key)).isEmpty();
    assertThat(TestStores.delete(store, APP, key)).isEmpty();
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void longestKeyIsStoredAndALongerOneRefused() {
    String longest = "é".repeat(DataRecord.MAX_KEY_BYTES / 2);
    TestStores.put(store, APP, longest, bytes("v"), 0);
    assertThat(recordsOf(store).keys(APP)).containsExactly(longest);
    assertRefusedAs(
        Kind.BAD_REQUEST, () -> TestStores.put(store, APP, longest + "k", bytes("v"), 0));
  }

  @Test
  void negativeValidityIsRefused() {
    assertRefusedAs(Kind.BAD_REQUEST, () -> TestStores.put(store, APP, "k", bytes("v"), -1));
  }

  @Test
  void keysComeSortedHoweverManyAndHoweverWritten() {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      expected.add(String.format("key/%05d %%✓", i));
    }
    List<String> shuffled = new ArrayList<>(expected);
    Collections.shuffle(shuffled, new Random(1));
    shuffled.forEach(key -> TestStores.put(store, APP, key, bytes(key), 0));
    assertThat(recordsOf(store).keys(APP)).isEqualTo(expected);
    shuffled.forEach(key -> TestStores.put(store, APP, key, bytes("again"), 0));
    assertThat(recordsOf(store).keys(APP)).isEqualTo(expected);
  }

  @Test
  void statsCountWhatIsThere() {
    TestStores.put(store, APP, "key-1", bytes("value"), 0);
    TestStores.put(store, APP, "key-2", bytes("value"), 1000);
    TestStores.put(store, AppId.of(8), "é", bytes("v"), 0);
    TestStores.delete(store, AppId.of(8), "é");
    assertThat(StoreStats.of(store))
        .isEqualTo(new StoreStats(2, 2, 1, 22 + 3 * RecordCost.BASE_BYTES));
    assertThat(store.totals().namespaces()).isEqualTo(2);
    assertThat(StoreStats.of(store, APP))
        .isEqualTo(new StoreStats(1, 2, 0, 20 + 2 * RecordCost.BASE_BYTES));
    time.advance(1001);
    assertThat(StoreStats.of(store, APP))
        .isEqualTo(new StoreStats(1, 1, 0, 20 + 2 * RecordCost.BASE_BYTES));
    time.advance(Samples.DAY_MS);
    store.collect();
    assertThat(StoreStats.of(store)).isEqualTo(new StoreStats(1, 1, 0, 10 + RecordCost.BASE_BYTES));
    assertThat(store.totals().namespaces()).isEqualTo(1);
    assertThat(StoreStats.of(store, AppId.of(9))).isEqualTo(StoreStats.EMPTY);
  }

  @Test
  void expiredValueIsInNoTotalFromTheNextCollectionOnWhateverBecomesOfIt() {
    for (String key : List.of("stays", "written", "deleted", "forgotten")) {
      TestStores.put(store, APP, key, bytes("value"), key.equals("stays") ? 0 : 1000);
    }
    assertThat(store.totals().values()).isEqualTo(4);
    time.advance(1001);
    store.collect();
    assertThat(store.totals().values()).isEqualTo(1);
    store.collect();
    assertThat(store.totals().values()).isEqualTo(1);

    TestStores.put(store, APP, "written", bytes("again"), 0);
    assertThat(store.totals().values()).isEqualTo(2);
    TestStores.put(store, APP, "deleted", bytes("again"), 0);
    TestStores.delete(store, APP, "deleted");
    assertThat(store.totals().values()).isEqualTo(2);
    time.advance(Samples.DAY_MS + 1);
    store.collect();
    assertThat(store.totals().values()).isEqualTo(2);
    assertThat(StoreStats.of(store).keys()).isEqualTo(2);
  }

  @Test
  void clocksThatDifferWhereTheContentIsEqualAreJoinedAndAreNoChange() {
    recordsOf(store).merge(APP, value("k", "v", clock(B, 1), NOW), B);
    recordsOf(store).merge(APP, value("other", "v", clock(B, 1), NOW), B);
    long head = store.feed().head();

    assertThat(recordsOf(store).merge(APP, value("k", "v", clock(C, 5), NOW), C))
        .isEqualTo(MergeOutcome.IGNORED_CONCURRENT_TIE_BREAK);
    assertThat(recordsOf(store).merge(APP, value("k", "v", clock(B, 2, C, 5), NOW), C))
        .isEqualTo(MergeOutcome.REPLACED_BY_VERSION);
    assertThat(recordsOf(store).get(APP, "k").orElseThrow().version()).isEqualTo(clock(B, 2, C, 5));
    assertThat(store.feed().head()).isEqualTo(head);
    assertThat(Samples.contents(store).get(APP + "/k").version()).isEqualTo(clock(B, 2, C, 5));
    assertThat(StoreStats.of(store).keys()).isEqualTo(2);
    assertThat(store.totals().values()).isEqualTo(2);
  }

  @Test
  void keyThatAnotherForgotAndWroteAnewIsTaken() {
    recordsOf(store).merge(APP, value("k", "old", clock(B, 5), NOW - 10), B);
    recordsOf(store).merge(APP, DataRecord.tombstone("k", clock(B, 6), NOW - 5), B);

    assertThat(recordsOf(store).merge(APP, value("k", "new", clock(B, 1), NOW), B))
        .isEqualTo(MergeOutcome.REPLACED_BY_CONCURRENT_LWW);
    assertThat(recordsOf(store).get(APP, "k").orElseThrow().version()).isEqualTo(clock(B, 6));
  }

  @Test
  void expiredKeyThatAnotherForgotAndWroteAnewIsTaken() {
    recordsOf(store).merge(APP, new DataRecord("k", bytes("old"), clock(B, 5), NOW - 10, 5), B);

    assertThat(recordsOf(store).merge(APP, value("k", "new", clock(B, 1), NOW), B))
        .isEqualTo(MergeOutcome.REPLACED_BY_CONCURRENT_LWW);
  }

  @Test
  void localCounterIsTheTimeOrOneMoreThanBefore() {
    recordsOf(store).merge(APP, value("k", "v", clock(B, 1), NOW + 1000), B);
    DataRecord written = TestStores.put(store, APP, "k", bytes("w"), 0);

    assertThat(written.updatedAtMs()).isEqualTo(NOW + 1001);
    assertThat(written.version()).isEqualTo(clock(A, NOW, B, 1));
    assertThat(TestStores.put(store, APP, "k", bytes("x"), 0).version().counter(A))
        .isEqualTo(NOW + 1);
  }

  @Test
  void emptyAndLongKeysOfOthersAreKept() {
    String longest = "k".repeat(100_000);
    recordsOf(store).merge(APP, value("", "1", clock(B, 1), NOW), B);
    recordsOf(store).merge(APP, DataRecord.tombstone("", clock(B, 2), NOW + 1), B);
    recordsOf(store).merge(APP, value(longest, "2", clock(B, 1), NOW), B);

    assertThat(recordsOf(store).get(APP, "")).isEmpty();
    assertThat(recordsOf(store).get(APP, longest)).isPresent();
    assertThat(Samples.contents(store)).hasSize(2);
    assertThat(StoreStats.of(store).tombstones()).isEqualTo(1);
  }

  @Test
  void mergedRecordSharesMemoryWithThoseBefore() {
    recordsOf(store).merge(APP, value("key", "1", clock(B, 1), NOW), B);
    DataRecord first = recordsOf(store).get(APP, "key").orElseThrow();
    recordsOf(store).merge(APP, value(new String("key"), "2", clock(Samples.wallet(2), 2), NOW), B);
    DataRecord second = recordsOf(store).get(APP, "key").orElseThrow();
    assertThat(second.key()).isSameAs(first.key());
    assertThat(second.version().nodes()).isSameAs(first.version().nodes());
  }
}
