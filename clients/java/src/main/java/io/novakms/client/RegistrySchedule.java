package io.novakms.client;

import java.util.function.DoubleSupplier;

/**
 * Decides when a client that knows its nodes reads the registry again, and how much of it. Times
 * are in seconds. Thread-safe.
 */
final class RegistrySchedule {
  private static final double FRESH = 300;
  private static final double FIRST_PAUSE = 5;
  private static final double LONGEST_PAUSE = 30;
  private static final double FULL_INTERVAL = 120;

  private final DoubleSupplier clock;
  private double freshUntil;
  private double readAt;
  private double fullAt;
  private boolean isRequested;

  /** Whether a failure has led to a reading since the nodes last changed. */
  private boolean wereDoubted;

  /** The readings that failures have caused since a node last answered. */
  private int streak;

  /** Whether the latest reading was made because all nodes had refused a call. */
  private boolean wasReadForRefusal;

  /** What to read. A check leads to a full reading if it finds a change. */
  enum Due {
    NOTHING,
    CHECK,
    FULL
  }

  RegistrySchedule(DoubleSupplier clock) {
    this.clock = clock;
  }

  /** Returns what is due, which the caller must then read. */
  synchronized Due take() {
    double now = clock.getAsDouble();
    if (!isRequested && now < freshUntil) {
      return Due.NOTHING;
    }
    wasReadForRefusal = false;
    if (!isRequested) {
      return Due.CHECK;
    }
    isRequested = false;
    wereDoubted = true;
    readAt = now;
    return streak++ == 0 || now - fullAt >= FULL_INTERVAL ? Due.FULL : Due.CHECK;
  }

  /**
   * Returns what is due after all nodes have refused a call. Restarted nodes refuse their former
   * keys, so a list from before the refusals is read again at once. Further refusals back off.
   */
  synchronized Due takeAfterRefusal() {
    boolean isSuspect = streak == 0 || !wasReadForRefusal;
    noneAnswers();
    isRequested |= isSuspect;
    Due due = take();
    wasReadForRefusal = true;
    return isSuspect ? Due.FULL : due;
  }

  /** Records a reading that succeeded. */
  synchronized void read(boolean isFull, boolean hasOtherNodes) {
    readAt = clock.getAsDouble();
    freshUntil = readAt + FRESH;
    if (isFull) {
      fullAt = readAt;
    }
    if (hasOtherNodes) {
      wereDoubted = false;
      streak = 0;
    }
  }

  /** Records a reading that failed. */
  synchronized void failed() {
    readAt = clock.getAsDouble();
    freshUntil = readAt + RegisteredNodes.AFTER_FAILURE.toSeconds();
  }

  /** Records that a node has answered a call. */
  synchronized void answered() {
    streak = 0;
  }

  /** Records that no node has answered a call, which makes a reading due after a growing pause. */
  synchronized void noneAnswers() {
    double pause = Math.min(FIRST_PAUSE * Math.pow(2, Math.max(streak - 1, 0)), LONGEST_PAUSE);
    isRequested |= !wereDoubted || clock.getAsDouble() - readAt >= pause;
  }
}
