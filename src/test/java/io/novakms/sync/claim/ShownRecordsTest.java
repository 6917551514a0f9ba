package io.novakms.sync.claim;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.claim.ClaimCluster.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Predecessor;
import io.novakms.message.RecordStamp;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A record that a read has seen stays known as shown, so that its write keeps its time. */
class ShownRecordsTest {
  private final ClaimCluster cluster = new ClaimCluster(1);
  private final ClaimNode node = cluster.get(0);
  private final RecordsUnderSecret stored = recordsOf(node.store);
  private final ShownRecords shown = new ShownRecords(node.clock, () -> 0);

  @Test
  void readShowsOnlyTheRecordThatItSaw() {
    DataRecord unseen = store();
    DataRecord seen = storeAndRead();

    assertThat(mayHaveBeenShown(seen)).isTrue();
    assertThat(mayHaveBeenShown(unseen)).isFalse();
  }

  @Test
  void readShowsNothingUntilTheLastOwnWriteHasEnded() {
    shown.countWrite(KEY, 1);
    shown.countWrite(KEY, 1);
    shown.countWrite(KEY, -1);

    assertThat(mayHaveBeenShown(storeAndRead())).isFalse();

    shown.countWrite(KEY, -1);
    assertThat(mayHaveBeenShown(storeAndRead())).isTrue();
  }

  @Test
  void recordThatWasAlreadyOldCountsAsShown() {
    DataRecord old = store();
    cluster.loop.pass(Duration.ofSeconds(16));

    shown.showToRead(stored, KEY);

    assertThat(mayHaveBeenShown(old)).isTrue();
  }

  @Test
  void recordStaysShownWhenItIsNoLongerListed() {
    DataRecord old = storeAndRead();
    shown.showToRead(stored, KEY);
    cluster.loop.pass(Duration.ofSeconds(10));
    DataRecord recent = storeAndRead();
    cluster.loop.pass(Duration.ofSeconds(10));

    shown.sweep();

    assertThat(predecessor().shown()).containsExactly(RecordStamp.of(recent));
    assertThat(predecessor().shownMs()).isEqualTo(old.updatedAtMs());
    assertThat(mayHaveBeenShown(old)).isTrue();
  }

  @Test
  void recordsBeyondTheListedOnesAreCoveredByTheirTime() {
    List<DataRecord> records = Stream.generate(this::storeAndRead).limit(34).toList();

    assertThat(predecessor().shown()).hasSize(32);
    assertThat(predecessor().shownMs()).isEqualTo(records.get(1).updatedAtMs());
  }

  private DataRecord store() {
    DataRecord record = cluster.record(KEY, "value");
    cluster.storeEverywhere(record);
    return record;
  }

  private DataRecord storeAndRead() {
    DataRecord record = store();
    shown.showToRead(stored, KEY);
    return record;
  }

  private boolean mayHaveBeenShown(DataRecord record) {
    return shown.whileHidden(KEY, record, isShown -> isShown);
  }

  private Predecessor predecessor() {
    return shown.predecessor(stored, KEY, cluster.nowMs()).orElseThrow();
  }
}
