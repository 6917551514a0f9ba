package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hostile fronts and a member without the master secret in the simulation. */
@Tag("ci")
class HostileRunTest {
  @Test
  void everyResultAndEveryRefusalIsTrue() {
    holds(1, 1);
  }

  @Tag("long")
  @Test
  void everyResultAndEveryRefusalIsTrueUnderMoreSeeds() {
    holds(2, 19);
  }

  private static void holds(long first, int seeds) {
    for (long seed = first; seed < first + seeds; seed++) {
      HostileRun run = new HostileRun(seed);
      assertThat(run.run(HostileRun.CALLS)).as("seed " + seed).isEmpty();
      assertThat(run.results()).as("seed " + seed).isGreaterThan(HostileRun.CALLS / 2);
      assertThat(run.moves()).containsOnlyKeys(HostileFront.Move.values());
    }
  }
}
