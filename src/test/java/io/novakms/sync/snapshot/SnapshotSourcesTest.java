package io.novakms.sync.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.sync.TestCluster;
import io.novakms.sync.snapshot.SnapshotDownload.End;
import io.novakms.sync.snapshot.SnapshotDownload.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which peer is asked next for a snapshot, and what is said where none gives it. */
class SnapshotSourcesTest {
  private static final Duration ENOUGH = Duration.ofSeconds(5);

  private final TestCluster cluster = new TestCluster(3);
  private final PeerSet peers = cluster.peersOf(cluster.get(0));
  private final Peer one = List.copyOf(peers.peers()).get(0);
  private final Peer other = List.copyOf(peers.peers()).get(1);
  private final SnapshotSources sources = new SnapshotSources();

  @Test
  void aPeerThatGaveAPartIsFirst() {
    sources.goOnAt(other, "here");
    assertThat(untried()).containsExactly(other, one);
    sources.goOnAt(one, "there");
    sources.ended(other, end(Outcome.FAILED), true, ENOUGH);

    assertThat(untried()).containsExactly(one);
    assertThat(sources.cursor(other)).as("a fault that ends").contains("here");
    sources.ended(one, end(Outcome.FAILED_FOR_GOOD), true, ENOUGH);
    assertThat(sources.cursor(one)).isEmpty();
  }

  @Test
  void aDownloadThatIsCutShortGoesOnTenTimesAtMost() {
    for (int times = 1; times < 10; times++) {
      sources.ended(one, end(Outcome.OUT_OF_TIME), true, ENOUGH);
      assertThat(untried()).contains(one);
    }
    sources.ended(one, end(Outcome.OUT_OF_TIME), true, ENOUGH);
    assertThat(untried()).containsExactly(other);
  }

  @Test
  void aDownloadThatBeganTooLateCountsForNothing() {
    for (int times = 0; times < 20; times++) {
      sources.ended(one, end(Outcome.OUT_OF_TIME), false, ENOUGH);
    }

    assertThat(untried()).contains(one);
  }

  @Test
  void anAnswerThatWasWaitedForLongEnoughIsAFault() {
    sources.ended(one, new End(Outcome.LATE, "late", ENOUGH.minusNanos(1)), true, ENOUGH);
    assertThat(untried()).contains(one);
    sources.ended(one, new End(Outcome.LATE, "late", ENOUGH), true, ENOUGH);
    assertThat(untried()).containsExactly(other);
  }

  @Test
  void aNewRoundBeginsWhenAllWereTried() {
    sources.failed(one, "down");
    assertThat(sources.endOfAttempt(peers).detail()).contains("1 of 2 peers tried", "down");
    assertThat(untried()).containsExactly(other);
    sources.failed(other, "closed");
    sources.waits(one);
    sources.waits(other);
    assertThat(sources.noneServes(peers)).isTrue();
    assertThat(sources.allWait(peers)).isTrue();

    assertThat(sources.endOfAttempt(peers).detail()).contains("2 of 2 peers tried", "closed");

    assertThat(untried()).hasSize(2);
    sources.failed(one, "down");
    sources.failed(other, "down");
    assertThat(sources.allWait(peers)).as("as said in this round").isFalse();
  }

  @Test
  void oneThatServesMayHaveIt() {
    sources.failed(one, "refused");
    sources.failed(other, "refused");
    sources.oneServes();
    assertThat(sources.noneServes(peers)).isFalse();

    sources.endOfAttempt(peers);
    sources.failed(one, "down");
    sources.failed(other, "down");
    assertThat(sources.noneServes(peers)).isTrue();
  }

  @Test
  void aSnapshotThatIsTooLargeIsToldWhenAllWereTriedAndThenUntilItIsNoMore() {
    sources.goOnAt(one, "here");
    sources.ended(one, end(Outcome.TOO_LARGE), true, ENOUGH);
    assertThat(sources.cursor(one)).isEmpty();
    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);
    sources.failed(other, "down");

    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.SNAPSHOT_TOO_LARGE);
    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.SNAPSHOT_TOO_LARGE);
    sources.ended(one, end(Outcome.FAILED), true, ENOUGH);
    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);
  }

  @Test
  void formerMembersAreForgotten() {
    sources.goOnAt(one, "here");
    sources.goOnAt(other, "there");
    cluster.members.removeIf(member -> member.wallet.equals(one.wallet()));
    sources.retain(cluster.peersOf(cluster.get(0)));
    assertThat(sources.cursor(one)).isEmpty();
    assertThat(sources.cursor(other)).contains("there");
  }

  private List<Peer> untried() {
    return sources.untried(peers, cluster.get(0).wallet);
  }

  private static End end(Outcome outcome) {
    return new End(outcome, "it ended", Duration.ZERO);
  }
}
