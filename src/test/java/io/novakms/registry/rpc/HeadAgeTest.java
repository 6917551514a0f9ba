package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.testing.ManualTicker;
import io.novakms.testing.UtcClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The age of the newest block at a node whose host controls the wall clock. */
class HeadAgeTest {
  private static final Duration MAX_AGE = Duration.ofSeconds(120);
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final ManualTicker ticker = new ManualTicker();
  private Instant wall = START;
  private final HeadGuard guard =
      new HeadGuard(
          MAX_AGE,
          new UtcClock() {
            @Override
            public Instant instant() {
              return wall;
            }
          },
          ticker);

  @Test
  void blockThatOnlyTheWallClockFindsOldPointsToThatClock() {
    wall = START.plus(Duration.ofHours(1));

    assertThatThrownBy(() -> read(1, START))
        .hasMessageStartingWith("this node's clock is ahead, or")
        .hasMessageContaining("Check the clock");
  }

  @Test
  void stoppedChainIsNoticedWhileTheWallClockStandsStill() {
    read(1, START);
    ticker.advance(MAX_AGE);
    read(1, START);
    ticker.advance(Duration.ofSeconds(1));

    assertTooOld(1, START);
  }

  @Test
  void stoppedChainIsNoticedAlthoughItsLastBlockLiesInTheFuture() {
    read(1, START.plus(Duration.ofDays(1)));
    ticker.advance(MAX_AGE.plusSeconds(1));

    assertTooOld(1, START.plus(Duration.ofDays(1)));
  }

  @Test
  void chainThatIsReplayedAtHalfSpeedIsNoticedWhileTheWallClockFollowsIt() {
    for (int block = 0; block <= 24; block++) {
      wall = START.plusSeconds(5L * block);
      read(block, wall);
      ticker.advance(Duration.ofSeconds(10));
    }
    wall = wall.plusSeconds(5);

    assertTooOld(25, wall);
  }

  @Test
  void chainCountsAgainOnceItHasCaughtUp() {
    read(1, START);
    pass(Duration.ofMinutes(30));
    assertTooOld(2, START.plusSeconds(2));

    read(900, wall.minusSeconds(2));
  }

  @Test
  void blockFromTheFutureDoesNotMakeLaterBlocksLookOld() {
    read(1, START.plus(Duration.ofDays(1)));
    pass(Duration.ofMinutes(5));

    read(2, wall);
  }

  @Test
  void monotonicClockThatRunsALittleFastNeverClosesTheNode() {
    for (int hour = 0; hour < 24 * 365; hour++) {
      read(hour, wall);
      pass(Duration.ofHours(1));
      // 300 parts per million.
      ticker.advance(Duration.ofMillis(1_080));
    }
  }

  private void pass(Duration time) {
    wall = wall.plus(time);
    ticker.advance(time);
  }

  private void read(long number, Instant made) {
    ChainBlock head = block(number, made);
    assertThat(guard.doubt(head)).isEmpty();
    guard.verified(head);
  }

  private void assertTooOld(long number, Instant made) {
    assertThatThrownBy(() -> guard.doubt(block(number, made)))
        .isInstanceOf(ChainException.class)
        .hasMessageContainingAll(
            "'nova-kms cluster timing' prints", "mines on demand needs CHAIN_MAX_AGE_SECONDS=0");
  }

  private static ChainBlock block(long number, Instant made) {
    return new ChainBlock(number, String.format(Locale.ROOT, "0x%064x", number), made);
  }
}
