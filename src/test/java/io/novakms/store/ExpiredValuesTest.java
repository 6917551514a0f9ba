package io.novakms.store;

import static io.novakms.store.Samples.A;
import static io.novakms.store.Samples.APP;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.C;
import static io.novakms.store.Samples.DAY_MS;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.bytes;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.Samples.value;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException;
import io.novakms.testing.SettableClock;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class ExpiredValuesTest {
  private static final long MINUTE_MS = 60_000;

  private final SettableClock time = new SettableClock(NOW);
  private final SettableClock steady = new SettableClock(NOW);
  private boolean isDiskFull;
  private final DataStore store =
      new DataStore(
          () -> A,
          Samples.ROOMY,
          time,
          steady,
          new SecureRandom(),
          (app, record) -> {
            if (isDiskFull) {
              throw new KmsException(KmsException.Kind.STORAGE_FULL, "the disk is full");
            }
          });

  @Test
  void writerReplacesAPlainWriteAMinuteAfterItsExpiry() {
    DataRecord value = put(5);
    assertThat(after(MINUTE_MS + 5)).isEqualTo(value);
    assertThat(after(1).isTombstone()).isTrue();
    assertThat(store.stored.deleteAgain(APP, "k", Stamping.ANY)).isEmpty();
  }

  @Test
  void valueThatMayStemFromAClaimStaysForTenMinutes() {
    recordsOf(store).merge(APP, new DataRecord("k", bytes("v"), clock(B, NOW), NOW, 5), B);
    store.feed().exchanged(1);
    assertThat(after(10 * MINUTE_MS + 5).isTombstone()).isFalse();
    assertThat(after(1).isTombstone()).isTrue();
  }

  @Test
  void neitherTheValueNorAnOlderOneReturnsButALaterOneWins() {
    DataRecord value = put(5);
    DataRecord tombstone = after(2 * MINUTE_MS);
    assertThat(Merge.join(value, tombstone, NOW).record()).isEqualTo(tombstone);
    assertThat(recordsOf(store).merge(APP, value, B).isMerged()).isFalse();
    assertThat(recordsOf(store).merge(APP, value("k", "older", clock(B, 1), NOW - 1), B).isMerged())
        .isFalse();
    assertThat(recordsOf(store).merge(APP, value("k", "later", clock(C, 1), NOW + 1), C).isMerged())
        .isTrue();
  }

  @Test
  void writeOfTheSameMillisecondAtAMemberThatWasCutOffSurvives() {
    TestStores.put(store, APP, "k", bytes("v"), 5);
    store.feed().acknowledged(1);
    store.feed().compared(1);
    after(60 * MINUTE_MS);
    recordsOf(store).merge(APP, value("k", "w", clock(B, NOW), NOW), B);
    assertThat(recordsOf(store).get(APP, "k")).isPresent();
  }

  @Test
  void clockThatJumpsAheadReplacesNothing() {
    DataRecord value = put(MINUTE_MS);
    time.advance(60 * MINUTE_MS);
    assertThat(after(1)).isEqualTo(value);
    time.set(NOW);
    assertThat(store.stored.storage(APP).liveBytes()).isEqualTo(value.chargedBytes());
  }

  @Test
  void valueWhoseTombstoneWouldBePastItsRetentionStaysAndDelaysNoOther() {
    DataRecord value = put(DAY_MS);
    after(DAY_MS);
    TestStores.put(store, APP, "short", bytes("v"), 5);
    store.feed().exchanged(2);
    assertThat(after(11 * MINUTE_MS)).isEqualTo(value);
    assertThat(store.totals().tombstones()).isEqualTo(1);
  }

  @Test
  void fullDiskOnlyDelaysTheReplacement() {
    DataRecord value = put(5);
    isDiskFull = true;
    assertThat(after(2 * MINUTE_MS)).isEqualTo(value);
    isDiskFull = false;
    assertThat(after(1).isTombstone()).isTrue();
  }

  private DataRecord put(long ttlMs) {
    DataRecord value = TestStores.put(store, APP, "k", bytes("v"), ttlMs);
    store.feed().exchanged(store.feed().head());
    return value;
  }

  private DataRecord after(long ms) {
    time.advance(ms);
    steady.advance(ms);
    store.collect();
    return store.stored.record(APP, "k").orElseThrow();
  }
}
