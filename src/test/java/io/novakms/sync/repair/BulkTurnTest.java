package io.novakms.sync.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.store.MergeOutcome;
import io.novakms.store.TestStores;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Comparisons that run at the same time do not move the same records. */
class BulkTurnTest {
  private static final int RECORDS = 100;

  private final TestCluster cluster = new TestCluster(3);

  @Test
  void nodeThatLacksMuchReceivesItAboutOnce() {
    cluster.settle();
    cluster.pass(Replica.INTERVAL);
    Replica behind = cluster.get(0);
    Replica writer = new TestCluster(1).get(0);
    for (int i = 0; i < RECORDS; i++) {
      var record = writer.put("key-" + i, "x".repeat(20_000));
      // No push returns a record to the member that it came from.
      TestStores.recordsOf(cluster.get(1).store).merge(Replica.APP, record, behind.wallet);
      TestStores.recordsOf(cluster.get(2).store).merge(Replica.APP, record, behind.wallet);
    }

    for (Replica replica : cluster.replicas) {
      replica.reopen();
      replica.tick(cluster.peersOf(replica));
    }
    cluster.tasks.runAll();

    assertThat(behind.contents()).hasSize(RECORDS);
    var outcomes = behind.graph.replication().intake.outcomes();
    assertThat(Stream.of(MergeOutcome.values()).mapToLong(one -> outcomes.of(one.code())).sum())
        .isLessThan(RECORDS * 5 / 4);
  }

  @Test
  void holderThatKeepsSendingHoldsOthersBackForABoundedTime() {
    BulkTurn turn = new BulkTurn(cluster.time);
    for (long i = BulkTurn.LONGEST.dividedBy(TestCluster.TICK); i > 0; i--) {
      turn.release("holder");
      turn.take("holder");
      assertThat(turn.take("other")).isFalse();
      cluster.time.advance(TestCluster.TICK);
    }

    assertThat(turn.take("other")).isTrue();
  }

  @Test
  void silentHolderLosesItsTurn() {
    BulkTurn turn = new BulkTurn(cluster.time);
    turn.take("holder");

    cluster.time.advance(BulkTurn.IDLE);

    assertThat(turn.take("other")).isTrue();
  }

  @Test
  void laterTransferGetsATurnOfItsOwn() {
    BulkTurn turn = new BulkTurn(cluster.time);
    turn.take("former");
    cluster.time.advance(BulkTurn.LONGEST);

    turn.take("holder");

    assertThat(turn.take("other")).isFalse();
  }

  @Test
  void turnsOfAFormerMemberAreForgotten() {
    Replica node = cluster.acquainted().get(0);
    TransferState transfers = node.graph.replication().transfers;
    List<Wallet> peers = List.of(cluster.get(1).wallet, cluster.get(2).wallet);
    peers.forEach(peer -> transfers.link(peer).outgoing().take("holder"));

    cluster.members.remove(2);
    cluster.tick(node);

    assertThat(peers)
        .map(peer -> transfers.link(peer).outgoing().isHeldAgainst("other"))
        .containsExactly(true, false);
  }

  @Test
  void comparisonThatYieldedIsRepeatedSoon() {
    cluster.members.remove(2);
    Replica node = cluster.get(0);
    Replica peer = cluster.get(1);
    cluster.settle(node, peer);
    peer.put("key", "v");
    node.graph.replication().transfers.incoming.take("another comparison");
    node.reopen();
    cluster.tick(node);
    assertThat(node.get("key")).isNull();

    cluster.tickAfter(BulkTurn.IDLE, node);

    assertThat(node.get("key")).isEqualTo("v");
  }
}
