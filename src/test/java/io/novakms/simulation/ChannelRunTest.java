package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of the whole simulation in which all apps call in channels. */
@Tag("ci")
class ChannelRunTest {
  @Test
  void noPromiseIsBroken() {
    holds(1, Duration.ofMinutes(5));
  }

  @Tag("long")
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {3, 4, 5})
  void noPromiseIsBrokenWhileChannelsExpire(long seed) {
    holds(seed, Duration.ofMinutes(65));
  }

  private static void holds(long seed, Duration time) {
    Cluster.Result result =
        new Cluster(Plan.of(seed, time, 3), Promises.TODAY, new Trace(null)).inChannels().run();

    assertThat(result.violations()).isEmpty();
    assertThat(result.done()).isGreaterThan(10);
    assertThat(result.faults()).isNotEmpty();
  }
}
