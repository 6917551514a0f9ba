package io.novakms.sync.repair;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecordData;
import io.novakms.message.RepairRequest;
import io.novakms.message.TransferJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.Transfers;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** How a node keeps several peers from sending it the same records. */
class RepairHandlerTest {
  private final TestCluster cluster = new TestCluster(3).acquainted();
  private final Replica node = cluster.get(0);
  private final Replica sender = cluster.get(1);
  private final Replica other = cluster.get(2);
  private final TransferState transfers = node.graph.replication().transfers;

  @ParameterizedTest
  @ValueSource(ints = {1, Transfers.BULK_BYTES})
  void bulkFromOnePeerMakesTheNodeBusyForTheOthers(int bytes) {
    sender.put("key", "x".repeat(bytes));

    ask(sender, recordsOf(sender));

    assertThat(isBusyFor(sender)).isFalse();
    assertThat(isBusyFor(other)).isEqualTo(bytes > 1);
  }

  @Test
  void bulkWithoutANewRecordTakesNoTurn() {
    node.put("key", "x".repeat(Transfers.BULK_BYTES));

    ask(sender, recordsOf(node));

    assertThat(isBusyFor(other)).isFalse();
  }

  @Test
  void onlyTheEqualDigestOfItsHolderEndsTheTurn() {
    transfers.incoming.take(sender.wallet);

    ask(other, digest(0));
    ask(sender, digest(1));
    assertThat(isBusyFor(other)).isTrue();

    ask(sender, digest(0));
    assertThat(isBusyFor(other)).isFalse();
  }

  @Test
  void loadingNodeIsBusy() {
    transfers.reportLoading("copying");

    assertThat(isBusyFor(sender)).isTrue();
  }

  @Test
  void loadingNodePutsOffOnlyADifferingPeerThatHasCaughtUp() {
    transfers.reportLoading("copying");

    assertRefusedAs(Kind.UNAVAILABLE, () -> ask(sender, digest(1)));
    assertThat(ask(sender, digest(0)).has("ranges")).isFalse();
    assertThat(
            ask(sender, RepairRequest.ofDigest(1, Optional.of(sender.catchUp.own()))).has("ranges"))
        .isTrue();
  }

  private boolean isBusyFor(Replica peer) {
    return TransferJson.isBusy(ask(peer, RepairRequest.ofRanges(List.of(0))));
  }

  private ObjectNode ask(Replica from, RepairRequest request) {
    return node.answer(from.wallet, request.toJson(), Replica.SECRET.syncMac());
  }

  /** Returns the request of a peer that has caught up. The sum of an empty store is 0. */
  private static RepairRequest digest(long sum) {
    return RepairRequest.ofDigest(sum, Optional.empty());
  }

  private static RepairRequest recordsOf(Replica holder) {
    return RepairRequest.ofRecords(RecordData.of(Replica.changes(holder.store)), List.of());
  }
}
