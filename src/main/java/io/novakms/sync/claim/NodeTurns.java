package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.sync.SyncContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the nodes that write one key take turns, so that they do not undo each other's claims.
 *
 * <p>Every member sees all claims and proposals, so no further message is needed: a node waits
 * while another one is between its claim and its proposal, and the node that wrote least recently
 * goes next. A member follows every ledger, but an app's key only once it has asked for a turn.
 * This only saves work. Ballots keep the key correct if nodes disagree about the order. Safe for
 * use by many threads.
 */
final class NodeTurns {
  /** A claim without a proposal is taken as abandoned after this many round trips. */
  private static final int TRIPS_PER_TURN = 4;

  /** A node is skipped if its claim does not arrive within this many round trips of its turn. */
  private static final int TRIPS_TO_START = 2;

  private static final long MIN_TRIP_NANOS = Duration.ofMillis(5).toNanos();

  private final SyncContext context;
  private final long maxWaitNanos;

  // Guarded by the lock of this object.
  private final Map<RecordKey, Queue> queues = new HashMap<>();

  /** How long this node's latest vote waited for its disk. No round trip of a claim is shorter. */
  private long voteNanos;

  /** The nodes that use one key. Times are those of the ticker. */
  private final class Queue {
    /** The node that is next comes first. */
    final List<Wallet> nodes = new ArrayList<>();

    final List<CompletableFuture<Void>> waiters = new ArrayList<>();

    /** The node whose claim has no proposal yet; null if there is none. */
    Wallet claimant;

    /** When the latest claim or proposal was seen. */
    long changedAt = context.ticker().nanos();

    /** The usual time from a claim to its proposal. */
    long tripNanos = MIN_TRIP_NANOS;

    long dueAt(Wallet node) {
      int trips = claimant == null || claimant.equals(node) ? 0 : TRIPS_PER_TURN;
      return changedAt
          + Math.max(tripNanos, voteNanos) * (trips + (long) TRIPS_TO_START * place(node));
    }

    int place(Wallet node) {
      return Math.max(0, nodes.indexOf(node));
    }
  }

  /**
   * Creates turns for which nobody waits longer than {@code maxWait}, or with slow disks twice
   * that.
   */
  NodeTurns(SyncContext context, Duration maxWait) {
    this.context = context;
    this.maxWaitNanos = maxWait.toNanos();
  }

  /** Returns the longest time until the future of {@link #turn} completes. */
  synchronized Duration maxWait() {
    return Duration.ofNanos(maxWaitNanos + Math.min(TRIPS_PER_TURN * voteNanos, maxWaitNanos));
  }

  /** Notes that a vote of this node has reached its disk after {@code time}. */
  synchronized void voted(Duration time) {
    voteNanos = time.toNanos();
  }

  /** Notes that {@code node} claimed the key, and whether this member gave its promise. */
  synchronized void claimed(RecordKey key, Wallet node, boolean isPromised) {
    Queue queue = isPromised && key.isLedger() ? follow(key) : queues.get(key);
    if (queue == null) {
      return;
    }
    if (!queue.nodes.contains(node)) {
      queue.nodes.add(node);
    }
    if (isPromised) {
      queue.claimant = node;
      queue.changedAt = context.ticker().nanos();
    }
  }

  /** Notes that this member accepted a proposal of {@code node}, which ends that node's turn. */
  void accepted(RecordKey key, Wallet node) {
    endTurn(key, node).forEach(waiter -> waiter.complete(null));
  }

  /**
   * Returns a future that completes when this node should claim the key. It fails only if the
   * scheduler takes no more tasks.
   */
  CompletableFuture<Void> turn(RecordKey key) {
    // Only a ledger's turn is awaited outside the time-out of its claim.
    return turn(
        key, context.ticker().nanos() + (key.isLedger() ? maxWait().toNanos() : maxWaitNanos));
  }

  /** As {@link #turn}, but not before {@code backOff} is over or another turn has ended. */
  CompletableFuture<Void> turnAfter(RecordKey key, Duration backOff) {
    return endOfTurn(key, backOff.toNanos())
        .thenComposeAsync(ended -> turn(key), context.scheduler());
  }

  /** Forgets the keys that nobody has used for the longest wait. */
  synchronized void sweep() {
    long now = context.ticker().nanos();
    queues.values().removeIf(queue -> now - queue.changedAt > maxWait().toNanos());
  }

  private synchronized CompletableFuture<Void> turn(RecordKey key, long deadline) {
    Queue queue = follow(key);
    long now = context.ticker().nanos();
    long wait = Math.min(queue.dueAt(context.self().get()) - now, deadline - now);
    if (wait > 0) {
      return endOfTurn(key, wait)
          .thenComposeAsync(ended -> turn(key, deadline), context.scheduler());
    }
    // The nodes before this one have let their turns pass.
    queue.nodes.subList(0, queue.place(context.self().get())).clear();
    return CompletableFuture.completedFuture(null);
  }

  private Queue follow(RecordKey key) {
    return queues.computeIfAbsent(key, _ -> new Queue());
  }

  /** Returns a future that completes when a turn ends, or after {@code maxNanos}. */
  private synchronized CompletableFuture<Void> endOfTurn(RecordKey key, long maxNanos) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Queue queue = queues.get(key);
    if (queue != null) {
      queue.waiters.removeIf(CompletableFuture::isDone);
      queue.waiters.add(ended);
    }
    context.scheduler().after(Duration.ofNanos(maxNanos), () -> ended.complete(null));
    return ended;
  }

  /** Moves {@code node} to the end of the queue, and returns the waiters to wake. */
  private synchronized List<CompletableFuture<Void>> endTurn(RecordKey key, Wallet node) {
    Queue queue = queues.get(key);
    if (queue == null || !node.equals(queue.claimant)) {
      return List.of();
    }
    long now = context.ticker().nanos();
    long trip = Math.min(now - queue.changedAt, maxWaitNanos / TRIPS_PER_TURN);
    queue.tripNanos = Math.max(MIN_TRIP_NANOS, (queue.tripNanos + trip) / 2);
    queue.claimant = null;
    queue.changedAt = now;
    queue.nodes.remove(node);
    queue.nodes.add(node);
    List<CompletableFuture<Void>> woken = List.copyOf(queue.waiters);
    queue.waiters.clear();
    return woken;
  }
}
