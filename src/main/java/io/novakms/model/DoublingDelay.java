package io.novakms.model;

import java.time.Duration;

/**
 * Exponential back-off: a delay that doubles with each failure, up to a maximum.
 *
 * @param first the delay before the first retry; positive
 * @param max the longest delay; positive
 */
public record DoublingDelay(Duration first, Duration max) {
  /** Returns the delay for a retry that {@code earlierRetries} others have preceded. */
  public Duration after(int earlierRetries) {
    long nanos = first.toNanos();
    boolean overflows = earlierRetries >= Long.numberOfLeadingZeros(nanos);
    return overflows ? max : Duration.ofNanos(Math.min(nanos << earlierRetries, max.toNanos()));
  }
}
