package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Plain writes to a member that is 200 ms away, in virtual time. */
class DistantMemberTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);

  private final ClaimCluster cluster = new ClaimCluster(2);
  private final ClaimNode node = cluster.get(0);

  @Test
  void writeWaitsAFifthOfARoundTripForThePreviousPushAndNotForItsEnd() {
    cluster.delay(ROUND_TRIP);
    node.put("measured");

    for (int pair = 0; pair < 2; pair++) {
      long begun = cluster.nowMs();
      cluster.loop.start(() -> node.put("first"));
      cluster.deliver();
      node.put("second");

      assertThat(Duration.ofMillis(cluster.nowMs() - begun))
          .isEqualTo(ROUND_TRIP.plus(ROUND_TRIP.dividedBy(5)));
    }
  }
}
