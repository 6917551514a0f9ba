package io.novakms.sync.repair;

import io.novakms.model.DoublingDelay;
import io.novakms.store.ChangeFeed;
import java.time.Duration;

/** When to compare with one peer, and how it went. Not thread-safe. */
final class PeerRepair {
  private static final Duration FIRST_WAIT = Duration.ofSeconds(5);

  private long due;
  private int failures;
  private boolean isDiffering;
  private boolean isInSync;
  private long inSyncAt;
  private long deliveredTo = ChangeFeed.START;
  private long exchangedTo = ChangeFeed.START;
  private long deliveredAtStart = ChangeFeed.START;

  /** The session under way; null where there is none. */
  RepairSession session;

  /** When that began. */
  long begun;

  /** A peer that is due now. */
  PeerRepair(long now) {
    this.due = now;
  }

  void begin(RepairSession started, long now) {
    session = started;
    begun = now;
    deliveredAtStart = deliveredTo;
  }

  boolean isDue(long now) {
    return session == null && due - now <= 0;
  }

  /** Brings the next comparison forward to {@code latest}, unless it is due before. */
  void dueBy(long latest) {
    if (due - latest > 0) {
      due = latest;
    }
  }

  /** Due at once, whatever happened before. */
  void demand(long now) {
    due = now;
    failures = 0;
  }

  /**
   * The peer compared with this node at {@code now}, and both hold the same, up to {@code head} of
   * the feed.
   *
   * @param isCaughtUp whether the peer has caught up
   */
  void equalAt(long head, boolean isCaughtUp, long now, long next) {
    isInSync = isCaughtUp;
    inSyncAt = now;
    deliveredTo = Math.max(deliveredTo, head);
    if (isCaughtUp) {
      exchangedTo = Math.max(exchangedTo, head);
    }
    isDiffering = false;
    due = next;
  }

  /** A session that began when the feed was at {@code head} came to its end. */
  void ended(RepairSession.Result result, long head, long next) {
    failures = 0;
    isDiffering = result.buckets() > 0;
    isInSync = result.isComplete() && result.isCaughtUp();
    inSyncAt = begun;
    due = next;
    if (isInSync) {
      exchangedTo = Math.max(exchangedTo, result.isEqual() ? head : deliveredAtStart);
    }
    if (result.isDelivered()) {
      deliveredTo = Math.max(deliveredTo, head);
    }
  }

  /** A session failed; returns whether that is the first failure in a row. */
  boolean failed(long now, Duration interval) {
    due = now + new DoublingDelay(FIRST_WAIT, interval).after(failures).toNanos();
    return failures++ == 0;
  }

  /** Up to where in the feed of this node the peer is known to have everything. */
  long deliveredTo() {
    return deliveredTo;
  }

  /** Returns this peer's position for {@link ChangeFeed#exchanged}. */
  long exchangedTo() {
    return exchangedTo;
  }

  /** Whether this node has had, within that time, all that a peer that has caught up held. */
  boolean isInSync(long now, Duration time) {
    return isInSync && now - inSyncAt <= time.toNanos();
  }

  /** Whether it held something else at the last comparison. */
  boolean isDiffering() {
    return isDiffering;
  }

  /** Whether the last comparison failed. */
  boolean isFailing() {
    return failures > 0;
  }
}
