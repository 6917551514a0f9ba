package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class RecoveryRunTest {
  @Test
  void remediesInAnyOrderLoseNothingWithoutConsent() {
    holds(1, 6);
  }

  @Tag("long")
  @Test
  void remediesLoseNothingUnderMoreSeeds() {
    holds(7, 40);
  }

  private static void holds(long first, long last) {
    for (long seed = first; seed <= last; seed++) {
      assertThat(new RecoveryRun(seed).run()).as("seed %d", seed).isEmpty();
    }
  }
}
