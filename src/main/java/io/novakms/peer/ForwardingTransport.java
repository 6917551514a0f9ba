package io.novakms.peer;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A transport that passes calls on to another one. Subclasses send the ordinary sync requests. */
public abstract class ForwardingTransport implements PeerTransport {
  protected final PeerTransport transport;

  /** Wraps {@code transport}. */
  protected ForwardingTransport(PeerTransport transport) {
    this.transport = transport;
  }

  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    return transport.status(peer);
  }

  @Override
  public PeerKind kind(Peer peer) {
    return transport.kind(peer);
  }

  @Override
  public int protocol(Peer peer) {
    return transport.protocol(peer);
  }

  @Override
  public CompletableFuture<Boolean> confirmsRemoval(Peer peer, long block) {
    return transport.confirmsRemoval(peer, block);
  }

  @Override
  public CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline) {
    return transport.syncProven(peer, body, deadline);
  }

  @Override
  public List<JsonNode> longTransfers() {
    return transport.longTransfers();
  }

  @Override
  public Optional<Duration> sinceLongTransfer() {
    return transport.sinceLongTransfer();
  }
}
