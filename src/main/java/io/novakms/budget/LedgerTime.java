package io.novakms.budget;

/**
 * The present time according to two independent sources, in Unix milliseconds. Each decision uses
 * the source that is safer for the budget, so one wrong source cannot refill it early.
 *
 * @param clockMs the clock of the majority of the members
 * @param blockMs the timestamp of the newest verified block
 */
record LedgerTime(long clockMs, long blockMs) {
  /** Returns the time at which a new charge starts to count. */
  long stampMs() {
    return Math.max(clockMs, blockMs);
  }

  /** Returns the time that both sources have reached. */
  long passedMs() {
    return Math.min(clockMs, blockMs);
  }
}
