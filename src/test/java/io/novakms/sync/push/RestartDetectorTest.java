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
  private final RestartDetector incarnation = new RestartDetector();
  private int probes;
  private Instant now = Instant.ofEpochSecond(1_000_000);

  @Test
  void firstEpochIsNewsAsNothingIsKnownOfWhatWasBefore() {
    assertThat(incarnation.hasNoEpoch()).isTrue();
    assertThat(incarnation.probed(tells("1"))).isTrue();
    assertThat(incarnation.hasNoEpoch()).isFalse();
  }

  @Test
  void sameEpochIsNoRestartWhateverHappensInBetween() {
    incarnation.probed(tells("1"));

    assertThat(incarnation.probed(tells("1"))).isFalse();
    assertThat(incarnation.probed(unreachable())).isFalse();
    incarnation.lost();
    assertThat(incarnation.probed(tells("1"))).isFalse();
    assertThat(incarnation.answered(Optional.of("1"))).isFalse();
    assertThat(incarnation.answered(Optional.empty())).isFalse();
  }

  @Test
  void otherEpochIsARestartWhateverTellsIt() {
    incarnation.probed(tells("1"));

    assertThat(incarnation.answered(Optional.of("2"))).isTrue();
    assertThat(incarnation.probed(tells("3"))).isTrue();
    assertThat(incarnation.answered(Optional.of("3"))).isFalse();
  }

  @Test
  void probeOlderThanAnAnswerTellsNothing() {
    Probe old = tells("1");
    incarnation.probed(old);
    incarnation.answered(Optional.of("2"));

    assertThat(incarnation.probed(old)).isFalse();
    assertThat(incarnation.answered(Optional.of("2"))).isFalse();
  }

  @Test
  void peerThatNoLongerTellsItsEpochIsAnotherProgram() {
    incarnation.probed(tells("1"));

    assertThat(incarnation.probed(silent(true, true))).isTrue();
    assertThat(incarnation.hasNoEpoch()).isTrue();
  }

  @Test
  void silentPeerThatStaysInSightIsTheSame() {
    assertThat(incarnation.probed(silent(true, true))).isFalse();
    assertThat(incarnation.probed(silent(true, true))).isFalse();
    assertThat(incarnation.answered(Optional.empty())).isFalse();
  }

  @Test
  void silentPeerThatWasUnreachableMayHaveRestarted() {
    assertThat(incarnation.probed(unreachable())).isFalse();
    assertThat(incarnation.probed(unreachable())).isFalse();

    assertThat(incarnation.probed(silent(true, true))).isTrue();
    assertThat(incarnation.probed(silent(true, true))).isFalse();
  }

  @Test
  void silentPeerThatWasClosedOrWithoutASecretMayHaveRestarted() {
    incarnation.probed(silent(false, true));
    assertThat(incarnation.probed(silent(true, true))).isTrue();
    incarnation.probed(silent(true, false));
    assertThat(incarnation.probed(silent(true, true))).isTrue();
  }

  @Test
  void answerOfASilentPeerThatWasLostMayComeFromANewIncarnation() {
    incarnation.lost();

    assertThat(incarnation.answered(Optional.empty())).isTrue();
    assertThat(incarnation.answered(Optional.empty())).isFalse();
  }

  @Test
  void silentPeerThatHoldsFewerKeysThanBeforeMayHaveRestarted() {
    assertThat(incarnation.probed(holds(20))).isFalse();
    assertThat(incarnation.probed(holds(21))).isFalse();

    assertThat(incarnation.probed(holds(20))).isTrue();
    assertThat(incarnation.probed(holds(20))).isFalse();
  }

  @Test
  void fewDeletionsFromManyKeysAreNoRestart() {
    incarnation.probed(holds(10_000));

    assertThat(incarnation.probed(holds(9_000))).isFalse();
    assertThat(incarnation.probed(holds(4_000))).isTrue();
  }

  @Test
  void lossOfKeysCountsOnceAMinuteAndIsNotForgotten() {
    incarnation.probed(holds(20));
    assertThat(incarnation.probed(holds(10))).isTrue();
    assertThat(incarnation.probed(holds(5))).isFalse();

    now = now.plusSeconds(61);
    assertThat(incarnation.probed(holds(6))).isTrue();
    assertThat(incarnation.probed(holds(7))).isFalse();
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
