package io.novakms.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Transfers;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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

  /**
   * Sends a request that {@code secret} authenticates; the answer comes in {@link #requestTime}.
   */
  public CompletableFuture<JsonNode> ask(Peer peer, ObjectNode request, VerifiedSecret secret) {
    return transport.sync(peer, request, Optional.of(secret.syncMac()), requestTime);
  }

  /** Sends a request that {@code secret} authenticates. Never throws: the future fails instead. */
  public CompletableFuture<JsonNode> tryAsk(
      Peer peer, ObjectNode request, VerifiedSecret secret, Duration time) {
    try {
      return transport.sync(peer, request, Optional.of(secret.syncMac()), time);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Returns how much longer to wait for members; zero or less if the wait is over. The time-out
   * counts from the end of this node's last long transfer, which may carry the awaited value or be
   * ahead of it in a queue. That adds at most {@link Transfers#MAX_EXTENSION}.
   *
   * @param begun when the wait began, by the ticker
   */
  public Duration timeLeft(long begun, Duration timeout) {
    Duration waited = Duration.ofNanos(ticker.nanos() - begun);
    long excused =
        transport.sinceLongTransfer().map(since -> waited.minus(since).toNanos()).orElse(0L);
    return timeout
        .minus(waited)
        .plusNanos(Math.max(0, Math.min(excused, Transfers.MAX_EXTENSION.toNanos())));
  }

  /** Returns whether {@link #timeLeft} has run out. */
  public boolean isOver(long begun, Duration timeout) {
    return timeLeft(begun, timeout).compareTo(Duration.ZERO) <= 0;
  }

  /** Returns whether a request that was sent at {@code begun} should have ended by itself. */
  public boolean hangs(long begun) {
    return isOver(begun, requestTime.multipliedBy(2));
  }
}
