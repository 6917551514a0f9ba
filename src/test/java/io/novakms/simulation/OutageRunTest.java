package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Outages of the chain with providers that flap, stall and return, and with crashes. */
class OutageRunTest {
  @Tag("ci")
  @Test
  void knownAppsAreServedAndNoRevocationIsDelayed() {
    holds(1, 1);
  }

  @Tag("long")
  @Test
  void knownAppsAreServedAndNoRevocationIsDelayedUnderMoreSeeds() {
    assertThat(holds(2, 32)).containsExactly(OutageRun.Step.values());
  }

  private static Set<OutageRun.Step> holds(long first, int seeds) {
    Set<OutageRun.Step> steps = EnumSet.noneOf(OutageRun.Step.class);
    int served = 0;
    int refused = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      try (OutageRun run = new OutageRun(seed)) {
        OutagePromises promises = run.run();
        assertThat(promises.violations()).as("seed " + seed).isEmpty();
        served += promises.served();
        refused += promises.refused();
        steps.addAll(run.steps());
      }
    }
    assertThat(served).as("calls that had to be served").isGreaterThan(seeds);
    assertThat(refused).as("calls that had to be refused").isGreaterThan(seeds);
    return steps;
  }
}
