package io.novakms.registry;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Spaces out the readings of look-ups, so that wallets that arrive together share them. A few
 * readings may start at once, so a lone wallet does not wait. Times are nanoseconds of the ticker.
 * Not thread-safe.
 */
final class ReadingPace {
  /** The number of readings that may follow each other without a pause. */
  private static final int BURST = 2;

  /** A provider that answers within milliseconds is the operator's own, and needs short pauses. */
  private static final int PAUSE_FACTOR = 20;

  private long interval;
  private long paidUntil;

  ReadingPace(long now) {
    this.paidUntil = now;
  }

  /** Returns the pause after a reading that took {@code nanos}, which is at most {@code max}. */
  static Duration pauseAfter(long nanos, Duration max) {
    return Collections.min(List.of(Duration.ofNanos(nanos).multipliedBy(PAUSE_FACTOR), max));
  }

  /** Counts a reading, and returns how long it must wait. */
  Duration reserve(long now) {
    long debt = Math.max(0, Math.min(paidUntil - now, BURST * interval));
    paidUntil = now + debt + interval;
    return Duration.ofNanos(Math.max(0, debt - (BURST - 1) * interval));
  }

  /** Sets the time between the starts of later readings. */
  void setInterval(Duration time) {
    interval = time.toNanos();
  }

  /** Allows a new burst if a registered wallet has waited long for company, and none came. */
  void waitedAlone(Duration wait, long now) {
    if (2 * wait.toNanos() > interval) {
      paidUntil = now;
    }
  }
}
