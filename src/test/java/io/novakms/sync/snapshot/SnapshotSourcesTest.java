package io.novakms.sync.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.sync.TestCluster;
import io.novakms.sync.snapshot.SnapshotTransfer.End;
import io.novakms.sync.snapshot.SnapshotTransfer.Outcome;
import io.novakms.testing.ReportedStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which peer is asked next for a snapshot, and what is said where none gives it. */
class SnapshotSourcesTest {
  private final TestCluster cluster = new TestCluster(3);
  private final PeerSet peers = cluster.peersOf(cluster.get(0));
  private final Peer one = List.copyOf(peers.peers()).get(0);
  private final Peer other = List.copyOf(peers.peers()).get(1);
  private final SnapshotSources sources = new SnapshotSources();

  @Test
  void singlePeerIsNamedInTheSingular() {
    TestCluster pair = new TestCluster(2);

    assertThat(sources.endOfAttempt(pair.peersOf(pair.get(0))).detail())
        .contains("of 1 peer tried");
  }

  @Test
  void aNewRoundBeginsWhenAllWereTried() {
    sources.failed(one, "down");
    assertThat(sources.endOfAttempt(peers).detail()).contains("1 of 2 peers tried", "down");
    assertThat(untried()).containsExactly(other);
    sources.failed(other, "closed");
    PeerStatus waits = ReportedStatus.serving(false).reason(Reason.AWAITING_SNAPSHOT).status();
    sources.reported(one, waits);
    sources.reported(other, waits);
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
    sources.reported(one, ReportedStatus.serving(true).status());
    assertThat(sources.noneServes(peers)).isFalse();

    sources.endOfAttempt(peers);
    sources.failed(one, "down");
    sources.failed(other, "down");
    assertThat(sources.noneServes(peers)).isTrue();
  }

  @Test
  void aSnapshotThatIsTooLargeIsToldWhenAllWereTriedAndThenUntilItIsNoMore() {

    sources.ended(one, end(Outcome.TOO_LARGE));

    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);
    sources.failed(other, "down");

    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.SNAPSHOT_TOO_LARGE);
    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.SNAPSHOT_TOO_LARGE);
    sources.ended(one, end(Outcome.FAILED));
    assertThat(sources.endOfAttempt(peers).reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);
  }

  private List<Peer> untried() {
    return sources.untried(peers, cluster.get(0).wallet);
  }

  private static End end(Outcome outcome) {
    return new End(outcome, "it ended");
  }
}
