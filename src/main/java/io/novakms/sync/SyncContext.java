package io.novakms.sync;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Transfers;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What everything needs that asks peers by itself: pushes, comparisons and snapshots.
 *
 * @param self this node's wallet
 * @param transport asks a peer
 * @param current returns the interval and the limits; the interval may change
 * @param requestTime how long one request may take: {@code PEER_REQUEST_TIMEOUT_SECONDS}
 * @param scheduler does the work, and waits for answers
 * @param ticker measures time
 * @param catchUp whether this node has caught up; is told what was merged
 */
public record SyncContext(
    Supplier<Wallet> self,
    PeerTransport transport,
    Supplier<KmsConfig.Sync> current,
    Duration requestTime,
    Scheduler scheduler,
    Ticker ticker,
    CatchUp catchUp) {
  /** Returns the interval and the limits that are in effect now. */
  public KmsConfig.Sync settings() {
    return current.get();
  }

  /** As {@link #tryAsk}, for an answer that comes in {@link #requestTime}. */
  public CompletableFuture<JsonNode> ask(Peer peer, ObjectNode request, VerifiedSecret secret) {
    return tryAsk(peer, request, secret, requestTime);
  }

  /** Sends a request that {@code secret} authenticates. Never throws: the future fails instead. */
  public CompletableFuture<JsonNode> tryAsk(
      Peer peer, ObjectNode request, VerifiedSecret secret, Duration time) {
    return Failures.caught(
        () -> transport.sync(peer, request, Optional.of(secret.syncMac()), time));
  }

  /**
   * Returns whether a request that was sent at {@code begun} should have ended by itself. It may
   * have been queued behind this node's last long transfer, so its time counts from the end of that
   * one, which adds at most {@link Transfers#MAX_EXTENSION}.
   */
  public boolean hangs(long begun) {
    long waited = ticker.nanos() - begun;
    long excused = transport.sinceLongTransfer().map(since -> waited - since.toNanos()).orElse(0L);
    long extension = Math.max(0, Math.min(excused, Transfers.MAX_EXTENSION.toNanos()));
    return waited - extension >= 2 * requestTime.toNanos();
  }
}
