package io.novakms.journal;

import io.novakms.config.HeapShares;
import io.novakms.store.DataRecord;
import java.util.function.LongSupplier;

/**
 * Stops the replay of a journal before it exhausts the heap, and adds up the records that are left.
 * A journal is replayed regardless of the store's limit, which may have been larger when the
 * records were written. Not thread-safe.
 */
final class HeapLimit {
  private static final int MIB = 1 << 20;

  private final HeapShares heap;
  private final LongSupplier stored;
  private long skipped;

  /** Creates a limit for a store whose size in bytes {@code stored} returns. */
  HeapLimit(HeapShares heap, LongSupplier stored) {
    this.heap = heap;
    this.stored = stored;
  }

  /** Returns whether {@code record} may be stored. After the first refusal, no record may. */
  boolean admits(DataRecord record) {
    if (skipped == 0 && stored.getAsLong() <= heap.maxOfStore()) {
      return true;
    }
    skipped += record.chargedBytes();
    return false;
  }

  /** Throws a {@link JournalException} that names the necessary heap if a record was refused. */
  void requireAllAdmitted() {
    if (skipped > 0) {
      // An upper bound, since a later record may replace an earlier one.
      long bytes = stored.getAsLong() + skipped;
      throw new JournalException(
          JournalException.Problem.HEAP,
          null,
          mebibytes(bytes),
          mebibytes(heap.heap()),
          mebibytes(HeapShares.forStore(bytes).heap()));
    }
  }

  private static long mebibytes(long bytes) {
    return (bytes + MIB - 1) / MIB;
  }
}
