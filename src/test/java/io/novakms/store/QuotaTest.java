package io.novakms.store;

import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.Samples.value;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.testing.LogLines;
import io.novakms.testing.SettableClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaTest {
  private static final int BASE = RecordCost.BASE_BYTES;

  /** Of one record and 100 bytes of key and value. */
  private static final long MAX = 100 + BASE;

  private final SettableClock time = new SettableClock(NOW);
  private final DataStore two = Samples.store(Samples.limits(MAX + BASE), time);
  private final DataStore store = Samples.store(Samples.limits(MAX), time);

  @ParameterizedTest
  @CsvSource({"key, 97", "é✓, 95"})
  void lastByteMayBeUsedWithTheKeyCountedInUtf8AndOneMoreIsRefused(String key, int room) {
    assertFull(() -> TestStores.put(store, APP, key, new byte[room + 1], 0));
    assertThat(StoreStats.of(store)).isEqualTo(StoreStats.EMPTY);

    TestStores.put(store, APP, key, new byte[room], 0);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(MAX);
  }

  @Test
  void refusedWriteChangesNothing() {
    DataRecord kept = TestStores.put(store, APP, "key", new byte[50], 0);
    long head = store.feed().head();
    assertFull(() -> TestStores.put(store, APP, "key", new byte[98], 0));
    assertFull(() -> TestStores.put(store, APP, "new", new byte[0], 0));
    assertThat(recordsOf(store).get(APP, "key")).contains(kept);
    assertThat(recordsOf(store).keys(APP)).containsExactly("key");
    assertThat(store.feed().head()).isEqualTo(head);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(53 + BASE);
  }

  @Test
  void nothingIsEvicted() {
    TestStores.put(two, APP, "a", new byte[49], 0);
    TestStores.put(two, APP, "b", new byte[49], 0);
    assertFull(() -> TestStores.put(two, APP, "c", new byte[0], 0));
    assertThat(recordsOf(two).keys(APP)).containsExactly("a", "b");
  }

  @Test
  void replacedValueMakesRoomForTheNewOne() {
    TestStores.put(store, APP, "key", new byte[97], 0);
    TestStores.put(store, APP, "key", new byte[97], 0);
    TestStores.put(store, APP, "key", new byte[1], 0);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(4 + BASE);
  }

  @Test
  void deletionIsAcceptedWhereFullAndMakesRoom() {
    TestStores.put(two, APP, "key", new byte[97 + BASE], 0);
    TestStores.delete(two, APP, "key");
    assertThat(StoreStats.of(two, APP).bytes()).isEqualTo(3 + BASE);
    TestStores.put(two, APP, "new", new byte[94], 0);
    assertThat(StoreStats.of(two, APP).bytes()).isEqualTo(MAX + BASE);
  }

  @Test
  void usualQuotaHoldsNoMoreTombstonesThanItsMemoryDoes() {
    long quota = 10_485_760;
    DataStore usual = Samples.store(Samples.limits(quota), time);
    int deleted = 0;
    boolean full = false;
    while (!full) {
      String key = Integer.toString(deleted, Character.MAX_RADIX);
      try {
        TestStores.put(usual, APP, key, new byte[0], 0);
        TestStores.delete(usual, APP, key);
        deleted++;
      } catch (KmsException e) {
        full = true;
      }
    }
    assertThat(deleted).isLessThan((int) (quota / BASE));
    assertThat(StoreStats.of(usual, APP).tombstones()).isEqualTo(deleted);
  }

  @Test
  void keyWithWideCharactersCountsTwoBytesForEach() {
    assertThat(KeyText.memoryBytes("abc")).isEqualTo(3);
    assertThat(KeyText.memoryBytes("abé")).isEqualTo(4);
    assertThat(KeyText.memoryBytes("ab\u0101d")).isEqualTo(8);
    assertThat(KeyText.memoryBytes("✓✓")).isEqualTo(6);
  }

  @Test
  void clockThatNamesManyNodesCounts() {
    recordsOf(store)
        .merge(APP, value("k", "v", Samples.clockOf(VectorClock.MAX_ENTRIES, i -> NOW), NOW), B);
    int beyond = VectorClock.MAX_ENTRIES - RecordCost.FREE_NODES;
    assertThat(StoreStats.of(store, APP).bytes())
        .isEqualTo(2 + BASE + beyond * RecordCost.NODE_BYTES);
  }

  @Test
  void mergedRecordIsAcceptedWhereFull() {
    TestStores.put(store, APP, "key", new byte[97], 0);
    assertThat(recordsOf(store).merge(APP, value("more", "v", clock(B, 1), NOW), B))
        .isEqualTo(MergeOutcome.INSERTED);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(MAX + 5 + BASE);
  }

  @Test
  void writeThatAddsNothingIsAcceptedAboveTheQuota() {
    recordsOf(store).merge(APP, value("key", "v".repeat(500), clock(B, 1), NOW), B);
    assertFull(() -> TestStores.put(store, APP, "key", new byte[501], 0));
    TestStores.put(store, APP, "key", new byte[500], 0);
    TestStores.put(store, APP, "key", new byte[50], 0);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(53 + BASE);
    assertFull(() -> TestStores.put(store, APP, "key", new byte[98], 0));
  }

  /** The first release counted keys and values alone, so ten of these were a tenth of a quota. */
  @Test
  void valuesOfAFormerReleaseAreReplacedAboveTheQuota() {
    try (LogLines log = new LogLines("io.novakms.store")) {
      for (int i = 0; i < 10; i++) {
        recordsOf(store).merge(APP, value("key-" + i, "9", clock(B, 1), NOW), B);
      }
      store.collect();
      store.collect();
      assertThat(log.lines())
          .singleElement(STRING)
          .contains("app " + APP + " exceeds MAX_APP_STORAGE_BYTES, 400,");
    }

    TestStores.put(store, APP, "key-0", new byte[2], 0);
    TestStores.put(store, APP, "key-0", new byte[200], 0);
    assertFull(() -> TestStores.put(store, APP, "key-1", new byte[400], 0));
    assertFull(() -> TestStores.put(store, APP, "key-1", new byte[250], 0));
    assertFull(() -> TestStores.put(store, APP, "new", new byte[1], 0));
  }

  @Test
  void appsHaveTheirOwnQuotas() {
    TestStores.put(store, APP, "key", new byte[97], 0);
    TestStores.put(store, AppId.of(8), "key", new byte[97], 0);
    assertThat(StoreStats.of(store).bytes()).isEqualTo(2 * MAX);
  }

  @Test
  void expiredValuesMakeRoomOnceEveryMemberHasThemAndNoneCompares() {
    TestStores.put(two, APP, "a", new byte[49], 10);
    TestStores.put(two, APP, "b", new byte[48], 20);
    two.feed().acknowledged(1);
    assertFull(() -> TestStores.put(two, APP, "c", new byte[20], 0));
    time.advance(11);
    assertFull(() -> TestStores.put(two, APP, "c", new byte[20], 0));
    two.feed().compared(Long.MAX_VALUE);
    TestStores.put(two, APP, "c", new byte[20], 0);
    assertThat(recordsOf(two).keys(APP)).containsExactly("b", "c");
    assertThat(StoreStats.of(two, APP).bytes()).isEqualTo(49 + 21 + 2 * BASE);
  }

  @Test
  void expiredValueThatAMemberMayLackStays() {
    two.feed().compared(Long.MAX_VALUE);
    DataRecord expired = TestStores.put(two, APP, "a", new byte[49], 10);
    TestStores.put(two, APP, "b", new byte[48], 0);
    time.advance(2 * Samples.DAY_MS);
    assertFull(() -> TestStores.put(two, APP, "c", new byte[20], 0));
    assertThat(Samples.contents(two)).containsValue(expired);
    two.feed().acknowledged(1);
    TestStores.put(two, APP, "c", new byte[20], 0);
    assertThat(recordsOf(two).keys(APP)).containsExactly("b", "c");
  }

  @Test
  void expiredValueMakesRoomForItsOwnSuccessor() {
    DataRecord expired = TestStores.put(store, APP, "a", new byte[10], 10);
    time.advance(11);
    assertFull(() -> TestStores.put(store, APP, "a", new byte[100], 0));
    DataRecord written = TestStores.put(store, APP, "a", new byte[99], 0);
    assertThat(StoreStats.of(store, APP).bytes()).isEqualTo(MAX);
    assertThat(Merge.join(expired, written, NOW).record()).isEqualTo(written);
  }

  private static void assertFull(Runnable write) {
    assertRefusedAs(Kind.STORAGE_FULL, write::run);
  }
}
