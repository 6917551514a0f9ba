package io.novakms.cli;

import io.novakms.tool.ToolException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Paces the attempts of a command that has the option {@code --wait}, and shows its progress. */
public final class Wait {
  /** The limit in seconds if the option has no value. */
  public static final String DEFAULT_SECONDS = "300";

  private static final long MAX_SECONDS = Duration.ofDays(1).toSeconds();
  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  /** Attempts read the chain, and hosted providers charge for each call. */
  private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long REMINDER_NANOS = Duration.ofSeconds(30).toNanos();

  private final int seconds;
  private final Output output;
  private final long start = System.nanoTime();
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private String shown = "";
  private long shownAt;

  /**
   * Starts a wait. With 0 seconds, it allows no second attempt and prints nothing.
   *
   * @throws ToolException if {@code seconds} is negative or more than a day
   */
  public Wait(int seconds, Output output) {
    if (seconds < 0 || seconds > MAX_SECONDS) {
      throw new ToolException("--wait must be from 0 to " + MAX_SECONDS + " seconds");
    }
    this.seconds = seconds;
    this.output = output;
  }

  /** Returns the time that is left, which is negative after the limit. */
  public Duration left() {
    return Duration.ofSeconds(seconds).minusNanos(System.nanoTime() - start);
  }

  /**
   * Reports why an attempt failed, and pauses before the next one.
   *
   * @return false, without a pause, if the time is over
   */
  public boolean pause(String obstacle) {
    long elapsed = System.nanoTime() - start;
    long left = TimeUnit.SECONDS.toNanos(seconds) - elapsed;
    if (left <= 0) {
      if (seconds > 0) {
        output.progress("Gave up after " + seconds + " s: " + obstacle);
      }
      return false;
    }
    if (!obstacle.equals(shown) || elapsed - shownAt >= REMINDER_NANOS) {
      long waited = TimeUnit.NANOSECONDS.toSeconds(elapsed);
      output.progress("Waiting (" + waited + " of " + seconds + " s): " + obstacle);
      shown = obstacle;
      shownAt = elapsed;
    }
    sleep(Duration.ofNanos(Math.min(pauseNanos, left)));
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    return true;
  }

  /** Waits between two attempts. An interrupt ends the command. */
  public static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Restores the thread's interrupt, and returns the failure that ends the command. */
  public static CommandException interrupted() {
    Thread.currentThread().interrupt();
    return CommandException.unavailable("The command was interrupted");
  }
}
