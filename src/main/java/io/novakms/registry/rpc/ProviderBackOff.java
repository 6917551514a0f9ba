package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * Spaces out the readings of a provider that keeps failing. The pause is an eighth of the time for
 * which it has failed, and at most 30 seconds, so a short outage ends as soon as the provider is
 * back. Thread-safe.
 */
final class ProviderBackOff {
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
  private static final int PAUSE_DIVISOR = 8;

  /** A single failure may be one bad server behind the provider's URL. */
  private static final int FAILURES_UNTIL_DOWN = 2;

  private final Ticker ticker;
  private int failures;
  private long failingSince;
  private long nextAttempt;
  private String lastFailure = "";

  ProviderBackOff(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns whether the latest readings all failed. */
  synchronized boolean isDown() {
    return failures >= FAILURES_UNTIL_DOWN;
  }

  /**
   * Checks that the provider may be asked now.
   *
   * @throws ChainException with the message of the latest failure, during a pause
   */
  synchronized void requireDue() {
    if (isDown() && nextAttempt - ticker.nanos() > 0) {
      throw new ChainException(lastFailure);
    }
  }

  /** Records a reading that brought nothing; {@code why} must be safe to publish. */
  synchronized void failed(String why) {
    long now = ticker.nanos();
    if (failures == 0) {
      failingSince = now;
    }
    long pause = isDown() ? (now - failingSince) / PAUSE_DIVISOR : 0;
    nextAttempt = now + Math.min(pause, MAX_PAUSE.toNanos());
    failures = Math.min(failures + 1, FAILURES_UNTIL_DOWN);
    lastFailure = why;
  }

  /** Records a reading that the provider answered. */
  synchronized void answered() {
    failures = 0;
  }

  /** Ends the current pause, and begins again with short ones. */
  synchronized void restart() {
    failingSince = ticker.nanos();
    nextAttempt = failingSince;
  }
}
