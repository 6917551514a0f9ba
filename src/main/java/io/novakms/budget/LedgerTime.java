package io.novakms.budget;

import io.novakms.model.NotServedException;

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

  /** A block is stale if it is this much older than a tick. Ethereum may miss a slot or two. */
  private static final long STALE_MS = 30_000;

  /** Returns the time at which a new charge starts to count. */
  long stampMs() {
    return Math.max(clockMs, blockMs);
  }

  /**
   * Estimates how long it takes until {@link #passedMs} has reached {@code endMs}: at this node, or
   * at another one if this node's block is stale.
   */
  long msUntil(long endMs) {
    if (isBlockStale()) {
      return endMs - clockMs + tickMs + MARGIN_MS;
    }
    // The block that is late enough is seen only at the next tick.
    return Math.max(endMs - clockMs, blockMs < endMs ? endMs - blockMs + tickMs + MARGIN_MS : 0);
  }

  /** Returns the time that both sources have reached. */
  long passedMs() {
    return Math.min(clockMs, blockMs);
  }

  /**
   * Refuses to count a charge that ends at {@code endMs} if only a stale block keeps it alive.
   *
   * @throws NotServedException so that the client asks another node
   */
  void requireBlockFor(long endMs) {
    if (endMs <= clockMs && isBlockStale()) {
      throw new NotServedException(
          NotServedException.Why.STALE_BLOCK,
          "this node's newest block is "
              + (clockMs - blockMs) / 1000
              + " seconds old, so it can't confirm that earlier charges have ended. Nothing was"
              + " charged: try another node, and check this node's chain provider");
    }
  }

  private boolean isBlockStale() {
    return clockMs - blockMs > tickMs + STALE_MS;
  }
}
