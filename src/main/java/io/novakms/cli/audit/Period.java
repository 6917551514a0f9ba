package io.novakms.cli.audit;

import java.time.Instant;

/**
 * The time that the user asked about.
 *
 * @param since its first moment, or {@link Instant#MIN} for "as far back as the logs go"
 * @param until the first moment after it
 */
record Period(Instant since, Instant until) {
  boolean contains(Instant time) {
    return !time.isBefore(since) && time.isBefore(until);
  }

  /** Returns whether the user explicitly asked for events from before {@code time}. */
  boolean startsBefore(Instant time) {
    return !since.equals(Instant.MIN) && since.isBefore(time);
  }
}
