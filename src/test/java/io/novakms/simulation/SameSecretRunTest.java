package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class SameSecretRunTest {
  @Test
  void noAccidentAtAnyStepOfARotationReplacesTheSecret() {
    holds(1, 3);
  }

  @Tag("long")
  @Test
  void noAccidentReplacesTheSecretUnderMoreSeeds() {
    holds(4, 30);
  }

  private static void holds(long first, int seeds) {
    Set<SameSecretRun.Step> steps = EnumSet.noneOf(SameSecretRun.Step.class);
    for (long seed = first; seed < first + seeds; seed++) {
      SameSecretRun run = new SameSecretRun(seed);
      assertThat(run.run()).as("seed " + seed).isEmpty();
      steps.addAll(run.steps());
    }
    assertThat(steps).containsExactly(SameSecretRun.Step.values());
  }
}
