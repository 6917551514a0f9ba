package io.novakms.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A moment by which something ends, whatever is done to the machine's clock. */
final class Deadline implements TimeLimit {
  /** Longer times would overflow a count of nanoseconds. */
  private static final Duration MAX = Duration.ofDays(36_500);

  /** The moment, by {@link System#nanoTime}. */
  private final AtomicLong nanos;

  private final boolean isDefault;

  /** Creates a deadline, which grows for large requests if it {@code isDefault}. */
  Deadline(Duration time, boolean isDefault) {
    this.nanos =
        new AtomicLong(System.nanoTime() + (time.compareTo(MAX) < 0 ? time : MAX).toNanos());
    this.isDefault = isDefault;
  }

  static Deadline in(Duration time) {
    return new Deadline(time, false);
  }

  /** Adds time, unless the app chose the limit. */
  void extendDefault(Duration time) {
    if (isDefault) {
      nanos.addAndGet(time.toNanos());
    }
  }

  @Override
  public Duration nextWait() {
    return hasPassed() ? Duration.ZERO : left();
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
    return Duration.ofNanos(Math.max(1, nanos.get() - System.nanoTime()));
  }

  boolean hasPassed() {
    return nanos.get() - System.nanoTime() <= 0;
  }
}
