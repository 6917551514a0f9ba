package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retried writes and a wrong clock in the simulation. */
@Tag("ci")
class RetryRunTest {
  private static final int KEYS = 20;

  @Test
  void eachCallTakesEffectOnceAndInOrder() {
    holds(1, 1, RetryRun::new);
  }

  @Test
  void eachCallInABatchTakesEffectOnceAndInOrder() {
    holds(1, 1, seed -> new RetryRun(seed).inBatches());
  }

  @Tag("long")
  @Test
  void eachCallTakesEffectOnceAndInOrderUnderMoreSeeds() {
    holds(2, 8, RetryRun::new);
  }

  @Tag("long")
  @Test
  void eachCallInABatchTakesEffectOnceAndInOrderUnderMoreSeeds() {
    holds(2, 4, seed -> new RetryRun(seed).inBatches());
  }

  private static void holds(long first, int seeds, Function<Long, RetryRun> runs) {
    for (long seed = first; seed < first + seeds; seed++) {
      RetryRun run = runs.apply(seed);
      assertThat(run.run(KEYS)).as("seed " + seed).isEmpty();
      assertThat(run.outcomes()).isGreaterThan(KEYS);
    }
  }
}
