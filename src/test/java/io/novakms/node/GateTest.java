package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SkewedClock;
import io.novakms.testing.ManualTime;
import io.novakms.testing.UtcClock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GateTest {
  private static final Duration LEASE = Duration.ofSeconds(45);

  private final ManualTime time = new ManualTime();
  private final Gate gate = new Gate(time, time, Duration.ZERO);
  private final Gate.Control control = gate.takeControl();
  private final VerifiedSecret secret = TestSecrets.verified(1);

  @Test
  void gateIsClosedUntilTheFirstTickSaysOtherwise() {
    assertClosed(gate, Reason.STARTING);
  }

  @Test
  void openGateHandsOutTheVerifiedSecret() {
    open(control);

    assertThat(gate.serving().secret()).isSameAs(secret);
  }

  @Test
  void closedGateHandsOutNothingAndNamesItsReason() {
    control.close(Reason.NOT_REGISTERED, "wallet 0x00");

    assertRefusedAs(KmsException.Kind.UNAVAILABLE, gate::serving)
        .hasMessageContaining("not_registered")
        .hasMessageNotContaining("0x00");
  }

  @Test
  void gateClosesWhenLeaseRunsOut() {
    open(control);

    time.advance(LEASE.minusNanos(1));
    assertOpen(gate);
    time.advance(Duration.ofNanos(1));

    assertClosed(gate, Reason.LEASE_EXPIRED);
  }

  @ParameterizedTest
  @ValueSource(longs = {-3600, -6, 6, 3600})
  void gateClosesWhereTheClockIsSetBetweenTwoTicks(long seconds) {
    SkewedClock clock = new SkewedClock(time);
    Gate watched = new Gate(clock, time, Duration.ZERO);
    Gate.Control ticks = watched.takeControl();
    open(ticks);
    clock.offset(Duration.ofSeconds(seconds / Math.abs(seconds)));
    time.advance(Duration.ofSeconds(20));
    assertOpen(watched);

    clock.offset(Duration.ofSeconds(seconds));
    assertThatThrownBy(watched::enter).hasMessageContaining(Reason.CLOCK_SKEW.code());
    clock.offset(Duration.ZERO);
    assertThatThrownBy(watched::enter).hasMessageContaining(Reason.CLOCK_SKEW.code());

    open(ticks);
    assertOpen(watched);
  }

  @Test
  void pauseOfAThreadBetweenItsReadingsIsNoStepOfTheClock() {
    PausingClock clock = new PausingClock();
    Gate watched = new Gate(clock, time, Duration.ZERO);
    open(watched.takeControl());

    clock.pause = Duration.ofSeconds(20);

    assertOpen(watched);
    assertThat(clock.pause).isZero();
  }

  /** Shows the time, and then lets some pass before it returns, once. */
  private final class PausingClock extends UtcClock {
    private Duration pause = Duration.ZERO;

    @Override
    public Instant instant() {
      Instant now = time.instant();
      time.advance(pause);
      pause = Duration.ZERO;
      return now;
    }
  }

  @Test
  void leaseThatRanOutBetweenTwoLooksHasNothingLeftAndNoLess() {
    open(control);
    Serving seen = gate.serving();

    assertThat(gate.leaseLeft(seen)).isEqualTo(LEASE);
    time.advance(LEASE.plusSeconds(1));
    assertThat(gate.leaseLeft(seen)).isZero();
  }

  @Test
  void renewedLeaseCountsFromTheLaterTickAndKeepsTheTimeOfOpening() {
    open(control);
    Serving first = gate.serving();
    time.advance(LEASE.minusSeconds(1));
    open(control);
    time.advance(LEASE.minusSeconds(1));

    assertThat(gate.serving().since()).isEqualTo(first.since());
  }

  @Test
  void doubtLeavesTheGateOpenForTheRestOfItsLeaseAndThenNamesTheCause() {
    open(control);
    time.advance(LEASE.minusSeconds(1));
    control.doubt(Reason.CHAIN_UNREACHABLE, "refused");

    assertOpen(gate);
    time.advance(Duration.ofSeconds(1));

    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
  }

  @Test
  void renewalEndsTheDoubt() {
    open(control);
    control.doubt(Reason.CHAIN_UNREACHABLE, "refused");
    open(control);
    time.advance(LEASE);

    assertClosed(gate, Reason.LEASE_EXPIRED);
  }

  @Test
  void openingsAndClosingsAreCountedByReason() {
    control.close(Reason.NOT_REGISTERED, "first");
    control.close(Reason.NOT_REGISTERED, "the same again");
    control.close(Reason.CHAIN_UNREACHABLE, "another reason");
    open(control);
    open(control);
    gate.drain();
    gate.resume();
    time.advance(LEASE);
    gate.state();
    gate.state();

    assertThat(gate.openings()).isEqualTo(2);
    assertThat(gate.closings().of(Reason.NOT_REGISTERED)).isEqualTo(1);
    assertThat(gate.closings().of(Reason.CHAIN_UNREACHABLE)).isEqualTo(1);
    assertThat(gate.closings().of(Reason.DRAINED)).isEqualTo(1);
    assertThat(gate.closings().of(Reason.LEASE_EXPIRED)).isEqualTo(1);
    assertThat(gate.closings().of(Reason.STOPPING)).isZero();
  }

  @Test
  void doubtAboutAClosedGateKeepsItClosed() {
    control.doubt(Reason.CHAIN_UNREACHABLE, "refused");

    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
  }

  @Test
  void certaintyClosesAtOnce() {
    open(control);
    control.close(Reason.TEE_KEY_MISMATCH, "");

    assertClosed(gate, Reason.TEE_KEY_MISMATCH);
  }

  @Test
  void controlThatWasLostCanNeitherOpenNorClose() {
    Gate.Control lost = gate.takeControl();
    Gate.Control current = gate.takeControl();
    open(lost);
    assertClosed(gate, Reason.STARTING);

    open(current);
    lost.close(Reason.NOT_REGISTERED, "");
    lost.doubt(Reason.NOT_REGISTERED, "");

    assertThat(gate.serving().doubt()).isNull();
  }

  @Test
  void stoppedGateNeverOpensAgain() {
    open(control);
    gate.stop();
    open(control);
    open(gate.takeControl());

    assertClosed(gate, Reason.STOPPING);
  }

  @Test
  void sameReasonSeenAgainKeepsItsBeginning() {
    control.close(Reason.SECRET_UNAVAILABLE, "one");
    Unavailable first = (Unavailable) gate.state();
    time.advance(Duration.ofSeconds(9));
    control.close(Reason.SECRET_UNAVAILABLE, "two");

    Unavailable second = (Unavailable) gate.state();
    assertThat(second.since()).isEqualTo(first.since());
    assertThat(second.detail()).isEqualTo("two");
  }

  private void open(Gate.Control control) {
    control.open(secret, time.nanos() + LEASE.toNanos());
  }
}
