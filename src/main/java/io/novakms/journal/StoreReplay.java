package io.novakms.journal;

import io.novakms.config.HeapShares;
import io.novakms.store.Change;
import io.novakms.store.DataStore;
import io.novakms.store.Forgotten;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.UnloggedForgetting;

/** Repeats in a store what the writers of journals stored and forgot. Not thread-safe. */
final class StoreReplay implements JournalReader {
  private final DataStore store;
  private final RecordsUnderSecret records;
  private final HeapLimit limit;
  private final long heapBytes;
  private final Runnable progress;
  private final boolean takesSalvage;
  private UnloggedForgetting unlogged;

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
    this.limit = new HeapLimit(heap, store.totals()::bytes);
    this.heapBytes = heap.maxOfStore();
    this.progress = progress;
  }

  @Override
  public boolean takesSalvage() {
    return takesSalvage;
  }

  @Override
  public void begin(long latestMs, boolean wasAlone) {
    records.beginReplay();
    unlogged = new UnloggedForgetting(store, records, latestMs, wasAlone, heapBytes);
  }

  @Override
  public void stored(Change change) {
    if (limit.admits(change.record())) {
      records.replay(change.app(), change.record());
      unlogged.makeRoom();
    }
    progress.run();
  }

  @Override
  public void forgot(Forgotten record) {
    records.replay(record);
  }

  /** Throws a {@link JournalException} that names the necessary heap if a record did not fit. */
  void requireComplete() {
    limit.requireAllAdmitted();
  }
}
