package io.novakms.sync;

import io.novakms.journal.JournalPosition;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Has members confirm in a sealed response that they have caught up, which their unsigned status
 * only claims. Thread-safe.
 *
 * @param requestTime the time limit of one request between nodes
 */
public record CaughtUpPoll(
    PeerTransport transport, Supplier<Wallet> self, Scheduler scheduler, Duration requestTime) {
  /** The field of the request that asks for {@link #HEARD}. */
  public static final String ASKS_POSITION = "asks_position";

  /** The field of the response with the position of the caller's journal. */
  public static final String HEARD = "heard";

  /**
   * One member's confirmation.
   *
   * @param heard how far this node's journal reached when the member last heard of it; empty if it
   *     does not know this node to have been a member with that journal ever since
   */
  public record Confirmation(Optional<JournalPosition> heard) {}

  /**
   * Asks all of {@code peers} at once, and returns the confirmations that come in time. A native
   * member can't state it, so its sealed response alone counts.
   */
  public List<Confirmation> confirmations(VerifiedSecret secret, List<Peer> peers) {
    List<CompletableFuture<Optional<Confirmation>>> calls =
        peers.stream().map(peer -> ask(secret, peer)).toList();
    Waits.atMost(requestTime, Waits.all(calls.stream()), scheduler);
    return calls.stream().flatMap(call -> call.getNow(Optional.empty()).stream()).toList();
  }

  private CompletableFuture<Optional<Confirmation>> ask(VerifiedSecret secret, Peer peer) {
    ObjectNode request =
        ProvenTransport.emptyPush(self.get(), Optional.empty()).put(ASKS_POSITION, true);
    return transport
        .sync(peer, request, Optional.of(secret.syncMac()), requestTime)
        .handle((response, failure) -> failure == null ? read(response) : Optional.empty());
  }

  private static Optional<Confirmation> read(JsonNode response) {
    boolean isCaughtUp =
        HolderStatement.state(response)
            .map(HolderStatement.State::isCaughtUp)
            .orElse(PeerKinds.shownBy(response) == PeerKind.NATIVE);
    Optional<JournalPosition> heard = JournalPosition.parse(response.path(HEARD).asString(""));
    return isCaughtUp ? Optional.of(new Confirmation(heard)) : Optional.empty();
  }
}
