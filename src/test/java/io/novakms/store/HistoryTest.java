package io.novakms.store;

import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.DAY_MS;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import io.novakms.testing.SettableClock;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An app's quota counts its live values, and its history is bounded separately. */
class HistoryTest {
  private static final AppId OTHER = AppId.of(8);
  private static final int KEY_BYTES = 45;
  private static final int TOMBSTONE = RecordCost.BASE_BYTES + KEY_BYTES;
  private static final long QUOTA = 10 * TOMBSTONE;

  private final SettableClock time = new SettableClock(NOW);
  private DataStore store = store(QUOTA, 2 * QUOTA, 9 * QUOTA);
  private int keys;

  /** The limits are the defaults for a heap of 384 MiB, the smallest that the manual uses. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneSessionASecondIsNeverRefused(boolean deletes) {
    store = store(10 << 20, 144 << 20, 36 << 20);
    long afterOneDay = 0;
    for (int second = 0; second < 120_000; second++) {
      TestStores.put(store, APP, key(second), new byte[1052], deletes ? 0 : 1_000_000);
      if (deletes) {
        TestStores.delete(store, APP, key(second - 1000));
      }
      time.advance(1000);
      if (second % 60 == 59) {
        sweep();
      }
      if (second == 89_999) {
        afterOneDay = storage().historyBytes();
      }
    }
    assertThat(storage().values()).isEqualTo(1000);
    assertThat(storage().historyBytes()).isEqualTo(afterOneDay);
  }

  @Test
  void appWithTooMuchHistoryIsToldTheCauseAndRecovers() {
    assertThatThrownBy(() -> churn(APP, 1000))
        .hasMessageContainingAll("history of this app", "KMS_MAX_HISTORY_BYTES");
    assertThat(storage()).isEqualTo(new AppStorage(APP, 0, 0, 7 * QUOTA, 7 * QUOTA));

    time.advance(DAY_MS + 2);
    sweep();
    assertThat(store.totals().historyBytes()).isZero();
    churn(APP, 70);
  }

  @Test
  void floodOfHistoryLeavesAnotherAppItsQuotaAndRoomForHistory() {
    assertThatThrownBy(() -> churn(APP, 1000)).isInstanceOf(StoreFullException.class);

    churn(OTHER, 20);
    fill(OTHER, 10);

    assertThat(store.stored.storage(OTHER).liveBytes()).isEqualTo(QUOTA);
  }

  @Test
  void memoryForHistoryHoldsNoLiveValues() {
    churn(APP, 30);
    fill(APP, 10);
    assertThatThrownBy(() -> TestStores.put(store, APP, key(0), new byte[0], 0))
        .hasMessageContaining("storage of this app is full");
  }

  @Test
  void longClocksCountAsHistory() {
    for (int i = 0; i < 10; i++) {
      recordsOf(store)
          .merge(
              APP,
              Samples.value(key(i), "", Samples.clockOf(8, node -> node == 1 ? 0 : NOW), NOW),
              B);
    }
    fill(APP, 10);
    assertThat(storage().liveBytes()).isEqualTo(QUOTA);
    assertThat(storage().historyBytes()).isEqualTo(10 * 5 * RecordCost.NODE_BYTES);
  }

  @Test
  void replayOfForgottenDeletionsNeitherRenewsThemNorTakesRoom() {
    long then = NOW - 2 * DAY_MS;
    store.stored.replay(APP, Samples.value("k", "v", clock(B, 1), then));
    store.stored.replay(APP, DataRecord.tombstone("k", clock(B, 2), then + 1));
    assertThat(storage().bytes()).isZero();
    assertThat(store.collect()).isZero();
    fill(APP, 10);
    fill(OTHER, 10);
    sweep();
    assertThat(store.totals().bytes()).isEqualTo(2 * QUOTA);
  }

  @Test
  void pendingWritesCountAgainstTheQuota() {
    assertThat(store.stored.requireRoom(APP, key(0), new byte[0], 0, QUOTA - TOMBSTONE))
        .isEqualTo(TOMBSTONE);
    assertThatThrownBy(
            () -> store.stored.requireRoom(APP, key(0), new byte[1], 0, QUOTA - TOMBSTONE))
        .isInstanceOf(StoreFullException.class);
    fill(APP, 10);
  }

  @Test
  void historyThatWasSetAsideReturnsWithItsSecret() {
    store.switchTo(Samples.hash(1));
    churn(APP, 30);
    store.switchTo(Samples.hash(2));
    assertThat(store.totals().historyBytes()).isZero();
    store.switchTo(Samples.hash(1));
    assertThat(store.totals().historyBytes()).isEqualTo(2 * QUOTA);
    fill(OTHER, 10);
  }

  @Test
  void changedQuotaMovesHistoryBetweenThePartsAndDeletesNothing() {
    fill(APP, 4);
    churn(APP, 6);

    store.setQuotas(QUOTA / 5, Map.of());
    sweep();
    assertThat(storage().values()).isEqualTo(4);
    assertThat(store.totals().historyBytes()).isEqualTo(6 * TOMBSTONE);
    assertThatThrownBy(() -> fill(APP, 1)).hasMessageContaining("storage of this app is full");
    TestStores.put(store, APP, key(0), new byte[0], 0);
    TestStores.delete(store, APP, key(1));

    store.setQuotas(QUOTA / 5, Map.of(APP, 2 * QUOTA));
    fill(APP, 10);
    assertThat(store.totals().historyBytes()).isZero();
  }

  private DataStore store(long quota, long all, long history) {
    return Samples.store(
        new StoreLimits(quota, all, history, 0, Duration.ofDays(1), Map.of()), time);
  }

  private void sweep() {
    store.feed().acknowledged(store.feed().head());
    store.feed().compared(store.feed().head());
    store.feed().exchanged(store.feed().head());
    store.collect();
  }

  private void churn(AppId app, int sessions) {
    for (int i = 0; i < sessions; i++) {
      fill(app, 1);
      TestStores.delete(store, app, key(keys - 1));
    }
  }

  private void fill(AppId app, int values) {
    IntStream.range(0, values)
        .forEach(i -> TestStores.put(store, app, key(keys++), new byte[0], 0));
  }

  private AppStorage storage() {
    return store.stored.storage(APP);
  }

  private static String key(int number) {
    String digits = Integer.toString(number);
    return "s".repeat(KEY_BYTES - digits.length()) + digits;
  }
}
