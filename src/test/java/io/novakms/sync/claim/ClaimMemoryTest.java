package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClaimMemoryTest {
  private static final RecordKey KEY = new RecordKey(AppId.of(2), "key");
  private static final Duration STALE = Duration.ofSeconds(5);

  private final ManualTime time = new ManualTime();
  private final ClaimMemory memory = new ClaimMemory(time, TestClaims.withoutJournal());

  @Test
  void promisesOnlyWhatIsLater() {
    assertThat(promise(KEY, 5, 1)).isEqualTo(Verdict.DONE);
    assertThat(promise(KEY, 5, 2)).isEqualTo(Verdict.LATER);
    assertThat(promise(KEY, 4, 3)).isEqualTo(Verdict.LATER);
    assertThat(promise(KEY, 5, 1)).isEqualTo(Verdict.DONE);
    assertThat(promise(KEY, 6, 4)).isEqualTo(Verdict.DONE);
  }

  @Test
  void acceptsOnlyUnderItsLatestPromise() {
    promise(KEY, 5, 1);
    promise(KEY, 6, 2);

    assertThat(memory.accept(KEY, proposal(5, 1))).isEqualTo(Verdict.LATER);
    assertThat(memory.accept(KEY, proposal(6, 2))).isEqualTo(Verdict.DONE);
    assertThat(memory.of(KEY).accepted().ballot()).isEqualTo(new Ballot(6, 2));
  }

  @Test
  void promiseThatWasTakenOverBindsAndLetsNothingBeAccepted() {
    memory.merge(KEY, 7, Proposal.NONE);

    assertThat(promise(KEY, 7, 9)).isEqualTo(Verdict.LATER);
    assertThat(memory.accept(KEY, proposal(7, 9))).isEqualTo(Verdict.LATER);
    assertThat(promise(KEY, 8, 1)).isEqualTo(Verdict.DONE);
  }

  @Test
  void proposalStaysUntilTheStoreHasItAndNobodyAsksAnyMore() {
    promise(KEY, 5, 1);
    memory.accept(KEY, proposal(5, 1));
    time.advance(RecentWrites.KEPT.plusSeconds(1));

    assertThat(memory.sweep(recordKey -> Optional.empty(), STALE.toNanos())).containsExactly(KEY);
    assertThat(memory.keys()).isOne();
    assertThat(memory.sweep(recordKey -> Optional.of(record(5)), STALE.toNanos())).isEmpty();
    assertThat(memory.keys()).isZero();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void clearedMemoryHoldsNoPromise() {
    promise(KEY, 5, 1);

    memory.clear();

    assertThat(memory.bytes()).isZero();
    assertThat(promise(KEY, 4, 1)).isEqualTo(Verdict.DONE);
  }

  @Test
  void nothingIsForgottenEarly() {
    promise(KEY, 5, 1);
    time.advance(RecentWrites.KEPT.minusSeconds(1));
    memory.sweep(recordKey -> Optional.empty(), STALE.toNanos());

    assertThat(promise(KEY, 4, 1)).isEqualTo(Verdict.LATER);
  }

  @Test
  void appThatClaimsWithoutEndLeavesRoomForAllOthers() {
    AppId flood = AppId.of(3);
    int taken = 0;
    while (promise(new RecordKey(flood, "key-" + taken), 5, 1) == Verdict.DONE) {
      taken++;
    }

    assertThat(taken).isEqualTo(ClaimMemory.MOST_KEYS / 2);
    for (int app = 4; app < 40; app++) {
      for (int key = 0; key < 100; key++) {
        assertThat(promise(new RecordKey(AppId.of(app), "key-" + key), 5, 1))
            .isEqualTo(Verdict.DONE);
      }
    }
    // What it has goes on to work.
    assertThat(promise(new RecordKey(flood, "key-0"), 6, 1)).isEqualTo(Verdict.DONE);
  }

  @Test
  void largeProposalsTakeNoMoreThanHalfOfTheBytes() {
    byte[] value = new byte[1 << 20];
    Verdict last = Verdict.DONE;
    for (int i = 0; last == Verdict.DONE; i++) {
      RecordKey recordKey = new RecordKey(AppId.of(3), "key-" + i);
      DataRecord record = new DataRecord(recordKey.key(), value, VectorClock.EMPTY, 5, 0);
      last = promise(recordKey, 5, 1);
      if (last == Verdict.DONE) {
        last =
            memory.accept(
                recordKey, new Proposal(new Ballot(5, 1), Optional.of(record), RecentWrites.NONE));
      }
    }

    assertThat(last).isEqualTo(Verdict.FULL);
    assertThat(memory.bytes()).isBetween(ClaimMemory.MOST_BYTES / 4, ClaimMemory.MOST_BYTES / 2);
  }

  @Test
  void pagesHaveAllInTheirOrder() {
    for (String key : List.of("c", "a", "b")) {
      promise(new RecordKey(AppId.of(2), key), 5, 1);
    }

    List<RecordKey> first =
        memory.after(Optional.empty(), 2).stream().map(e -> e.getKey()).toList();
    assertThat(first).extracting(RecordKey::key).containsExactly("a", "b");
    assertThat(memory.after(Optional.of(first.get(1)), 2))
        .extracting(entry -> entry.getKey().key())
        .containsExactly("c");
  }

  @Test
  void appBeyondItsShareCanStillUseItsKeysAndItsLedgers() {
    List<RecordKey> keys = exceedShare();

    assertThat(promise(ClaimCluster.KEY, 6, 1)).isEqualTo(Verdict.FULL);
    assertThat(promise(keys.get(0), 6, 1)).isEqualTo(Verdict.DONE);
    assertThat(promise(ClaimCluster.LEDGER, 6, 1)).isEqualTo(Verdict.DONE);
  }

  @Test
  void clearedMemoryGivesAnAppItsWholeShareAgain() {
    exceedShare();
    memory.clear();
    exceedShare();
    memory.clear();

    assertThat(promise(ClaimCluster.KEY, 6, 1)).isEqualTo(Verdict.DONE);
  }

  @Test
  void keyCountsOnceHoweverOftenItIsClaimed() {
    for (int timeMs = 1; timeMs <= ClaimMemory.MOST_KEYS; timeMs++) {
      promise(KEY, timeMs, 1);
    }

    assertThat(promise(new RecordKey(KEY.app(), "other"), 5, 1)).isEqualTo(Verdict.DONE);
  }

  /** Takes over 40 MiB of one app's proposals from another member, and returns their keys. */
  private List<RecordKey> exceedShare() {
    DataRecord large = new DataRecord("key", new byte[1 << 20], VectorClock.EMPTY, 5, 0);
    Proposal proposal = new Proposal(new Ballot(5, 1), Optional.of(large), RecentWrites.NONE);
    List<RecordKey> keys = ClaimCluster.keys(40);
    keys.forEach(key -> memory.merge(key, 5, proposal));
    return keys;
  }

  private Verdict promise(RecordKey recordKey, long timeMs, long number) {
    return memory.promise(recordKey, new Ballot(timeMs, number), RecordStamp.NONE).verdict();
  }

  private static Proposal proposal(long timeMs, long number) {
    return new Proposal(new Ballot(timeMs, number), Optional.of(record(timeMs)), RecentWrites.NONE);
  }

  private static DataRecord record(long timeMs) {
    return new DataRecord("key", new byte[40], VectorClock.EMPTY, timeMs, 0);
  }
}
