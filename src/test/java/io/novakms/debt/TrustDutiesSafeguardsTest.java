package io.novakms.debt;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.SyncMac;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.JournalPosition;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerStatus;
import io.novakms.quorum.Members;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.trust.Directory;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Which snapshots end the debt of a node that has started empty. */
class TrustDutiesSafeguardsTest {
  private final TestCluster cluster = TestCluster.immediate(2);
  private final Replica node = cluster.get(0);
  private final Replica giver = cluster.get(1);

  @BeforeEach
  void startEmpty() {
    node.restartWithoutSnapshot(Origin.SYNCED);
    node.graph.trustDuties().begin(Replica.SECRET);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void snapshotOfADebtorEndsNoEmptyStart(long loss, boolean remains) {
    cluster.network.add(new ReportingHost(giver, loss));

    assertThat(pull()).isEmpty();

    assertThat(trust().isEmptyStart()).isEqualTo(remains);
  }

  @Test
  void emptyStartLastsWhileNoSnapshotArrives() {
    giver.up = false;

    assertThat(pull()).map(NotReady::reason).contains(Reason.AWAITING_SNAPSHOT);

    assertThat(trust().isEmptyStart()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"true, false, false", "false, false, true", "true, true, true"})
  void snapshotReplacesALostJournalOnlyIfAllOthersAreLegacyMembers(
      boolean isUp, boolean hasCurrentMember, boolean remains) {
    FoundJournals none = new FoundJournals(FoundJournals.Reading.COMPLETE, 0, List.of(), Map.of());
    node.graph.trust().apply(new TrustEvent.Read(new Directory(none, Set.of(), 9)));
    node.graph
        .trust()
        .apply(new TrustEvent.Reported(giver.wallet, new JournalPosition(7, 0, 1, 0)));
    node.catchUp.know(
        new Members(hasCurrentMember ? Set.of(wallet(3)) : Set.of(), Set.of(giver.wallet)));
    giver.up = isUp;

    pull();

    assertThat(trust().isLost()).isEqualTo(remains);
  }

  @Test
  void nextTickAcceptsTheEmptyStartOfANodeThatHasServedApps() {
    node.reopen();

    node.graph.trustDuties().begin(Replica.SECRET);

    assertThat(trust().isEmptyStart()).isFalse();
  }

  private Optional<NotReady> pull() {
    return node.graph.trustDuties().missingSnapshot(Replica.SECRET, cluster.peersOf(node));
  }

  private Trust trust() {
    return node.graph.trust().current();
  }

  /** A replica whose responses report {@code loss}. */
  private record ReportingHost(Replica replica, long loss) implements FakeNetwork.Host {
    @Override
    public Wallet wallet() {
      return replica.wallet;
    }

    @Override
    public boolean isUp() {
      return replica.isUp();
    }

    @Override
    public long maxPayloadBytes() {
      return replica.maxPayloadBytes();
    }

    @Override
    public PeerStatus status() {
      return replica.status();
    }

    @Override
    public ObjectNode answer(Wallet from, ObjectNode inner, SyncMac mac) {
      ObjectNode response = replica.answer(from, inner, mac);
      response.putObject("process").put("id", "0".repeat(32)).put("loss", loss);
      return response;
    }
  }
}
