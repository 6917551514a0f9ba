package io.novakms.sync.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.Probe;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.ReportedStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long the next message to a member waits for further reads. */
class MemberPaceTest {
  private final ManualTicker ticker = new ManualTicker();
  private final MemberPace pace = new MemberPace(ticker, Optional::empty);

  @ParameterizedTest
  @CsvSource({"1, 2, 0", "2, 2, 0", "3, 2, 2", "16, 12, 5", "16, 80, 0"})
  void onlyManyReadsOfANearMemberWaitForMore(int requests, int tookMs, int pauseMs) {
    exchange(requests, tookMs);

    assertThat(pace.untilNextMessage(false)).contains(Duration.ofMillis(pauseMs));
  }

  @Test
  void fullMessageDoesNotWait() {
    exchange(16, 2);

    assertThat(pace.untilNextMessage(true)).contains(Duration.ZERO);
  }

  @Test
  void readThatFollowsABurstLaterDoesNotWait() {
    exchange(16, 2);
    ticker.advance(Duration.ofMillis(2));

    assertThat(pace.untilNextMessage(false)).contains(Duration.ZERO);
  }

  @Test
  void distantMemberGetsFourMessagesInEachRoundTrip() {
    Probe probe =
        new Probe(
            OptionalInt.of(200),
            Duration.ZERO,
            Instant.EPOCH,
            Optional.of(ReportedStatus.serving(true).status().withRoundTrip(Duration.ofMillis(90))),
            Optional.empty());
    MemberPace distant = new MemberPace(ticker, () -> Optional.of(probe));

    for (int sent = 1; sent < 4; sent++) {
      distant.sent(1);
      assertThat(distant.untilNextMessage(false)).contains(Duration.ofMillis(30));
    }
    distant.sent(1);

    assertThat(distant.untilNextMessage(true)).isEmpty();
  }

  @Test
  void memberIsSuspectWhileItIsOverdueAndForTenSecondsAfterAFailure() {
    exchange(1, 2);
    long sentAt = ticker.nanos();
    pace.sent(1);
    ticker.advance(Duration.ofMillis(27));
    assertThat(pace.rank().isSuspect()).isFalse();
    ticker.advance(Duration.ofMillis(1));
    assertThat(pace.rank().isSuspect()).isTrue();

    pace.ended(sentAt, MemberPace.Outcome.FAILED);
    assertThat(pace.rank()).isEqualTo(new MemberPace.Rank(true, Duration.ofMillis(2).toNanos()));
    ticker.advance(Duration.ofSeconds(10));
    assertThat(pace.rank().isSuspect()).isFalse();
  }

  @Test
  void memberIsSilentOnlyWhileTheMessageAfterARecentTimeOutIsOverdue() {
    pace.sent(1);
    pace.ended(ticker.nanos(), MemberPace.Outcome.TIMED_OUT);
    assertThat(pace.isSilent()).isFalse();
    pace.sent(1);
    assertThat(pace.isSilent()).isFalse();

    ticker.advance(Duration.ofSeconds(1));
    assertThat(pace.isSilent()).isTrue();

    ticker.advance(Duration.ofSeconds(9));
    assertThat(pace.isSilent()).isFalse();
  }

  private void exchange(int requests, int tookMs) {
    long sentAt = ticker.nanos();
    pace.sent(requests);
    ticker.advance(Duration.ofMillis(tookMs));
    pace.ended(sentAt, MemberPace.Outcome.ANSWERED);
  }
}
