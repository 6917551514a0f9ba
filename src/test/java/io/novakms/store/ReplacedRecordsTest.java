package io.novakms.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplacedRecordsTest {
  private final ReplacedRecords replaced = new ReplacedRecords();

  @Test
  void remembersRecordsUpToItsCapacityAndReportsTheGap() {
    for (int i = 1; i <= ReplacedRecords.CAPACITY; i++) {
      replaced.add(tombstone(i, 1_000 + i));
    }
    assertThat(replaced.timeOf(1)).hasValue(1_001);
    assertThat(replaced.sinceMs()).isZero();

    replaced.add(tombstone(2, 900_000));

    assertThat(replaced.timeOf(1)).isEmpty();
    assertThat(replaced.timeOf(2)).hasValue(900_000);
    assertThat(replaced.sinceMs()).isEqualTo(1_001);
  }

  private static DataRecord tombstone(long mark, long atMs) {
    return new DataRecord("key", null, VectorClock.EMPTY, atMs, mark);
  }
}
