package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.novakms.model.KmsException.Kind;
import io.novakms.model.Reason;
import io.novakms.node.GateState.Serving;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SkewedClock;
import io.novakms.testing.LogLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.UtcClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of the grace period, and of the permits for other nodes. Times are seconds. */
class GateSafeguardsTest {
  private static final long LEASE_END = 45;
  private static final VerifiedSecret SECRET = TestSecrets.verified(1);

  private final ManualTime time = new ManualTime();
  private final SkewedClock clock = new SkewedClock(time);
  private final Queue<Runnable> interruptions = new ArrayDeque<>();
  private final Gate gate = new Gate(new InterruptedClock(), time, Duration.ZERO);
  private final Gate.Control tick = gate.takeControl();
  private Serving basis;

  @BeforeEach
  void open() {
    tick.verified(SECRET, nanos(LEASE_END));
    tick.open(SECRET, nanos(LEASE_END));
    basis = gate.basis().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"30, 60, 100", "30, 100, 60", "50, 60, 100", "50, 100, 60"})
  void graceEndsWithTheConfirmationOrThePeriod(long now, long confirmedUntil, long end) {
    advanceTo(now);

    gate.extend(basis, nanos(confirmedUntil), nanos(end));

    assertThat(gate.isInGrace()).isEqualTo(now > LEASE_END);
    advanceTo(59);
    assertThat(gate.enter().isInGrace()).isTrue();
    assertThat(gate.openings()).isOne();
    advanceTo(60);
    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
    assertThat(gate.isInGrace()).isFalse();
  }

  @Test
  void confirmationThatRanOutUnobservedAdmitsNoRequest() {
    confirmUntil(60);

    advanceTo(60);

    assertRefusedAs(Kind.UNAVAILABLE, gate::enter);
  }

  @Test
  void expiredConfirmationDoesNotReplaceAValidOne() {
    confirmUntil(60);
    advanceTo(50);

    confirmUntil(49);

    assertOpen(gate);
  }

  @ParameterizedTest
  @ValueSource(strings = {"reading", "fault", "stop", "clock"})
  void confirmationOpensNothingAfter(String event) {
    advanceTo(50);
    switch (event) {
      case "reading" -> gate.forgetBasis();
      case "fault" -> tick.close(Reason.NOT_REGISTERED, "");
      case "stop" -> gate.stop();
      default -> clock.offset(Duration.ofHours(1));
    }

    confirmUntil(60);

    clock.offset(Duration.ZERO);
    assertRefusedAs(Kind.UNAVAILABLE, gate::enter);
  }

  @ParameterizedTest
  @CsvSource({"55, 55", "70, 60"})
  void objectionOnlyShortensTheGrace(long until, long closes) {
    confirmUntil(60);

    gate.shortenGrace(nanos(until));

    advanceTo(closes - 1);
    assertOpen(gate);
    advanceTo(closes);
    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
  }

  @Test
  void objectionBeginsNoGrace() {
    gate.shortenGrace(nanos(60));
    advanceTo(LEASE_END);
    assertClosed(gate, Reason.LEASE_EXPIRED);

    gate.shortenGrace(nanos(60));

    assertClosed(gate, Reason.LEASE_EXPIRED);
  }

  @Test
  void peersGetOnlyARestrictedPermitInGrace() {
    confirmUntil(60);
    assertThat(gate.enterAsLastKnownPeer().isInGrace()).isFalse();

    advanceTo(LEASE_END);

    assertRefusedAs(Kind.UNAVAILABLE, gate::enterAsPeer);
    assertThat(gate.enterAsLastKnownPeer().isInGrace()).isTrue();
  }

  @Test
  void endOfTheGraceCountsAsAnOpeningSoThatDataIsCompared() {
    confirmUntil(60);
    advanceTo(50);

    tick.open(SECRET, nanos(95));

    assertThat(gate.openings()).isEqualTo(2);
  }

  @Test
  void abandonedTickNeitherShutsOutNorAdmitsPeers() {
    Gate.Control next = gate.takeControl();
    tick.close(Reason.NOT_REGISTERED, "");
    assertThat(gate.lastVerifiedSecret()).contains(SECRET);

    next.close(Reason.NOT_REGISTERED, "");
    tick.verified(SECRET, nanos(LEASE_END));

    assertRefusedAs(Kind.UNAVAILABLE, gate::enterAsLastKnownPeer);
  }

  @Test
  void tickThatOutlastsTheShutdownAdmitsNoPeer() {
    gate.stop();

    tick.verified(SECRET, nanos(LEASE_END));

    assertRefusedAs(Kind.UNAVAILABLE, gate::enterAsLastKnownPeer);
  }

  @Test
  void drainIsNotLostToAConcurrentTick() {
    interruptions.add(() -> tick.open(SECRET, nanos(60)));

    gate.drain();

    assertClosed(gate, Reason.DRAINED);
  }

  @Test
  void pauseBeforeTheWallClockIsReadIsNoStepOfThatClock() {
    for (int reading = 0; reading < 4; reading++) {
      interruptions.add(() -> time.advance(Duration.ofSeconds(10)));
    }

    assertOpen(gate);
  }

  @Test
  void logNamesTheCauseOfTheGracePeriodOnceItIsKnown() {
    try (LogLines log = new LogLines("io.novakms.gate")) {
      advanceTo(50);
      confirmUntil(60);
      tick.doubt(Reason.CHAIN_UNREACHABLE, "out of sync: 61 seconds behind");
      tick.doubt(Reason.CHAIN_UNREACHABLE, "out of sync: 66 seconds behind");

      assertThat(log.lines())
          .filteredOn(line -> line.contains("gate in grace"))
          .hasSize(2)
          .last(STRING)
          .endsWith("Cause: out of sync: 61 seconds behind");
      assertThat(gate.snapshot().graceCause()).contains("out of sync: 66 seconds behind");
    }
  }

  private void confirmUntil(long second) {
    gate.extend(basis, nanos(second), nanos(100));
  }

  private void advanceTo(long second) {
    time.advance(Duration.ofSeconds(second).minusNanos(time.nanos()));
  }

  private static long nanos(long second) {
    return Duration.ofSeconds(second).toNanos();
  }

  /** Runs the next interruption before it is read, as another thread could. */
  private final class InterruptedClock extends UtcClock {
    @Override
    public Instant instant() {
      Optional.ofNullable(interruptions.poll()).ifPresent(Runnable::run);
      return clock.instant();
    }
  }
}
