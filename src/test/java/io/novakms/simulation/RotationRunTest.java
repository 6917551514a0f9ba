package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class RotationRunTest {
  @Test
  void rotationWithFaultsEndsWithOneSecretAndKeepsEveryPromise() {
    holds(1, 1);
  }

  @Tag("long")
  @Test
  void rotationWithFaultsKeepsEveryPromiseUnderMoreSeeds() {
    holds(2, 22);
  }

  private static void holds(long first, int seeds) {
    int rotations = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      RotationRun run = new RotationRun(seed);
      assertThat(run.run()).as("seed " + seed).isEmpty();
      rotations += run.rotations();
    }
    assertThat(rotations).as("rotations that succeeded despite faults").isPositive();
  }
}
