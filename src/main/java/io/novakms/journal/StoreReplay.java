package io.novakms.journal;

import io.novakms.config.HeapShares;
import io.novakms.journal.JournalException.Problem;
import io.novakms.store.Change;
import io.novakms.store.DataStore;
import io.novakms.store.Forgotten;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.UnloggedForgetting;

/**
 * Repeats in a store what the writers of journals stored and forgot. It ignores the store's limit,
 * which may have been larger when the records were written, but stops before it exhausts the heap.
 * Not thread-safe.
 */
final class StoreReplay implements JournalReader {
  private final DataStore store;
  private final RecordsUnderSecret records;
  private final HeapShares heap;
  private final Runnable progress;
  private final boolean takesSalvage;
  private UnloggedForgetting unlogged;

  /** The bytes of the records that did not fit. After the first one, none is stored. */
  private long skipped;

  /** Creates a replay into {@code records} that runs {@code progress} after each record. */
  StoreReplay(
      DataStore store,
      RecordsUnderSecret records,
      HeapShares heap,
      boolean takesSalvage,
      Runnable progress) {
    this.takesSalvage = takesSalvage;
    this.store = store;
    this.records = records;
    this.heap = heap;
    this.progress = progress;
  }

  @Override
  public boolean takesSalvage() {
    return takesSalvage;
  }

  @Override
  public void begin(long latestMs, boolean wasAlone) {
    records.beginReplay();
    unlogged = new UnloggedForgetting(store, records, latestMs, wasAlone, heap.maxOfStore());
  }

  @Override
  public void stored(Change change) {
    if (skipped == 0 && store.totals().bytes() <= heap.maxOfStore()) {
      records.replay(change.app(), change.record());
      unlogged.makeRoom();
    } else {
      skipped += change.record().chargedBytes();
    }
    progress.run();
  }

  @Override
  public void forgot(Forgotten record) {
    records.replay(record);
  }

  /** Throws a {@link JournalException} that names the necessary heap if a record did not fit. */
  void requireComplete() {
    if (skipped > 0) {
      // An upper bound, since a later record may replace an earlier one.
      long bytes = store.totals().bytes() + skipped;
      long needed = HeapShares.forStore(bytes).heap();
      throw new JournalException(
          Problem.HEAP, null, mebibytes(bytes), mebibytes(heap.heap()), mebibytes(needed));
    }
  }

  private static long mebibytes(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20);
  }
}
