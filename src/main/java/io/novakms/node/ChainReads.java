package io.novakms.node;

import io.novakms.message.OutageReport;
import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * Tracks whether this node's ticks read the chain, and tells other members. A reading counts as
 * failed as soon as it is overdue, because a silent provider would otherwise be noticed only after
 * the lease has ended. Thread-safe.
 */
public final class ChainReads {
  private static final int OVERDUE_DIVISOR = 8;

  private final Duration lease;
  private final Ticker ticker;
  private final Runnable tickNow;

  private long attemptBegan;
  private long lastReadBegan;
  private boolean isUnread;
  private long unreadSince;
  private long nextExtraTick;

  /** Creates the tracker of a node; {@code tickNow} starts a tick and returns at once. */
  public ChainReads(Duration lease, Ticker ticker, Runnable tickNow) {
    this.lease = lease;
    this.ticker = ticker;
    this.tickNow = tickNow;
    this.lastReadBegan = ticker.nanos();
    this.nextExtraTick = lastReadBegan;
  }

  /** Records that a tick begins. */
  synchronized void attempted() {
    attemptBegan = ticker.nanos();
    if (!isUnread) {
      isUnread = true;
      unreadSince = attemptBegan;
    }
  }

  /** Records that the running tick has read the chain. */
  synchronized void succeeded() {
    isUnread = false;
    lastReadBegan = attemptBegan;
  }

  /** Returns whether a tick has begun since the last successful reading. */
  synchronized boolean isUnread() {
    return isUnread;
  }

  /** Returns whether the attempts since the last successful reading have taken too long. */
  public synchronized boolean areFailing() {
    return isUnread && ticker.nanos() - unreadSince >= lease.toNanos() / OVERDUE_DIVISOR;
  }

  /**
   * Answers a member whose own reads fail. This node may not have tried since the outage began, so
   * it tries now, at most once in a lease.
   */
  public OutageReport report() {
    if (takeExtraTick()) {
      tickNow.run();
    }
    synchronized (this) {
      return new OutageReport(areFailing(), Duration.ofNanos(ticker.nanos() - lastReadBegan));
    }
  }

  private synchronized boolean takeExtraTick() {
    long now = ticker.nanos();
    if (isUnread || now - nextExtraTick < 0) {
      return false;
    }
    nextExtraTick = now + lease.toNanos();
    return true;
  }
}
