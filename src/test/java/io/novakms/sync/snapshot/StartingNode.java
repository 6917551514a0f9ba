package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.SECRET;

import io.novakms.model.NotReady;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.store.TestStores;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The first member of a cluster, before its gate opens. Pages have ten records. */
final class StartingNode {
  private static final Duration ATTEMPT = Duration.ofSeconds(10);

  final TestCluster cluster;
  final Replica node;
  final SnapshotPull pull;
  final SyncContext context;
  final List<ObjectNode> requests = new ArrayList<>();

  /** Sees each request with its response, which it may change, or lose by throwing. */
  BiConsumer<ObjectNode, ObjectNode> onResponse = (request, response) -> {};

  /** The number of records in the responses that arrived. */
  int received;

  StartingNode(int members) {
    cluster = new TestCluster(members, Replica.settings(10, 50 << 20)).acquainted();
    node = cluster.get(0);
    node.restartWithoutSnapshot(Origin.SYNCED);
    node.serving = false;
    node.verified = true;
    context =
        node.context(
            new InstantTimeouts(() -> cluster.time.advance(ATTEMPT)),
            observed(cluster.network.from(node.wallet)));
    var parts = node.graph.replication();
    pull =
        new SnapshotPull(
            context, parts.intake, parts.transfers, node.graph.secret()::status, ATTEMPT);
    pull.prepare(SECRET);
    node.know(cluster.peersOf(node));
    cluster.network.sent.clear();
  }

  static void copy(Replica from, Replica to) {
    Replica.changes(from.store)
        .forEach(one -> TestStores.recordsOf(to.store).merge(one.app(), one.record(), from.wallet));
  }

  /** Runs the attempt of one tick, and returns why the gate stays closed. */
  Optional<String> attempt() {
    return pull.missing(SECRET, cluster.peersOf(node)).map(NotReady::detail);
  }

  /** Returns how many pages of records were asked for. */
  long pages() {
    return requests.stream().filter(one -> one.has("cursor") && !one.has("no_records")).count();
  }

  private PeerTransport observed(PeerTransport real) {
    return new ScriptedPeers(
            real::status,
            (peer, request, mac, time) -> {
              requests.add(request);

              CompletableFuture<JsonNode> call = real.sync(peer, request, mac, time);
              CompletableFuture<JsonNode> seen = call.thenApply(json -> arrive(request, json));
              seen.whenComplete((json, failure) -> call.cancel(true));
              return seen;
            })
        .ofKinds(real::kind);
  }

  private JsonNode arrive(ObjectNode request, JsonNode response) {
    onResponse.accept(request, (ObjectNode) response);
    received += response.path("data").valueStream().mapToInt(JsonNode::size).sum();
    return response;
  }
}
