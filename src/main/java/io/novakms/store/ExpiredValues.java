package io.novakms.store;

import java.time.Duration;
import java.util.List;

/**
 * The expired values of a namespace, and the rule by which tombstones replace them.
 *
 * <p>An expired value is kept only so that it wins over older records, for which its content is not
 * needed. Its {@linkplain #tombstoneOf tombstone} is an ordinary record that is the same at every
 * node, so every release merges it, and repair does not bring the content back. Not thread-safe.
 */
final class ExpiredValues {
  /** How long after its expiry the writer replaces a plain write. It allows for slower clocks. */
  private static final long WRITER_DELAY_MS = Duration.ofMinutes(1).toMillis();

  /**
   * How long after its expiry any node replaces a value. A claim would take the tombstone for a
   * plain write, so this outlasts the retries that can concern a claimed value.
   */
  private static final long DELAY_MS = Duration.ofMinutes(10).toMillis();

  // A value passes these in order, unless it is replaced or forgotten.
  private final DeadlineHeap recent = new DeadlineHeap();
  private final DeadlineHeap waiting = new DeadlineHeap();
  private final DeadlineHeap kept = new DeadlineHeap();
  private final List<DeadlineHeap> heaps = List.of(recent, waiting, kept);

  /** The tombstone of an older value could be past its retention before all members have it. */
  private final long maxAgeMs;

  ExpiredValues(long retentionMs) {
    maxAgeMs = retentionMs / 8 * 7;
  }

  /**
   * Returns a tombstone that wins over {@code value}, and loses to every value with a later time.
   */
  static DataRecord tombstoneOf(DataRecord value) {
    return DataRecord.tombstone(value.key(), value.version(), value.updatedAtMs() + 1);
  }

  /**
   * Returns a value that its tombstone may replace at {@code nowMs}, or null. The tombstone would
   * also win over another write of the same millisecond, so it waits until this node is known to
   * have merged any such write.
   */
  Entry firstToReplace(ChangeFeed feed, long nowMs) {
    while (isDue(recent, nowMs - WRITER_DELAY_MS)
        && !(recent.first().isOwnPlainWrite && isYoung(recent.first(), nowMs))) {
      moveFirst(recent, waiting);
    }
    while (isDue(waiting, nowMs - DELAY_MS) && !isYoung(waiting.first(), nowMs)) {
      moveFirst(waiting, kept);
    }
    if (isDue(recent, nowMs - WRITER_DELAY_MS) && feed.isExchanged(recent.first())) {
      return recent.first();
    }
    return isDue(waiting, nowMs - DELAY_MS) && feed.isExchanged(waiting.first())
        ? waiting.first()
        : null;
  }

  void add(Entry entry) {
    recent.add(entry);
  }

  boolean contains(Entry entry) {
    return recent.contains(entry) || waiting.contains(entry) || kept.contains(entry);
  }

  void remove(Entry entry) {
    for (DeadlineHeap heap : heaps) {
      if (heap.contains(entry)) {
        heap.remove(entry);
      }
    }
  }

  int size() {
    return recent.size() + waiting.size() + kept.size();
  }

  /** Returns the value that expired first, or null. */
  Entry first() {
    return Entry.earlier(kept.first(), Entry.earlier(waiting.first(), recent.first()));
  }

  private boolean isYoung(Entry entry, long nowMs) {
    return nowMs - entry.record.updatedAtMs() < maxAgeMs;
  }

  private static boolean isDue(DeadlineHeap heap, long beforeMs) {
    return heap.size() > 0 && heap.first().deadlineMs < beforeMs;
  }

  private static void moveFirst(DeadlineHeap from, DeadlineHeap to) {
    Entry first = from.first();
    from.remove(first);
    to.add(first);
  }
}
