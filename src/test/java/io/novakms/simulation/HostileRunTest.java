package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.tool.ChannelUse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Hostile fronts and a member without the master secret in the simulation. */
@Tag("ci")
class HostileRunTest {
  @ParameterizedTest
  @EnumSource(names = {"OFF", "REQUIRE"})
  void everyResultAndEveryRefusalIsTrue(ChannelUse channels) {
    holds(1, 1, channels);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"OFF", "REQUIRE"})
  void everyResultAndEveryRefusalIsTrueUnderMoreSeeds(ChannelUse channels) {
    holds(2, 19, channels);
  }

  private static void holds(long first, int seeds, ChannelUse channels) {
    for (long seed = first; seed < first + seeds; seed++) {
      HostileRun run = new HostileRun(seed, channels);
      assertThat(run.run(HostileRun.CALLS)).as("seed " + seed).isEmpty();
      assertThat(run.results()).as("seed " + seed).isGreaterThan(HostileRun.CALLS / 2);
      assertThat(run.moves()).containsOnlyKeys(HostileFront.Move.values());
    }
  }
}
