package io.novakms.sync.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceTurnTest {
  private static final Duration LONGEST = Duration.ofMinutes(10);

  private final ManualTime time = new ManualTime();
  private final SourceTurn turn = new SourceTurn(time, LONGEST);

  @Test
  void continuingATurnDoesNotRenewIt() {
    turn.begin();
    time.advance(LONGEST.plusSeconds(1));

    turn.begin();
    turn.delivered(Integer.MAX_VALUE, 1);

    assertThat(turn.whyOver().orElseThrow()).contains("took over 600 s");
  }

  @ParameterizedTest
  @CsvSource({"2, true, true", "3, true, false", "3, false, true"})
  void onlyRepeatedCostlyFailuresCauseAPause(int failures, boolean areCostly, boolean begins) {
    fail(failures, areCostly);

    assertThat(turn.begin()).isEqualTo(begins);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void onlyDeliveredRecordsMakeUpForEarlierFailures(int records) {
    fail(2, true);
    turn.begin();

    turn.delivered(100, records);
    turn.end(true);

    assertThat(turn.begin()).isEqualTo(records > 0);
  }

  private void fail(int times, boolean isCostly) {
    for (int i = 0; i < times; i++) {
      turn.begin();
      turn.end(isCostly);
    }
  }
}
