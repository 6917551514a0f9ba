package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.node.GateState.Unavailable;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A gate that an operator drained. */
class GateDrainTest {
  private static final Duration LEASE = Duration.ofSeconds(45);

  private final ManualTime time = new ManualTime();
  private final Gate gate = new Gate(time, time, Duration.ZERO);
  private final Gate.Control control = gate.takeControl();
  private final VerifiedSecret secret = TestSecrets.verified(1);

  @Test
  void drainedGateAdmitsNoRequestAndSaysSo() {
    openAndDrain();

    assertClosed(gate, Reason.DRAINED);
    assertThatThrownBy(gate::enter)
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("drained");
    assertThat(gate.isDrained()).isTrue();
  }

  @Test
  void requestThatWasLetInKeepsWhatItNeeds() {
    open();
    try (GatePermit pass = gate.enter()) {
      gate.drain();

      assertThat(pass.secret()).isSameAs(secret);
    }
  }

  @Test
  void tickVerifiesAndDoesNotOpen() {
    openAndDrain();
    time.advance(LEASE.minusSeconds(1));
    assertThat(control.open(secret, leaseEnd())).isFalse();
    time.advance(LEASE.minusSeconds(1));

    assertClosed(gate, Reason.DRAINED);
  }

  @Test
  void otherNodesAreLetInWhileTicksVerify() {
    openAndDrain();

    assertThat(gate.enterAsPeer().secret()).isSameAs(secret);

    time.advance(LEASE);
    assertThatThrownBy(gate::enterAsPeer)
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("lease_expired");
  }

  @Test
  void otherNodesAreNotLetInWhereNothingWasVerified() {
    gate.drain();

    assertThatThrownBy(gate::enterAsPeer).isInstanceOf(KmsException.class);
  }

  @Test
  void resumedGateIsOpenAtOnceWhereTicksVerifiedEverything() {
    openAndDrain();
    time.advance(Duration.ofSeconds(9));
    gate.resume();

    assertThat(gate.serving().secret()).isSameAs(secret);
    assertThat(gate.serving().since()).isEqualTo(time.instant());
    assertThat(gate.isDrained()).isFalse();
  }

  @Test
  void resumedGateStaysClosedUntilATickVerifiesWhereTheLeaseRanOut() {
    openAndDrain();
    time.advance(LEASE);
    gate.resume();
    assertClosed(gate, Reason.LEASE_EXPIRED);

    open();
    assertOpen(gate);
  }

  @Test
  void resumeOfAGateThatIsNotDrainedChangesNothing() {
    open();
    GateState before = gate.state();
    time.advance(Duration.ofSeconds(9));
    gate.resume();

    assertThat(gate.state()).isSameAs(before);
  }

  @Test
  void drainingTwiceIsAsOnce() {
    openAndDrain();
    Unavailable first = (Unavailable) gate.state();
    time.advance(Duration.ofSeconds(9));
    gate.drain();
    assertThat(gate.state()).isEqualTo(first);

    gate.resume();
    assertOpen(gate);
  }

  @Test
  void whatHasToBeMendedIsTheReasonThatIsShown() {
    control.close(Reason.NOT_REGISTERED, "the registry does not list it");
    gate.drain();
    assertClosed(gate, Reason.NOT_REGISTERED);
    assertThat(((Unavailable) gate.state()).detail()).contains("does not list", "drained");

    open();
    assertClosed(gate, Reason.DRAINED);

    control.close(Reason.TEE_KEY_MISMATCH, "");
    assertClosed(gate, Reason.TEE_KEY_MISMATCH);
    gate.resume();
    assertClosed(gate, Reason.TEE_KEY_MISMATCH);
    assertThat(((Unavailable) gate.state()).detail()).doesNotContain("drained");
  }

  @Test
  void doubtOfADrainedGateIsShownWhenItsLeaseRunsOut() {
    openAndDrain();
    control.doubt(Reason.CHAIN_UNREACHABLE, "refused");
    assertClosed(gate, Reason.DRAINED);

    time.advance(LEASE);
    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
  }

  @Test
  void lostControlCanNotOpenADrainedGateEither() {
    openAndDrain();
    gate.takeControl();
    control.close(Reason.NOT_REGISTERED, "");
    assertClosed(gate, Reason.DRAINED);

    gate.resume();
    time.advance(LEASE);
    control.open(secret, leaseEnd());
    assertClosed(gate, Reason.LEASE_EXPIRED);
  }

  @Test
  void stoppedGateStaysSoWhateverTheOperatorDoes() {
    openAndDrain();
    gate.stop();
    assertClosed(gate, Reason.STOPPING);
    gate.resume();
    assertClosed(gate, Reason.STOPPING);
    gate.drain();
    assertClosed(gate, Reason.STOPPING);
    assertThat(((Unavailable) gate.state()).detail()).doesNotContain("drained");
    assertThatThrownBy(gate::enterAsPeer).isInstanceOf(KmsException.class);
  }

  @Test
  void gateIsQuietWhenTheLastRequestHasEnded() throws Exception {
    open();
    GatePermit one = gate.enter();
    GatePermit other = gate.enter();
    gate.drain();
    CompletableFuture<Void> quiet = gate.quiet();

    one.close();
    one.close();
    assertThat(gate.quiet()).isNotDone();
    assertThat(quiet).isNotDone();
    other.close();

    assertThat(quiet).isCompleted();
    assertThat(gate.quiet()).isCompleted();
  }

  @Test
  void refusedRequestsAndOtherNodesAreNotWaitedFor() throws Exception {
    open();
    GatePermit peer = gate.enterAsPeer();
    gate.drain();
    assertThatThrownBy(gate::enter).isInstanceOf(KmsException.class);

    assertThat(gate.quiet()).isCompleted();
    peer.close();
    assertThat(gate.quiet()).isCompleted();
  }

  private void openAndDrain() {
    open();
    gate.drain();
  }

  private void open() {
    control.open(secret, leaseEnd());
  }

  private long leaseEnd() {
    return time.nanos() + LEASE.toNanos();
  }
}
