package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class RecoveryRunTest {
  @Test
  void remediesInAnyOrderLoseNothingWithoutConsent() {
    holds(1, 2);
  }

  @Tag("long")
  @Test
  void remediesLoseNothingUnderMoreSeeds() {
    holds(3, 40);
  }

  @Test
  void missingFileAmongInheritedJournalsLosesNothingWithoutConsent() {
    for (long seed = 5; seed <= 8; seed++) {
      assertThat(RecoveryRun.withInheritedJournals(seed).run()).as("seed %d", seed).isEmpty();
    }
  }

  private static void holds(long first, long last) {
    for (long seed = first; seed <= last; seed++) {
      assertThat(new RecoveryRun(seed).run()).as("seed %d", seed).isEmpty();
    }
  }
}
