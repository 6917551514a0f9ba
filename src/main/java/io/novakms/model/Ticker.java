package io.novakms.model;

import java.time.Duration;

/**
 * A clock that never steps back, for leases, deadlines and time-outs. Its origin means nothing;
 * only differences do. Wall-clock time, which may be set, is a {@link java.time.Clock}.
 */
@FunctionalInterface
public interface Ticker {
  /** Nanoseconds since some fixed moment. */
  long nanos();

  /** Returns the time that has passed since {@code start} of this ticker. */
  default Duration since(long start) {
    return Duration.ofNanos(nanos() - start);
  }

  /** Returns the time that is left until {@code end} of this ticker; zero if it has passed. */
  default Duration until(long end) {
    return Duration.ofNanos(Math.max(0, end - nanos()));
  }
}
