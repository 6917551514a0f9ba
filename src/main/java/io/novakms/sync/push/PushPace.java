package io.novakms.sync.push;

import java.time.Duration;

/**
 * Spreads the prompt pushes to a distant peer over its round trip. Writes to any other peer wait
 * for the push in flight instead, because sharing a message saves more CPU time than that wait
 * costs.
 *
 * <p>Load also makes pushes slow, and further pushes would add to it. Distance delays every push
 * alike, whereas queues delay them unevenly. A peer therefore counts as distant only while most
 * pushes take about as long as the fastest recent one. Not thread-safe.
 */
final class PushPace {
  private static final long NEARBY_NANOS = Duration.ofMillis(20).toNanos();

  /** The round trip is the time of the fastest push in the last two periods that had pushes. */
  private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

  /** A push that takes more round trips than this has waited in queues. */
  private static final double MAX_ROUND_TRIPS = 1.5;

  /** So many pushes in a row can contradict the earlier ones before the pace changes. */
  private static final int MAX_LEAD = 8;

  private long periodStart;
  private long fastestNanos = Long.MAX_VALUE;
  private long formerFastestNanos = Long.MAX_VALUE;

  /** By how many the pushes that showed distance outnumber the others. */
  private int lead;

  PushPace(long now) {
    this.periodStart = now;
  }

  /** Notes an acknowledged push that was not bulk. */
  void measured(long begun, long now) {
    if (now - periodStart >= PERIOD_NANOS) {
      periodStart = now;
      formerFastestNanos = fastestNanos;
      fastestNanos = Long.MAX_VALUE;
    }
    long nanos = now - begun;
    fastestNanos = Math.min(fastestNanos, nanos);
    boolean showsDistance =
        roundTripNanos() >= NEARBY_NANOS && nanos <= MAX_ROUND_TRIPS * roundTripNanos();
    lead = showsDistance ? Math.min(MAX_LEAD, lead + 1) : Math.max(-MAX_LEAD, lead - 1);
  }

  boolean isDistant() {
    return lead > 0;
  }

  /** Returns the time from the start of a push until a further one may begin beside it. */
  long gapNanos() {
    return isDistant() ? roundTripNanos() / PushWindow.MAX_PROMPT : DeltaPush.RETRY.toNanos();
  }

  private long roundTripNanos() {
    return Math.min(fastestNanos, formerFastestNanos);
  }
}
