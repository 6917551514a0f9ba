package io.novakms.testing;

import io.novakms.crypto.SyncMac;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A transport of a test, without long transfers and confirmed removals. */
public interface TestTransport extends PeerTransport {
  @Override
  default CompletableFuture<Boolean> confirmsRemoval(Peer peer, long block) {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  default CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return sync(peer, body, mac, deadline);
  }

  @Override
  default List<JsonNode> longTransfers() {
    return List.of();
  }

  @Override
  default Optional<Duration> sinceLongTransfer() {
    return Optional.empty();
  }
}
