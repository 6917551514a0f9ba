package io.novakms.journal;

import io.novakms.model.DoublingDelay;
import java.time.Duration;

/**
 * Spaces the attempts to heal a journal. The pause also grows if each new journal fails again soon,
 * because every attempt writes all records. Time is counted in calls, one each second, so that the
 * wall clock has no effect. Not thread-safe.
 */
final class HealingPauses {
  private static final DoublingDelay PAUSES =
      new DoublingDelay(Duration.ofSeconds(1), Duration.ofSeconds(15));

  /** After this many seconds without a fault, the pauses begin again with the shortest. */
  private static final int HEALTHY_SECONDS = 60;

  private int attempts;
  private long secondsLeft;
  private int healthySeconds;

  /** Counts a second in which the journal worked. */
  void healthy() {
    secondsLeft = Math.max(0, secondsLeft - 1);
    if (++healthySeconds >= HEALTHY_SECONDS) {
      healthySeconds = 0;
      attempts = 0;
    }
  }

  /** Counts a second in which the journal was broken, and returns whether to attempt to heal it. */
  boolean isDue() {
    healthySeconds = 0;
    if (--secondsLeft > 0) {
      return false;
    }
    secondsLeft = PAUSES.after(attempts++).toSeconds();
    return true;
  }
}
