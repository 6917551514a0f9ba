package io.novakms.store;

import java.util.Arrays;
import java.util.OptionalLong;

/**
 * The marks of the records that the store held most recently and holds no longer. A retried write
 * learns from them that its first attempt took effect, even if another write has replaced it since.
 * Takes 2 MiB at most. Safe for use by many threads.
 */
public final class ReplacedRecords {
  /** How many records are remembered. */
  static final int CAPACITY = 1 << 17;

  private static final int INITIAL_CAPACITY = 64;

  // Two rings, guarded by the lock of this object.
  private long[] marks = new long[INITIAL_CAPACITY];
  private long[] times = new long[INITIAL_CAPACITY];
  private int next;
  private long sinceMs;

  synchronized void add(DataRecord record) {
    long mark = record.mark();
    if (mark == 0) {
      return;
    }
    if (next == CAPACITY) {
      next = 0;
    } else if (next == marks.length) {
      marks = Arrays.copyOf(marks, 2 * next);
      times = Arrays.copyOf(times, 2 * next);
    }
    sinceMs = Math.max(sinceMs, times[next]);
    marks[next] = mark;
    times[next++] = record.updatedAtMs();
  }

  /**
   * Returns the latest time of a remembered record with {@code mark}, which must not be 0. Scans
   * all of them, so it is meant for retries only.
   */
  public synchronized OptionalLong timeOf(long mark) {
    long found = -1;
    for (int i = 0; i < marks.length; i++) {
      if (marks[i] == mark) {
        found = Math.max(found, times[i]);
      }
    }
    return found < 0 ? OptionalLong.empty() : OptionalLong.of(found);
  }

  /** Returns the time up to which replaced records may have been dropped; 0 if none was. */
  public synchronized long sinceMs() {
    return sinceMs;
  }
}
