package io.novakms.sync.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.TransferJson;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Transfers;
import io.novakms.store.TestStores;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.sync.repair.RepairSession.Result;
import io.novakms.sync.repair.RepairSession.Scope;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** When a comparison leaves records to another transfer, and what it reports in that case. */
class RepairSessionTest {
  private static final String BULK = "x".repeat(Transfers.BULK_BYTES);

  private final TestCluster cluster = new TestCluster(2).acquainted();
  private final Replica node = cluster.get(0);
  private final Replica peer = cluster.get(1);
  private final TransferState transfers = node.graph.replication().transfers;
  private final BulkTurn outgoing = transfers.link(peer.wallet).outgoing();
  private final ObjectNode peerStatus =
      JsonNodeFactory.instance.objectNode().put("service_available", true);
  private final List<Long> askedBytes = new ArrayList<>();
  private BiConsumer<ObjectNode, ObjectNode> onResponse = (request, response) -> {};
  private RepairSession session;

  @ParameterizedTest
  @CsvSource({
    "ALWAYS, true, true",
    "COPY, false, true",
    "CATCHING_UP, false, true",
    "SERVING_PEER, false, false",
    "SMALL_DIFFERENCE, false, false"
  })
  void busyPeerGetsRecordsOnlyIfACallerWaitsForThat(
      Scope scope, boolean isSent, boolean isComplete) {
    node.put("ours", "v");
    onResponse = (request, response) -> TransferJson.markBusy(response);

    Result result = compare(scope);

    assertThat(peer.get("ours") != null).isEqualTo(isSent).isEqualTo(result.isDelivered());
    assertThat(session.isPostponed()).isEqualTo(!isSent);
    assertThat(result.isComplete()).isEqualTo(isComplete);
  }

  @ParameterizedTest
  @CsvSource({"ALWAYS, true", "COPY, true", "CATCHING_UP, false", "SERVING_PEER, false"})
  void onlyACopyTakesRecordsBesideAnotherTransfer(Scope scope, boolean isTaken) {
    peer.put("theirs", "v");
    transfers.incoming.take("another comparison");

    Result result = compare(scope);

    assertThat(node.get("theirs") != null).isEqualTo(isTaken).isEqualTo(result.isComplete());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyBulkWaitsForAnotherComparisonThatSendsToThePeer(boolean isBulk) {
    node.put("ours", isBulk ? BULK : "v");
    outgoing.take("another comparison");

    Result result = compare(Scope.CATCHING_UP);

    assertThat(peer.get("ours") != null).isEqualTo(!isBulk).isEqualTo(result.isDelivered());
  }

  @Test
  void comparisonHoldsBothTurnsUntilItEnds() {
    node.put("ours", BULK);
    peer.put("theirs", BULK);
    List<Long> heldTurns = new ArrayList<>();
    onResponse = (request, response) -> heldTurns.add(heldTurns());

    compare(Scope.CATCHING_UP);

    assertThat(heldTurns).startsWith(0L).endsWith(2L);
    assertThat(heldTurns()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"CATCHING_UP, true", "SERVING_PEER, false", "SMALL_DIFFERENCE, false"})
  void closedPeerGetsNoRecordsFromAComparisonThatCanWait(Scope scope, boolean isSent) {
    node.put("ours", "v");
    peerStatus.put("service_available", false);

    Result result = compare(scope);

    assertThat(peer.get("ours") != null).isEqualTo(isSent).isEqualTo(result.isDelivered());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void equalStoreConfirmsDeliveryUnlessThePeerHasLostData(boolean hasLostData) {
    onResponse = (request, response) -> response.put("vouches", false);
    peerStatus.put("service_available", false);
    if (hasLostData) {
      peerStatus.put("data_problem", "its journal is missing");
    }

    assertThat(compare(Scope.SERVING_PEER).isDelivered()).isEqualTo(!hasLostData);
  }

  @ParameterizedTest
  @CsvSource({
    "SMALL_DIFFERENCE, 3, true",
    "SMALL_DIFFERENCE, 300, false",
    "SERVING_PEER, 300, true"
  })
  void largeDifferenceIsOutsideOnlyTheNarrowestScope(Scope scope, int records, boolean isSent) {
    node.fill(records);

    assertThat(compare(scope).isDelivered()).isEqualTo(isSent);
    assertThat(peer.contents()).hasSize(isSent ? records : 0);
  }

  @Test
  void recordThatALoadingPeerDeclinesIsLeftToItsTransfer() {
    node.put("ours", "v");
    onResponse = (request, response) -> peer.graph.replication().transfers.reportLoading("copying");

    assertThat(compare(Scope.ALWAYS).isDelivered()).isFalse();
    assertThat(session.hasYielded()).isTrue();
    assertThat(peer.contents()).isEmpty();
  }

  @Test
  void recordThatThePeerRejectsIsNeitherDeliveredNorPostponed() {
    node.clock.offset(Duration.ofMinutes(5));
    node.put("of the future", "v");

    for (int comparison = 0; comparison < 2; comparison++) {
      assertThat(compare(Scope.SERVING_PEER).isDelivered()).isFalse();
      assertThat(session.isPostponed()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "buckets, TIMED_OUT, 256, 512",
    "data, TIMED_OUT, 256, 512",
    "ranges, TIMED_OUT, 1024, 1024",
    "buckets, UNREACHABLE, 1024, 1024"
  })
  void messagesShrinkOnlyIfRecordsTimedOutAndThenGrowAgain(
      String field, Fault fault, long nextKib, long laterKib) {
    node.put("ours", "v");
    onResponse =
        (request, response) -> {
          if (request.has(field)) {
            throw PeerFaults.of(fault);
          }
        };
    assertThatThrownBy(() -> compare(Scope.ALWAYS)).hasCauseInstanceOf(PeerException.class);
    TestStores.recordsOf(peer.store).merge(Replica.APP, node.put("ours", "v"), node.wallet);
    onResponse = (request, response) -> {};
    askedBytes.clear();

    for (String key : List.of("next", "later")) {
      peer.put(key, "v");
      compare(Scope.ALWAYS);
    }

    assertThat(askedBytes).containsExactly(nextKib << 10, laterKib << 10);
  }

  private long heldTurns() {
    return Stream.of(transfers.incoming, outgoing)
        .filter(turn -> turn.isHeldAgainst("another comparison"))
        .count();
  }

  private Result compare(Scope scope) {
    PeerTransport network = cluster.network.from(node.wallet);
    PeerStatus status = PeerStatus.of(peerStatus.objectNode().set("node", peerStatus));
    PeerTransport observed =
        new ScriptedPeers(
            to -> CompletableFuture.completedFuture(status),
            (to, request, mac, time) ->
                network.sync(to, request, mac, time).thenApply(json -> arrive(request, json)));
    session =
        new RepairSession(
            node.context(TestParts.scheduler(Runnable::run), observed),
            node.graph.replication().repaired,
            cluster.peersOf(node).peer(peer.wallet).orElseThrow(),
            Replica.SECRET,
            scope);
    return session.run().getNow(null);
  }

  private JsonNode arrive(ObjectNode request, JsonNode response) {
    if (request.has("max_bytes")) {
      askedBytes.add(request.get("max_bytes").longValue());
    }
    onResponse.accept(request, (ObjectNode) response);
    return response;
  }
}
