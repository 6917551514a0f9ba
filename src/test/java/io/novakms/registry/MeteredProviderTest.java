package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Ticks of clusters of several sizes, and apps' look-ups, through providers with limits. */
class MeteredProviderTest {
  private static final Duration TICK = Duration.ofSeconds(15);
  private static final Duration LEASE = TICK.multipliedBy(3);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  static Stream<Arguments> clusters() {
    return ProviderLimits.TYPICAL.stream()
        .flatMap(
            limits -> IntStream.of(3, 20, 50).mapToObj(members -> Arguments.of(limits, members)));
  }

  @Tag("ci")
  @ParameterizedTest
  @MethodSource("clusters")
  void closedNodeOpensWithinAMinuteAndStaysOpen(ProviderLimits limits, int members) {
    try (MeteredCluster cluster = new MeteredCluster(limits, members)) {
      Duration complete = Duration.ZERO;
      for (Duration start = Duration.ZERO; start.compareTo(MINUTE.multipliedBy(4)) < 0; ) {
        boolean read = cluster.read();
        if (read) {
          complete = start;
        }
        Duration since = cluster.elapsed().minus(complete);
        assertThat(since).as("since the last complete reading").isLessThan(first(complete, read));
        cluster.findApp();
        // Each tick finds a new block, and every fourth another cluster.
        cluster.mine();
        if (start.toSeconds() % MINUTE.toSeconds() == 0) {
          cluster.renameOne();
        }
        start = start.plus(TICK);
        while (cluster.elapsed().compareTo(start) > 0) {
          start = start.plus(TICK);
        }
        cluster.waitUntil(start);
      }
    }
  }

  private static Duration first(Duration complete, boolean read) {
    return complete.isZero() && !read ? MINUTE : LEASE;
  }
}
