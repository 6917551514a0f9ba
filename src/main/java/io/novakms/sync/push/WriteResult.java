package io.novakms.sync.push;

/** How the wait for the holders of a write ends. Only {@link Held} may be answered with 200. */
sealed interface WriteResult {
  /**
   * Enough members hold the write.
   *
   * @param holders how many members are known to hold it, this node included
   */
  record Held(int holders) implements WriteResult {}

  /** Members have promised something later, or object to the write's time. */
  record Claimed() implements WriteResult {}

  /** The wait ended before enough members held the write. It may still survive. */
  record Ended() implements WriteResult {}
}
