package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecentWrites;
import io.novakms.message.WriteTrace;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a write whose caller may have given up can still follow what a majority has. */
class FoundTest {
  private static final long BALLOT_MS = 100;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an earlier plain write, 99, 0, 0, 1, true",
    "a later plain write, 100, 0, 0, 1, false",
    "a later read of an earlier write, 150, 150, 0, 99, true",
    "a later conditional write, 150, 150, 0, 100, false",
    "a history that may lack a later write, 150, 150, 100, 99, false"
  })
  void keyIsUnwrittenOnlyIfNoLaterWriteCanHaveTakenEffect(
      String scene, long recordMs, long proposedMs, long sinceMs, long writeMs, boolean expected) {
    Found found =
        new Found(
            Optional.of(DataRecord.tombstone("key", VectorClock.EMPTY, recordMs)),
            new RecentWrites(sinceMs, Map.of("id", new RecentWrites.Effect(writeMs, ""))),
            VectorClock.EMPTY,
            false,
            proposedMs,
            WriteTrace.NONE,
            recordMs);

    assertThat(found.isUnwrittenSince(BALLOT_MS)).as(scene).isEqualTo(expected);
  }
}
