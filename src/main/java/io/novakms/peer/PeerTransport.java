package io.novakms.peer;

import io.novakms.crypto.SyncMac;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends requests to peers. No method but {@link #syncFromWorker} blocks the caller; every future
 * completes within its time limit, and cancelling it aborts the request. Safe for use by many
 * threads.
 */
public interface PeerTransport {
  /**
   * Asks {@code GET /status}: unsigned, so a hint and no proof.
   *
   * @return fails with a {@link PeerException}, which carries the HTTP status where an answer came;
   *     UNTRUSTED where it says that it is another node
   */
  CompletableFuture<PeerStatus> status(Peer peer);

  /** Returns what the sealed responses of {@code peer} have shown it to be. Sends nothing. */
  PeerKind kind(Peer peer);

  /** Returns the number in the latest statement of {@code peer}, or {@link ProtocolNumber#NONE}. */
  default int protocol(Peer peer) {
    return ProtocolNumber.NONE;
  }

  /**
   * Returns whether the peer's wallet signs its removal for a fresh challenge at {@code GET
   * /identity}, which a node does only while its own reading of the registry, after {@code block},
   * does not list it.
   *
   * @return fails with a {@link PeerException} if the peer refuses or does not respond
   */
  CompletableFuture<Boolean> confirmsRemoval(Peer peer, long block);

  /**
   * Sends {@code POST /sync}: proves possession of this node's wallet, seals {@code body} for the
   * peer's registered key, and returns the body that the peer's registered key sealed, from an
   * answer that the peer's registered wallet signed for this very request.
   *
   * @param body is sealed later, so it must not change any more
   * @param mac signs the envelope; absent only for {@code master_secret_request} (section 7)
   * @param deadline for everything, from now on; large messages extend it (see {@link Transfers})
   * @return the opened answer, an object; fails with a {@link PeerException}, or with a {@link
   *     io.novakms.tee.TeeException} where this node's own TEE does not answer
   */
  CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline);

  /**
   * As {@link #sync}, for a body that refers to the proof of the very request that carries it.
   *
   * @param body makes it from {@code x-kms-signature}, on a worker thread; is asked anew where the
   *     request is proven anew, and the last one is answered
   */
  CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline);

  /**
   * As {@link #sync}, for a caller on a worker thread that has nothing else to do: the request may
   * be signed and sealed on it, before this returns.
   */
  CompletableFuture<JsonNode> syncFromWorker(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline);

  /**
   * Returns the requests of the {@linkplain Transfers#LONG long} transfers that are running with
   * any peer. The caller must not change them.
   */
  List<JsonNode> longTransfers();

  /**
   * Returns the time since a {@linkplain Transfers#LONG long} transfer with any peer succeeded:
   * zero while one is running, and empty if there has been none.
   */
  Optional<Duration> sinceLongTransfer();
}
