package io.novakms.sync.push;

import io.novakms.peer.Transfers;
import io.novakms.store.DataRecord;

/**
 * The changes that a push may carry.
 *
 * @param from the position after which they begin
 * @param to the position of the last one, or {@link #END} for all that the feed has when it is read
 */
record FeedRange(long from, long to, Sizes sizes) {
  static final long END = Long.MAX_VALUE;

  /** A selection of records by their size. */
  enum Sizes {
    ALL,
    SMALL,
    LARGE;

    boolean includes(DataRecord record) {
      return this == ALL
          || this == (record.ciphertextBytes() > Transfers.BULK_BYTES ? LARGE : SMALL);
    }
  }

  /**
   * What a push has read of its range.
   *
   * @param end the position that it reached
   * @param passedLarge whether it left out large records before that position
   * @param isBulk whether it takes long on a slow link
   */
  record Read(long end, boolean passedLarge, boolean isBulk) {}
}
