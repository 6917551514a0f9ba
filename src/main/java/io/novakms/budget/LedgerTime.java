package io.novakms.budget;

/**
 * The present time according to two independent sources, in Unix milliseconds. Each decision uses
 * the source that is safer for the budget, so one wrong source cannot refill it early.
 *
 * @param clockMs the clock of the majority of the members
 * @param blockMs the timestamp of the newest verified block
 * @param tickMs how often this node looks for a newer block
 */
record LedgerTime(long clockMs, long blockMs, long tickMs) {
  /** The time for the next block on Base, and for the timer that starts ticks. */
  private static final long MARGIN_MS = 3_000;

  /** Returns the time at which a new charge starts to count. */
  long stampMs() {
    return Math.max(clockMs, blockMs);
  }

  /** Estimates how long it takes until {@link #passedMs} has reached {@code endMs} at this node. */
  long msUntil(long endMs) {
    // The block that is late enough is seen only at the next tick.
    return Math.max(endMs - clockMs, blockMs < endMs ? endMs - blockMs + tickMs + MARGIN_MS : 0);
  }

  /** Returns the time that both sources have reached. */
  long passedMs() {
    return Math.min(clockMs, blockMs);
  }
}
