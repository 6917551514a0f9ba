package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retried writes and a wrong clock in the simulation. */
@Tag("ci")
class RetryRunTest {
  private static final int KEYS = 20;

  @Test
  void eachCallTakesEffectOnceAndInOrder() {
    holds(1, 1);
  }

  @Tag("long")
  @Test
  void eachCallTakesEffectOnceAndInOrderUnderMoreSeeds() {
    holds(2, 8);
  }

  private static void holds(long first, int seeds) {
    for (long seed = first; seed < first + seeds; seed++) {
      RetryRun run = new RetryRun(seed);
      assertThat(run.run(KEYS)).as("seed " + seed).isEmpty();
      assertThat(run.outcomes()).isGreaterThan(KEYS);
    }
  }
}
