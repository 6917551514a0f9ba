package io.novakms.diagnostics;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps what strangers cause from filling the log: of each kind of line, so many are written within
 * a minute, and the rest are counted. It takes a bounded amount of memory, however many kinds there
 * are. Safe for use by many threads.
 */
public final class RepeatedLines {
  /** How many lines of a kind are written within a minute. */
  static final int IN_FULL = 10;

  /** How many kinds are told apart; the others are one. */
  static final int MOST_KINDS = 100;

  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int MOST_CHARS = 200;
  private static final String OTHERS = "others";

  private final Ticker ticker;
  private final Map<String, Long> lines = new HashMap<>();
  private long begun;

  /** No line yet. */
  public RepeatedLines(Ticker ticker) {
    this.ticker = ticker;
    this.begun = ticker.nanos();
  }

  /**
   * Counts one line.
   *
   * @param format its text, without what differs from line to line
   * @param thrown what it tells of, or null: its class and where it came from are part of the kind
   * @return whether to write it
   */
  synchronized boolean admits(String format, Throwable thrown) {
    String kind = kind(String.valueOf(format), thrown);
    boolean isApart = lines.containsKey(kind) || lines.size() < MOST_KINDS;
    return lines.merge(isApart ? kind : OTHERS, 1L, Long::sum) <= IN_FULL;
  }

  /**
   * What was counted and not written, by kind, once the minute is over; the next one begins then.
   * Empty before. To be called often.
   */
  public synchronized Map<String, Long> leftOut() {
    if (ticker.nanos() - begun < WINDOW.toNanos()) {
      return Map.of();
    }
    begun = ticker.nanos();
    Map<String, Long> leftOut = new HashMap<>(lines);
    leftOut.values().removeIf(many -> many <= IN_FULL);
    leftOut.replaceAll((kind, many) -> many - IN_FULL);
    lines.clear();
    return leftOut;
  }

  private static String kind(String format, Throwable thrown) {
    String text = format.substring(0, Math.min(format.length(), MOST_CHARS));
    if (thrown == null) {
      return text;
    }
    StackTraceElement[] stack = thrown.getStackTrace();
    String where = stack.length == 0 ? "" : " at " + stack[0].getClassName();
    return text + ": " + thrown.getClass().getName() + where;
  }
}
