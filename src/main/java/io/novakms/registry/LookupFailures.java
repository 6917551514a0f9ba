package io.novakms.registry;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Tells the operator of calls that failed because their wallet could not be read. Thread-safe. */
final class LookupFailures {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  /** How long a failure counts as recent, and the minimum time between two lines in the log. */
  private static final long WINDOW = Duration.ofMinutes(1).toNanos();

  private final Ticker ticker;
  private long failedAt;
  private long loggedAt;

  LookupFailures(Ticker ticker) {
    this.ticker = ticker;
    this.failedAt = ticker.nanos() - WINDOW;
    this.loggedAt = failedAt;
  }

  /** Records a failed call. {@code cause} must contain no secret. */
  void record(String cause) {
    synchronized (this) {
      failedAt = ticker.nanos();
      if (failedAt - loggedAt < WINDOW) {
        return;
      }
      loggedAt = failedAt;
    }
    LOG.log(
        Level.WARNING,
        "app instances get 503 because their permissions cannot be read: {0}. Check the rate limits"
            + " of the providers in NODE_URL",
        cause);
  }

  /** Returns whether a call has failed within the last minute. */
  synchronized boolean areRecent() {
    return ticker.nanos() - failedAt < WINDOW;
  }
}
