package io.novakms.sync.repair;

import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * Lets one comparison at a time move many records to a node, because the others would move the same
 * ones. It only saves traffic: no guarantee depends on it. Thread-safe.
 */
final class BulkTurn {
  /** How long the turn lasts after its holder's last message. */
  static final Duration IDLE = Duration.ofSeconds(20);

  /** How long comparisons can be held back in a row, whatever the holders send. */
  static final Duration LONGEST = Duration.ofMinutes(10);

  private final Ticker ticker;
  private Object holder;
  private long busySince;
  private long usedAt;

  BulkTurn(Ticker ticker) {
    this.ticker = ticker;
    this.usedAt = ticker.nanos() - IDLE.toNanos();
  }

  /** Takes or renews the turn, and returns false if another party has it. */
  synchronized boolean take(Object party) {
    if (isHeldAgainst(party)) {
      return false;
    }
    long now = ticker.nanos();
    if (now - usedAt >= IDLE.toNanos()) {
      busySince = now;
    }
    holder = party;
    usedAt = now;
    return true;
  }

  synchronized boolean isHeldAgainst(Object party) {
    long now = ticker.nanos();
    return holder != null
        && !holder.equals(party)
        && now - usedAt < IDLE.toNanos()
        && now - busySince < LONGEST.toNanos();
  }

  synchronized void release(Object party) {
    if (party.equals(holder)) {
      holder = null;
    }
  }
}
