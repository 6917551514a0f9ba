package io.novakms.sync.claim;

import io.novakms.store.Stamping;
import java.time.Duration;

/**
 * Identifies one attempt of a client's call, so that all attempts together take effect once.
 *
 * <p>The first attempt of an unconditional write is a plain write, but only with a time near {@code
 * sentAtMs}. A retry claims the key with a ballot later than any such time. A first attempt that
 * was delayed therefore loses to the retry and to every later write.
 *
 * @param id chosen at random for the call
 * @param sentAtMs the client's time before the first attempt, in Unix milliseconds
 * @param isRetry whether an earlier attempt may have reached a node
 */
public record Once(String id, long sentAtMs, boolean isRetry) {
  /** How far the time of a plain first attempt may be from {@code sentAtMs}. */
  static final long WINDOW_MS = Duration.ofSeconds(2).toMillis();

  /** Returns the rule for the record of a plain first attempt. */
  public Stamping stamping(long deletionMark) {
    return new Stamping(earliestMs(), latestMs(), deletionMark);
  }

  long earliestMs() {
    return sentAtMs - WINDOW_MS;
  }

  long latestMs() {
    return sentAtMs + WINDOW_MS;
  }
}
