package io.novakms.sync.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.ChangeFeed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a node compares with a peer again, and what it remembers of the last time. */
class PeerRepairTest {
  private static final Duration INTERVAL = Duration.ofSeconds(60);
  private static final Duration TIME = Duration.ofSeconds(120);

  /** Of a clock that has no beginning. */
  private static final long NOW = -7;

  private static final long LATER = NOW + TIME.toNanos();

  private final PeerRepair peer = new PeerRepair(NOW);

  @Test
  void aNewPeerIsDueAtOnce() {
    assertThat(peer.isDue(NOW - 1)).isFalse();
    assertThat(peer.isDue(NOW)).isTrue();
    assertThat(peer.isFailing()).isFalse();
    assertThat(peer.deliveredTo()).isEqualTo(ChangeFeed.START);
  }

  @Test
  void recordsAreExchangedOnlyByACompleteComparisonAfterTheirDelivery() {
    for (boolean isComplete : List.of(true, false, true)) {
      assertThat(peer.exchangedTo()).isEqualTo(ChangeFeed.START);
      peer.begin(null, NOW);
      peer.ended(new RepairSession.Result(false, isComplete, true, 1, true), 7, LATER);
    }
    assertThat(peer.exchangedTo()).isEqualTo(7);
  }

  @Test
  void waitsAfterFailuresDoubleUpToAnInterval() {
    assertThat(peer.failed(NOW, INTERVAL)).as("the first in a row").isTrue();
    assertDueAfter(Duration.ofSeconds(5));
    for (int seconds : List.of(10, 20, 40, 60, 60)) {
      assertThat(peer.failed(NOW, INTERVAL)).isFalse();
      assertDueAfter(Duration.ofSeconds(seconds));
    }
    assertThat(peer.isFailing()).isTrue();

    peer.demand(NOW);

    assertThat(peer.isDue(NOW)).isTrue();
    assertThat(peer.isFailing()).isFalse();
    assertThat(peer.failed(NOW, INTERVAL)).isTrue();
  }

  @Test
  void aPeerThatHoldsTheSameHasAllUpToThen() {
    peer.equalAt(5, true, NOW, LATER);
    peer.equalAt(3, true, NOW, LATER);

    assertThat(peer.deliveredTo()).isEqualTo(5);
    assertThat(peer.isDue(LATER - 1)).isFalse();
    assertThat(peer.isDue(LATER)).isTrue();
    assertThat(peer.isInSync(LATER, TIME)).isTrue();
    assertThat(peer.isInSync(LATER + 1, TIME)).isFalse();

    peer.equalAt(6, false, NOW, LATER);
    assertThat(peer.isInSync(NOW, TIME)).as("it has not caught up").isFalse();
  }

  @Test
  void aComparisonSaysWhatItFound() {
    peer.failed(NOW, INTERVAL);
    peer.begun = NOW;
    peer.ended(new RepairSession.Result(false, true, true, 2, true), 9, LATER);

    assertThat(peer.isFailing()).isFalse();
    assertThat(peer.isDiffering()).isTrue();
    assertThat(peer.deliveredTo()).isEqualTo(9);
    assertThat(peer.isDue(LATER - 1)).isFalse();
    assertThat(peer.isInSync(LATER, TIME)).isTrue();
    assertThat(peer.isInSync(LATER + 1, TIME)).isFalse();

    peer.equalAt(9, true, NOW, LATER);
    assertThat(peer.isDiffering()).isFalse();
  }

  @Test
  void whatWasRefusedOrIsOfOneThatHasNotCaughtUpDoesNotCount() {
    peer.ended(new RepairSession.Result(false, true, false, 0, false), 9, LATER);

    assertThat(peer.isDiffering()).isFalse();
    assertThat(peer.deliveredTo()).isEqualTo(ChangeFeed.START);
    assertThat(peer.isInSync(NOW, TIME)).isFalse();

    peer.ended(new RepairSession.Result(false, false, true, 0, true), 9, LATER);
    assertThat(peer.isInSync(NOW, TIME)).as("it lacks something").isFalse();
  }

  private void assertDueAfter(Duration wait) {
    assertThat(peer.isDue(NOW + wait.toNanos() - 1)).isFalse();
    assertThat(peer.isDue(NOW + wait.toNanos())).isTrue();
  }
}
