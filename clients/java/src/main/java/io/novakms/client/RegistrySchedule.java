package io.novakms.client;

import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * Decides when a client that knows its nodes reads the registry again, and how much of it. Times
 * are in seconds. Thread-safe.
 */
final class RegistrySchedule {
  /** Calls wait for a reading once a result is older than this. */
  private static final double MAX_AGE = 300;

  /** One call reads a little earlier, so that the calls of a busy client do not have to wait. */
  private static final double LEAD = 30;

  private static final double FIRST_PAUSE = 5;
  private static final double LONGEST_PAUSE = 30;

  private final DoubleSupplier clock;
  private double validUntil;
  private double readAt;
  private boolean isRequested;

  /** Whether a failure has led to a reading since the nodes last changed. */
  private boolean wereDoubted;

  /** The readings that failures have caused since a node last answered. */
  private int streak;

  /** Whether the latest reading was made because all nodes had refused a call. */
  private boolean wasReadForRefusal;

  /** The ages from which a reading fetches the list of instances and the other results again. */
  enum Extent {
    FULL(0, 0),
    CHECK(0, 120),
    /** Continues an interrupted reading, so that a slow provider is read completely in the end. */
    ROUTINE(240, 240);

    private final double listAge;
    private final double recordAge;

    Extent(double listAge, double recordAge) {
      this.listAge = listAge;
      this.recordAge = recordAge;
    }

    double maxAge(Registry.Call call) {
      return call.function() == Registry.Function.ACTIVE_INSTANCES ? listAge : recordAge;
    }
  }

  RegistrySchedule(DoubleSupplier clock) {
    this.clock = clock;
  }

  /** Returns whether calls must wait for a reading before they use a node. */
  synchronized boolean isOverdue() {
    return clock.getAsDouble() >= validUntil;
  }

  /** Returns what is due, which the caller must then read. */
  synchronized Optional<Extent> take() {
    double now = clock.getAsDouble();
    if (!isRequested && now < validUntil - LEAD) {
      return Optional.empty();
    }
    wasReadForRefusal = false;
    if (!isRequested) {
      return Optional.of(Extent.ROUTINE);
    }
    isRequested = false;
    wereDoubted = true;
    readAt = now;
    return Optional.of(streak++ == 0 ? Extent.FULL : Extent.CHECK);
  }

  /**
   * Returns what is due after all nodes have refused a call. Restarted nodes refuse their former
   * keys, so a list from before the refusals is read again at once. Further refusals back off.
   */
  synchronized Optional<Extent> takeAfterRefusal() {
    boolean isSuspect = streak == 0 || !wasReadForRefusal;
    noneAnswers();
    isRequested |= isSuspect;
    Optional<Extent> due = take();
    wasReadForRefusal = true;
    return isSuspect ? Optional.of(Extent.FULL) : due;
  }

  /** Records the end of a reading, whether it is complete or not. */
  synchronized void ended(boolean hasOtherNodes) {
    readAt = clock.getAsDouble();
    if (hasOtherNodes) {
      wereDoubted = false;
      streak = 0;
    }
  }

  /** Records a complete reading, with the time of its oldest result. */
  synchronized void completed(double oldest) {
    validUntil = oldest + MAX_AGE;
  }

  /** Records that a routine reading got no result, which lets calls use the known nodes. */
  synchronized void unreadable() {
    validUntil = clock.getAsDouble() + RegisteredNodes.AFTER_FAILURE.toSeconds() + LEAD;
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
