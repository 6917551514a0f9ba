package io.novakms.sync.snapshot;

import io.novakms.model.DoublingDelay;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides how long one peer stays the source of a transfer, and when it is asked again after
 * failures. The limits keep a dishonest peer from holding a node. Not thread-safe.
 */
final class SourceTurn {
  /** The lowest average rate of a source, in bytes of JSON a second. */
  static final long MIN_RATE = 4 << 10;

  /** The time at the beginning of a turn that does not count for that rate. */
  static final Duration GRACE = Duration.ofMinutes(1);

  /** Number of costly failures in a row after which the peer is still asked at the next tick. */
  private static final int FREE_FAILURES = 2;

  private static final DoublingDelay PAUSE =
      new DoublingDelay(Duration.ofSeconds(5), Duration.ofMinutes(1));

  private final Ticker ticker;
  private final Duration longest;
  private boolean isRunning;
  private long begunAt;
  private long bytes;
  private int failures;
  private long failedAt;

  SourceTurn(Ticker ticker, Duration longest) {
    this.ticker = ticker;
    this.longest = longest;
  }

  /** Begins a turn unless one is running. Returns false during the pause after failures. */
  boolean begin() {
    long now = ticker.nanos();
    if (!isRunning) {
      isRunning =
          failures <= FREE_FAILURES
              || now - failedAt >= PAUSE.after(failures - FREE_FAILURES - 1).toNanos();
      begunAt = now;
      bytes = 0;
    }
    return isRunning;
  }

  boolean isRunning() {
    return isRunning;
  }

  /** Notes a response that advanced the transfer. */
  void delivered(long responseBytes, long records) {
    bytes += responseBytes;
    if (records > 0) {
      failures = 0;
    }
  }

  /** Returns why the other peers must be asked now; empty if this one may continue. */
  Optional<String> whyOver() {
    Duration age = Duration.ofNanos(ticker.nanos() - begunAt);
    if (age.compareTo(longest) > 0) {
      return Optional.of("the transfer took over " + longest.toSeconds() + " s, and resumes later");
    }
    return bytes < MIN_RATE * age.minus(GRACE).toSeconds()
        ? Optional.of("less than " + MIN_RATE + " bytes a second arrived")
        : Optional.empty();
  }

  /**
   * Ends the turn.
   *
   * @param wasCostly whether a page may have been sent in vain
   */
  void end(boolean wasCostly) {
    isRunning = false;
    if (wasCostly) {
      failures++;
      failedAt = ticker.nanos();
    }
  }
}
