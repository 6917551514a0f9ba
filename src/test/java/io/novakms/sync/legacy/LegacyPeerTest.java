package io.novakms.sync.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.peer.PeerStatus;
import io.novakms.testing.ReportedStatus;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When a node takes what a legacy peer holds. */
class LegacyPeerTest {
  /** Of a clock that has no beginning. */
  private static final long NOW = -7;

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final long INCARNATION = 3;
  private static final int KEYS = 10;

  private final LegacyPeer peer = look(status(true, KEYS), null, KEYS);

  private static LegacyPeer look(PeerStatus status, LegacyPeer before, long values) {
    LegacyPeer known = before == null ? new LegacyPeer(NOW) : before;
    known.probed(null, status, values);
    return known;
  }

  private void pull(Duration took) {
    peer.started(NOW - took.toNanos());
    succeeded(Set.of());
  }

  private void succeeded(Set<AppId> refused) {
    OptionalLong refusals = OptionalLong.of(0);
    peer.succeeded(INCARNATION, refused, KEYS, refusals, MINUTE, NOW);
  }

  @Test
  void oneIsDueAtOnceAndThenOnceInAnInterval() {
    assertThat(peer.isDue(NOW)).isTrue();

    pull(Duration.ofMillis(10));

    assertThat(peer.isDue(NOW + MINUTE.toNanos() - 1)).isFalse();
    assertThat(peer.isDue(NOW + MINUTE.toNanos())).isTrue();
  }

  @Test
  void oneThatTakesLongIsDueSeldom() {
    pull(Duration.ofSeconds(10));
    assertDueAfter(Duration.ofSeconds(500));

    pull(Duration.ofMinutes(5));
    assertDueAfter(LegacyPull.PERIOD);
  }

  @Test
  void oneIsDueWhenTheNumberOfItsValuesDoesNotFit() {
    pull(Duration.ofMillis(10));
    look(status(true, KEYS + 1), peer, KEYS + 1);
    assertThat(peer.fits(KEYS + 1)).isTrue();
    assertThat(peer.isDue(NOW + MINUTE.toNanos() - 1)).isFalse();

    look(status(true, KEYS + 2), peer, KEYS + 1);

    assertThat(peer.fits(KEYS + 1)).isFalse();
    assertDueAfter(Duration.ofMillis(500));
  }

  @Test
  void numberOfItsValuesTellsOnlyForTenTimesAsLongAsItTookToGetThem() {
    OptionalLong refusals = OptionalLong.of(0);
    long end = NOW + Duration.ofMillis(100).toNanos();

    pull(Duration.ofMillis(10));

    assertThat(peer.lacksNothing(KEYS, refusals, end - 1)).isTrue();
    assertThat(peer.lacksNothing(KEYS, refusals, end)).isFalse();
  }

  @Test
  void oneIsDueInAnotherIncarnationOfTheNode() {
    pull(Duration.ZERO);
    peer.lookIn(INCARNATION);
    assertThat(peer.isDue(NOW)).isFalse();

    peer.lookIn(INCARNATION + 1);

    assertThat(peer.isDue(NOW)).isTrue();
  }

  @Test
  void whatWasRefusedIsAskedForAgain() {
    peer.started(NOW);
    succeeded(Set.of(AppId.of(7)));

    assertThat(peer.refused()).containsExactly(AppId.of(7));
    assertDueAfter(Duration.ofSeconds(30));
    succeeded(Set.of());
    assertThat(peer.refused()).isEmpty();
  }

  @Test
  void waitsAfterFailuresDoubleUpToAnHour() {
    peer.started(NOW);
    assertThat(peer.failed(NOW)).as("the first in a row").isTrue();
    assertDueAfter(Duration.ofSeconds(30));
    for (int minutes : List.of(1, 2, 4, 8, 16, 32, 60, 60)) {
      assertThat(peer.failed(NOW)).isFalse();
      assertThat(peer.isHeldOff(NOW)).isTrue();
      assertDueAfter(Duration.ofMinutes(minutes));
    }

    peer.demand();

    assertThat(peer.isDue(NOW)).isTrue();
    assertThat(peer.isHeldOff(NOW)).isFalse();
    assertThat(peer.failed(NOW)).isTrue();
    succeeded(Set.of());
    assertThat(peer.failed(NOW)).isTrue();
  }

  @Test
  void oneIsDueWhenThePeerServesAgain() {
    long later = NOW + 2 * LegacyPull.PERIOD.toNanos();
    pull(Duration.ZERO);
    assertThat(look(status(false, KEYS), peer, KEYS)).isSameAs(peer);
    assertThat(peer.isDue(later)).as("it is closed").isFalse();
    look(status(true, KEYS), peer, KEYS);
    assertThat(peer.isDue(NOW)).isTrue();

    pull(Duration.ZERO);
    peer.markUnreachable();
    assertThat(peer.isDue(later)).as("it does not answer").isFalse();
    look(status(true, KEYS), peer, KEYS);
    assertThat(peer.isDue(NOW)).isTrue();
  }

  private void assertDueAfter(Duration wait) {
    assertThat(peer.isDue(NOW + wait.toNanos() - 1)).isFalse();
    assertThat(peer.isDue(NOW + wait.toNanos())).isTrue();
  }

  private static PeerStatus status(boolean serves, long keys) {
    return ReportedStatus.serving(serves).keys(keys).status();
  }
}
