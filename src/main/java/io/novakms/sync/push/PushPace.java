package io.novakms.sync.push;

import java.time.Duration;

/**
 * Spreads the prompt pushes to a distant peer over its round trip. Writes to a nearby peer wait for
 * the push in flight instead, because sharing a message saves more CPU time than that wait costs.
 * Not thread-safe.
 */
final class PushPace {
  private static final long NEARBY_NANOS = Duration.ofMillis(20).toNanos();

  /** A slow push may only show load, so the estimate rises slowly and falls at once. */
  private static final int RISE_DIVISOR = 8;

  private long roundTripNanos;

  /** Notes the duration of an acknowledged push that was not bulk. */
  void measured(long nanos) {
    // A single pause must not make a nearby peer look distant.
    long rise = Math.min(nanos - roundTripNanos, Math.max(roundTripNanos, 2 * NEARBY_NANOS));
    roundTripNanos = Math.min(nanos, roundTripNanos + rise / RISE_DIVISOR);
  }

  boolean isDistant() {
    return roundTripNanos >= NEARBY_NANOS;
  }

  /** Returns the time from the start of a push until a further one may begin beside it. */
  long gapNanos() {
    return isDistant() ? roundTripNanos / PushWindow.MAX_PROMPT : DeltaPush.RETRY.toNanos();
  }
}
