package io.novakms.client;

import java.time.Duration;

/**
 * A moment by which something ends, whatever is done to the machine's clock.
 *
 * @param nanos of {@link System#nanoTime}
 */
record Deadline(long nanos) {
  /** Longer times would overflow a count of nanoseconds. */
  private static final Duration MAX = Duration.ofDays(36_500);

  static Deadline in(Duration time) {
    return new Deadline(System.nanoTime() + (time.compareTo(MAX) < 0 ? time : MAX).toNanos());
  }

  /** Returns {@code time} after checking that it can be the deadline of a call. */
  static Duration positive(Duration time) {
    if (time.isZero() || time.isNegative()) {
      throw new IllegalArgumentException("a deadline must be positive, not " + time);
    }
    return time;
  }

  /** What is left; a nanosecond where it has passed. */
  Duration left() {
    return Duration.ofNanos(Math.max(1, nanos - System.nanoTime()));
  }

  boolean hasPassed() {
    return nanos - System.nanoTime() <= 0;
  }
}
