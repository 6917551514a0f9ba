package io.novakms.node;

import io.novakms.message.OutageReport;
import io.novakms.message.OutageReport.Findings;
import io.novakms.model.Ticker;
import io.novakms.registry.RecentCallers;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Tracks whether this node's ticks read the chain, and tells other members. A reading counts as
 * failed as soon as it is overdue, because a silent provider would otherwise be noticed only after
 * the lease has ended. Thread-safe.
 */
public final class ChainReads {
  private static final int OVERDUE_DIVISOR = 8;

  private final Parts node;
  private final Duration lease;
  private final Ticker ticker;

  private long attemptBegan;
  private long lastReadBegan;
  private boolean isUnread;
  private long unreadSince;
  private long nextExtraTick;
  private String registry = "";

  /**
   * The parts of the node.
   *
   * @param registryDigest returns a digest of the members and the hash that were read last
   * @param tickNow starts a tick and returns at once
   */
  public record Parts(Supplier<String> registryDigest, RecentCallers callers, Runnable tickNow) {}

  /** Creates the tracker of a node. */
  public ChainReads(Parts node, Duration lease, Ticker ticker) {
    this.lease = lease;
    this.ticker = ticker;
    this.node = node;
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
    registry = node.registryDigest().get();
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
      node.tickNow().run();
    }
    synchronized (this) {
      return new OutageReport(areFailing(), ticker.since(lastReadBegan), findings());
    }
  }

  /** Returns what this node's readings have found. */
  synchronized Findings findings() {
    RecentCallers callers = node.callers();
    // The digest comes first, so that it never shows a withdrawal that the age omits.
    String permissions = callers.digest();
    return new Findings(
        registry,
        permissions,
        ticker.since(callers.answeredAt().orElse(lastReadBegan)),
        callers.withdrawnAt().stream().mapToObj(ticker::since).findAny());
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
