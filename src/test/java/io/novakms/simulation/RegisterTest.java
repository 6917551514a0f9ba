package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Conditional writes, plain writes and strong reads under faults: one order explains all. */
@Tag("ci")
class RegisterTest {
  private static final int KEYS = 25;

  @Test
  void oneOrderExplainsAllAnswersUnderAKnownSeed() {
    explains(1, 1);
  }

  @Tag("long")
  @Test
  void oneOrderExplainsAllAnswersUnderAnotherAndAFreshOne() {
    explains(2, 1);
    explains(new Random().nextInt(1 << 30), 1);
  }

  @Tag("soak")
  @Test
  void oneOrderExplainsAllAnswersOfHundredsOfClusters() {
    explains(1_000, 300);
  }

  private static void explains(long first, int seeds) {
    for (long seed = first; seed < first + seeds; seed++) {
      RegisterRun run = new RegisterRun(seed);
      assertThat(run.run(KEYS)).as("seed " + seed).isEmpty();
      assertThat(run.answers()).isGreaterThan(KEYS);
    }
  }
}
