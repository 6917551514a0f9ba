package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import org.junit.jupiter.api.Test;

class HeapLimitTest {
  @Test
  void journalThatDoesNotFitNamesAHeapWithWhichItOpens() {
    SimulatedDisk disk = new SimulatedDisk();
    JournaledNode writer = new JournaledNode(disk).startAs(1);
    writer.open();
    for (int i = 0; i < 50; i++) {
      writer.putDurably("key " + i, "value");
    }
    writer.close();

    JournaledNode small = withHeap(disk, 16 << 10);
    NotReady refusal = small.missing().orElseThrow();

    assertThat(refusal.reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    assertThat(refusal.detail()).contains("up to 1 MiB of records", "with a heap of 97m");
    assertThat(small.store.totals().bytes()).isLessThan(8 << 10);

    small.close();
    JournaledNode large = withHeap(disk, 97 << 20);
    large.open();
    assertThat(large.value("key 49")).contains("value");
  }

  private static JournaledNode withHeap(SimulatedDisk disk, long bytes) {
    JournaledNode node = new JournaledNode(disk);
    node.heap = new HeapShares(bytes);
    return node.startAs(2);
  }
}
