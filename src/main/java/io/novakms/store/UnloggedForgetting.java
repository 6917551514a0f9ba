package io.novakms.store;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;

/**
 * Repeats, during a replay, the forgetting that a log does not record: releases before 1.6.0 logged
 * none, and a full disk takes none. The log's writer stayed within the store's limits, so it must
 * have forgotten the history that exceeds them, and it forgot the oldest first. Live values, and
 * tombstones within their retention, are always kept. Not thread-safe.
 */
public final class UnloggedForgetting {
  private static final System.Logger LOG = LogContext.logger("io.novakms.store");

  private final RecordsUnderSecret records;
  private final StoreTotals totals;
  private final long atMs;
  private final boolean wasAlone;
  private final long maxBytes;
  private boolean hasDropped;

  /**
   * Prepares for the replay of one log into {@code records}, which belong to {@code store}.
   *
   * @param latestMs the latest time in the log. Its writer forgot nothing that ended later
   * @param wasAlone whether the writer knew no other member, and so forgot expired values as soon
   *     as it needed their room
   * @param heapBytes how many bytes of records the heap can hold
   */
  public UnloggedForgetting(
      DataStore store,
      RecordsUnderSecret records,
      long latestMs,
      boolean wasAlone,
      long heapBytes) {
    this.records = records;
    this.totals = store.totals();
    this.atMs = Math.min(latestMs, store.clock().millis());
    this.wasAlone = wasAlone;
    this.maxBytes = Math.min(heapBytes, store.limits().maxTotalBytes());
  }

  /** Forgets the history that no longer fits. To be called after each replayed record. */
  public void makeRoom() {
    // Once it is clear that a sole node forgot values, none of them may take the apps' room again.
    while ((totals.bytes() > maxBytes || wasAlone && hasDropped) && dropOldest()) {
      if (!hasDropped) {
        hasDropped = true;
        LOG.log(
            Level.INFO,
            "the journal has more history than this node can hold, so its oldest deleted and"
                + " expired keys are not loaded");
      }
    }
  }

  private boolean dropOldest() {
    Entry oldest = null;
    Namespace owner = null;
    for (Namespace namespace : records.namespaces.values()) {
      Entry first = namespace.firstDispensable(atMs, wasAlone);
      if (Entry.earlier(oldest, first) != oldest) {
        oldest = first;
        owner = namespace;
      }
    }
    if (owner != null) {
      owner.replay(Forgotten.of(oldest));
    }
    return owner != null;
  }
}
