package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.ImpatientRun.Episode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Callers that give up on a node while it keeps waiting, in the simulation. */
@Tag("ci")
class ImpatientRunTest {
  @ParameterizedTest
  @CsvSource({"ABANDONED_WRITES, 1, 6", "CROWD, 1, 1", "PAYMENTS, 1, 4"})
  void longWaitsBreakNoPromise(Episode episode, long seed, int count) {
    assertThat(new ImpatientRun(seed).run(episode, count)).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(Episode.class)
  void longWaitsBreakNoPromiseUnderMoreSeeds(Episode episode) {
    for (long seed = 2; seed < 8; seed++) {
      assertThat(new ImpatientRun(seed).run(episode, 4)).as("seed " + seed).isEmpty();
    }
  }
}
