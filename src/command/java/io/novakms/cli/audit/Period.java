package io.novakms.cli.audit;

import java.time.Instant;

/**
 * The time that the user asked about.
 *
 * @param since its first moment, or {@link Instant#MIN} for "as far back as the logs go"
 * @param until the first moment after it, or {@link Instant#MAX}
 */
record Period(Instant since, Instant until) {
  boolean contains(Instant time) {
    return !time.isBefore(since) && time.isBefore(until);
  }

  boolean hasStart() {
    return !since.equals(Instant.MIN);
  }

  boolean hasEnd() {
    return !until.equals(Instant.MAX);
  }

  /**
   * Returns whether the user asked for events that precede one at {@code time}. They can have the
   * same time.
   */
  boolean reachesBefore(Instant time) {
    return !(hasStart() ? since : until).isAfter(time);
  }
}
