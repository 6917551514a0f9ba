package io.novakms.peer;

import io.novakms.crypto.SyncMac;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A transport that adds fields to the sync requests of another one, and reads the responses before
 * the caller does. Proven requests and all other calls pass unchanged.
 */
public abstract class AmendingTransport extends ForwardingTransport {
  /** Wraps {@code transport}. */
  protected AmendingTransport(PeerTransport transport) {
    super(transport);
  }

  /** Sends {@code body}, or an amended copy of it, with {@code send}, and returns the response. */
  protected abstract CompletableFuture<JsonNode> exchange(
      Peer peer, ObjectNode body, Function<ObjectNode, CompletableFuture<JsonNode>> send);

  @Override
  public final CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return exchange(peer, body, request -> transport.sync(peer, request, mac, deadline));
  }

  @Override
  public final CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return exchange(peer, body, request -> transport.syncFromWorker(peer, request, mac, deadline));
  }
}
