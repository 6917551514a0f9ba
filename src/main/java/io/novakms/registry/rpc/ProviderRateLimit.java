package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many calls a second a provider takes. Any number, until it refuses some for being too many;
 * from then on as many as it had answered in the second before. What it showed is forgotten after a
 * while. Safe for use by many threads.
 */
final class ProviderRateLimit {
  /** How long what a provider showed counts. */
  static final Duration MEMORY = Duration.ofMinutes(2);

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int UNLIMITED = Integer.MAX_VALUE;

  /** No provider is taken to be slower, since one that is away refuses everything, too. */
  private static final int SLOWEST = 10;

  private final Ticker ticker;
  private final Deque<Answered> answered = new ArrayDeque<>();
  private int perSecond = UNLIMITED;
  private long learntAt;

  /** When all calls that were reserved so far are paid for. */
  private long paidAt;

  /** So many calls, at one time. */
  private record Answered(long at, int calls) {}

  ProviderRateLimit(Ticker ticker) {
    this.ticker = ticker;
  }

  /** How many calls may go in one request: half a second's, so that other requests come between. */
  synchronized int atOnce() {
    forget();
    return perSecond == UNLIMITED ? UNLIMITED : Math.max(1, perSecond / 2);
  }

  /** Counts {@code calls} as sent, and says how long to wait before that. */
  synchronized Duration reserve(int calls) {
    forget();
    if (perSecond == UNLIMITED) {
      return Duration.ZERO;
    }
    long now = ticker.nanos();
    if (paidAt - now < 0) {
      paidAt = now;
    }
    long wait = paidAt - now;
    paidAt += calls * SECOND / perSecond;
    return Duration.ofNanos(wait);
  }

  /** The provider answered {@code calls}. */
  synchronized void answered(int calls) {
    long now = ticker.nanos();
    while (!answered.isEmpty() && now - answered.peek().at() >= SECOND) {
      answered.remove();
    }
    if (calls > 0) {
      answered.add(new Answered(now, calls));
    }
  }

  /** The provider refused calls for being too many, and answered none of those that came along. */
  synchronized void refused() {
    answered(0);
    int before = answered.stream().mapToInt(Answered::calls).sum();
    perSecond = Math.max(SLOWEST, Math.min(before, perSecond));
    learntAt = ticker.nanos();
    paidAt = learntAt + SECOND;
  }

  private void forget() {
    if (perSecond != UNLIMITED && ticker.nanos() - learntAt >= MEMORY.toNanos()) {
      perSecond = UNLIMITED;
    }
  }
}
