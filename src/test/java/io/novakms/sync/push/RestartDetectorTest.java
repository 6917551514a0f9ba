package io.novakms.sync.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.peer.Probe;
import io.novakms.testing.ReportedStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** What is taken for a restart of a peer. */
class RestartDetectorTest {
  private final RestartDetector detector = new RestartDetector();
  private int probes;
  private Instant now = Instant.ofEpochSecond(1_000_000);

  @Test
  void firstEpochIsNewsAsNothingIsKnownOfWhatWasBefore() {
    assertThat(detector.hasNoEpoch()).isTrue();
    assertThat(detector.probed(tells("1"))).isTrue();
    assertThat(detector.hasNoEpoch()).isFalse();
  }

  @Test
  void sameEpochIsNoRestartWhateverHappensInBetween() {
    detector.probed(tells("1"));

    assertThat(detector.probed(tells("1"))).isFalse();
    assertThat(detector.probed(unreachable())).isFalse();
    detector.lost();
    assertThat(detector.probed(tells("1"))).isFalse();
    assertThat(detector.answered(Optional.of("1"))).isFalse();
    assertThat(detector.answered(Optional.empty())).isFalse();
  }

  @Test
  void otherEpochIsARestartWhateverTellsIt() {
    detector.probed(tells("1"));

    assertThat(detector.answered(Optional.of("2"))).isTrue();
    assertThat(detector.probed(tells("3"))).isTrue();
    assertThat(detector.answered(Optional.of("3"))).isFalse();
  }

  @Test
  void probeOlderThanAnAnswerTellsNothing() {
    Probe old = tells("1");
    detector.probed(old);
    detector.answered(Optional.of("2"));

    assertThat(detector.probed(old)).isFalse();
    assertThat(detector.answered(Optional.of("2"))).isFalse();
  }

  @Test
  void peerThatNoLongerTellsItsEpochIsAnotherProgram() {
    detector.probed(tells("1"));

    assertThat(detector.probed(silent(true, true))).isTrue();
    assertThat(detector.hasNoEpoch()).isTrue();
  }

  @Test
  void silentPeerThatStaysInSightIsTheSame() {
    assertThat(detector.probed(silent(true, true))).isFalse();
    assertThat(detector.probed(silent(true, true))).isFalse();
    assertThat(detector.answered(Optional.empty())).isFalse();
  }

  @Test
  void silentPeerThatWasUnreachableMayHaveRestarted() {
    assertThat(detector.probed(unreachable())).isFalse();
    assertThat(detector.probed(unreachable())).isFalse();

    assertThat(detector.probed(silent(true, true))).isTrue();
    assertThat(detector.probed(silent(true, true))).isFalse();
  }

  @Test
  void silentPeerThatWasClosedOrWithoutASecretMayHaveRestarted() {
    detector.probed(silent(false, true));
    assertThat(detector.probed(silent(true, true))).isTrue();
    detector.probed(silent(true, false));
    assertThat(detector.probed(silent(true, true))).isTrue();
  }

  @Test
  void answerOfASilentPeerThatWasLostMayComeFromANewIncarnation() {
    detector.lost();

    assertThat(detector.answered(Optional.empty())).isTrue();
    assertThat(detector.answered(Optional.empty())).isFalse();
  }

  @Test
  void silentPeerThatHoldsFewerKeysThanBeforeMayHaveRestarted() {
    assertThat(detector.probed(holds(20))).isFalse();
    assertThat(detector.probed(holds(21))).isFalse();

    assertThat(detector.probed(holds(20))).isTrue();
    assertThat(detector.probed(holds(20))).isFalse();
  }

  @Test
  void fewDeletionsFromManyKeysAreNoRestart() {
    detector.probed(holds(10_000));

    assertThat(detector.probed(holds(9_000))).isFalse();
    assertThat(detector.probed(holds(4_000))).isTrue();
  }

  @Test
  void lossOfKeysCountsOnceAMinuteAndIsNotForgotten() {
    detector.probed(holds(20));
    assertThat(detector.probed(holds(10))).isTrue();
    assertThat(detector.probed(holds(5))).isFalse();

    now = now.plusSeconds(61);
    assertThat(detector.probed(holds(6))).isTrue();
    assertThat(detector.probed(holds(7))).isFalse();
  }

  private Probe holds(long keys) {
    return ReportedStatus.serving(true).keys(keys).probe(next());
  }

  private Probe tells(String epoch) {
    return ReportedStatus.serving(true).epoch(epoch).probe(next());
  }

  private Probe silent(boolean serving, boolean hasSecret) {
    SecretState secret = hasSecret ? SecretState.SYNCED : SecretState.UNKNOWN;
    return ReportedStatus.serving(serving).secret(secret).probe(next());
  }

  private Probe unreachable() {
    return new Probe(
        OptionalInt.empty(), Duration.ZERO, next(), Optional.empty(), Optional.empty());
  }

  private Instant next() {
    return now.plusMillis(probes++);
  }
}
