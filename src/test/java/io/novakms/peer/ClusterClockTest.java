package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import io.novakms.testing.UtcClock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
  private static final long START_MS = 1_767_225_600_000L;

  private final Set<Wallet> removed = new HashSet<>();
  private long elapsedMs;
  private long errorMs;
  private final ClusterClock clock =
      new ClusterClock(
          new UtcClock() {
            @Override
            public Instant instant() {
              return Instant.ofEpochMilli(START_MS + elapsedMs + errorMs);
            }
          },
          () -> elapsedMs * 1_000_000,
          Duration.ofSeconds(30),
          wallet -> !removed.contains(wallet));

  @ParameterizedTest
  @ValueSource(longs = {-29_000, -2_000, 400, 5_000, 20_000})
  void twoPeersOutvoteAStepOfTheLocalClockAtOnce(long stepMs) {
    respond(1, 0, 10);
    respond(2, 0, 10);
    elapsedMs += 60_000;

    errorMs = stepMs;

    assertThat(shownErrorMs()).isBetween(-10L, 10L);
  }

  @ParameterizedTest
  @ValueSource(longs = {-20_000, 20_000})
  void oneWrongPeerDoesNotMoveTheClock(long peerErrorMs) {
    respond(1, peerErrorMs, 10);
    assertThat(shownErrorMs()).isZero();

    respond(2, 0, 10);
    assertThat(shownErrorMs()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {200, 31_000})
  void keepsTheLocalTimeIfTheErrorIsSmallOrBeyondTheAllowedSkew(long stepMs) {
    respond(1, 0, 10);
    respond(2, 0, 10);

    errorMs = stepMs;

    assertThat(shownErrorMs()).isEqualTo(stepMs);
  }

  @Test
  void slowResponseDoesNotDiscardAPreciseOne() {
    respond(1, 0, 10);
    respond(2, 0, 10);
    respond(1, 0, 8_000);

    errorMs = 3_000;

    assertThat(shownErrorMs()).isBetween(-10L, 10L);
  }

  @Test
  void followsPeersWhoseClocksWereSetTogetherWithTheLocalOne() {
    respond(1, 0, 10);
    respond(2, 0, 10);

    errorMs = 3_000;
    respond(1, 3_000, 10);

    assertThat(shownErrorMs()).isEqualTo(3_000);
  }

  @Test
  void formerMemberHasNoVote() {
    respond(1, 5_000, 10);
    removed.add(Members.wallet(1));
    respond(2, 5_000, 10);

    assertThat(shownErrorMs()).isZero();
  }

  private void respond(int peer, long peerErrorMs, long roundTripMs) {
    long askedNanos = elapsedMs * 1_000_000;
    long peerMs = START_MS + elapsedMs + roundTripMs / 2 + peerErrorMs;
    elapsedMs += roundTripMs;
    clock.note(Members.wallet(peer), peerMs, askedNanos);
  }

  private long shownErrorMs() {
    return clock.millis() - START_MS - elapsedMs;
  }
}
