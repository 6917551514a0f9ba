package io.novakms.store;

import java.util.function.Consumer;

/**
 * The expired records of a namespace: values past their validity, and values and tombstones past
 * their retention. Finds them without a walk over the others. Not thread-safe.
 *
 * <p>An expired value is kept for as long as a tombstone, from its end on. No app can read it, but
 * it still wins over the value that it replaced, which a node that was away may have; to forget it
 * earlier would bring that value back. Usually {@linkplain ExpiredValues a tombstone} takes its
 * place long before.
 */
final class Expiry {
  private final DeadlineHeap values = new DeadlineHeap();

  // Values that were seen to have expired, so that they can be counted without a walk over them.
  final ExpiredValues expired;
  private final DeadlineHeap tombstones = new DeadlineHeap();
  private final long retentionMs;
  private long settledUntilMs = Long.MIN_VALUE;

  Expiry(StoreLimits limits) {
    retentionMs = limits.tombstoneRetention().toMillis();
    expired = new ExpiredValues(retentionMs);
  }

  void add(Entry entry) {
    if (entry.record.isTombstone()) {
      tombstones.add(entry);
    } else if (entry.record.ttlMs() > 0) {
      values.add(entry);
    }
  }

  /** Removes {@code entry}; returns whether it was {@linkplain #settle settled}. */
  boolean remove(Entry entry) {
    if (entry.heapIndex == Entry.NOT_IN_HEAP) {
      return false;
    }
    if (entry.record.isTombstone()) {
      tombstones.remove(entry);
    } else if (expired.contains(entry)) {
      expired.remove(entry);
      return true;
    } else {
      values.remove(entry);
    }
    return false;
  }

  /** The {@link Entry#deadlineMs} that {@code record} has by itself. */
  static long deadlineMs(DataRecord record) {
    return record.isTombstone() ? record.updatedAtMs() : record.expiresAtMs();
  }

  /** Whether the retention of {@code record} is over at {@code nowMs}. */
  boolean isOver(DataRecord record, long nowMs) {
    return isOver(deadlineMs(record), nowMs);
  }

  /**
   * An entry that may be forgotten: its record is past its retention, and every other member has
   * it. Null where there is none. Of values, and of tombstones, those with a later deadline wait
   * for the first, so that none has to be looked for.
   */
  Entry firstOver(ChangeFeed feed, long nowMs) {
    Entry value = firstValue();
    if (isOver(value, nowMs) && feed.isAcknowledged(value)) {
      return value;
    }
    Entry tombstone = tombstones.first();
    return isOver(tombstone, nowMs) && feed.isAcknowledged(tombstone) ? tombstone : null;
  }

  /**
   * The value that was the first to expire, if it may be forgotten to make room: every other member
   * has it, and none would bring it back in a comparison. Null where there is none. Others that
   * expired after it wait for it, so that none has to be looked for.
   */
  Entry firstToMakeRoom(ChangeFeed feed, long nowMs) {
    Entry value = firstValue();
    boolean isFree = value != null && !value.record.isLive(nowMs) && feed.isAcknowledged(value);
    return isFree && feed.comparesWithNobody() ? value : null;
  }

  /**
   * Returns the oldest entry that is past its retention, acknowledged or not, or null.
   *
   * @param orExpired whether a value only needs to have expired
   */
  Entry firstDispensable(long nowMs, boolean orExpired) {
    Entry value = firstValue();
    Entry tombstone = tombstones.first();
    boolean hasEnded = value != null && value.record.isExpired(nowMs);
    return Entry.earlier(
        hasEnded && (orExpired || isOver(value, nowMs)) ? value : null,
        isOver(tombstone, nowMs) ? tombstone : null);
  }

  /**
   * Sets up to {@code most} values apart that have expired; returns how many. So each is counted
   * once.
   */
  int settle(long nowMs, int most, Consumer<Entry> onExpiry) {
    int moved = 0;
    Entry first = values.first();
    while (moved < most && first != null && first.deadlineMs < nowMs) {
      values.remove(first);
      expired.add(first);
      settledUntilMs = Math.max(settledUntilMs, first.deadlineMs);
      onExpiry.accept(first);
      moved++;
      first = values.first();
    }
    return moved;
  }

  /**
   * Undoes {@link #settle} if the clock has stepped back so far that a settled value may be valid
   * again.
   *
   * @return how many values are no longer settled
   */
  int unsettle(long nowMs, Consumer<Entry> onReturn) {
    if (nowMs > settledUntilMs) {
      return 0;
    }
    settledUntilMs = Long.MIN_VALUE;
    int moved = expired.size();
    for (Entry first = expired.first(); first != null; first = expired.first()) {
      expired.remove(first);
      values.add(first);
      onReturn.accept(first);
    }
    return moved;
  }

  private boolean isOver(Entry entry, long nowMs) {
    return entry != null && isOver(entry.deadlineMs, nowMs);
  }

  private boolean isOver(long deadlineMs, long nowMs) {
    return nowMs > DataRecord.saturatedSum(deadlineMs, retentionMs);
  }

  private Entry firstValue() {
    return Entry.earlier(expired.first(), values.first());
  }
}
