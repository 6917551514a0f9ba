package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import java.time.Clock;
import java.time.Duration;

/**
 * Rejects a head that is older than {@code CHAIN_MAX_AGE_SECONDS}. An enclave's host sets the wall
 * clock, and could hold it back while it replays old blocks. The age is therefore also measured on
 * the monotonic clock, against the freshest head that was ever read. Not thread-safe.
 */
final class HeadAge {
  /** The monotonic clock may gain one millisecond in this many: the 500 ppm that NTP tolerates. */
  private static final long DRIFT_DIVISOR = 2_000;

  private static final long NANOS_PER_MS = 1_000_000;

  private static final String ON_DEMAND =
      ". For a slower chain, set the value that 'nova-kms cluster timing' prints"
          + ". A development chain that mines on demand needs CHAIN_MAX_AGE_SECONDS=0";

  private static final String BY_WALL_CLOCK =
      "this node's clock is ahead, or "
          + JsonRpc.NAME
          + " stands still: its newest block is %s s old by this node's clock, and"
          + " CHAIN_MAX_AGE_SECONDS is %s. Check the clock (NTP). If it is right, the provider has"
          + " stalled, or the chain makes no empty blocks"
          + ON_DEMAND;

  private static final String BY_MONOTONIC_CLOCK =
      JsonRpc.NAME
          + " stands still: its newest block is %s s old by the monotonic clock, and"
          + " CHAIN_MAX_AGE_SECONDS is %s; the provider has stalled, or the chain makes no empty"
          + " blocks"
          + ON_DEMAND;

  private final Duration maxAge;
  private final Clock clock;
  private final Ticker ticker;

  /** The reading that puts the chain's present time latest; null before the first. */
  private Anchor freshest;

  private ChainBlock latest;
  private long latestSinceNanos;

  /** The chain's time was at least {@code epochMs} when the ticker showed {@code nanos}. */
  private record Anchor(long epochMs, long nanos) {
    long chainMsAt(long laterNanos) {
      long passedMs = (laterNanos - nanos) / NANOS_PER_MS;
      return epochMs + passedMs - passedMs / DRIFT_DIVISOR;
    }
  }

  /** Creates the check; a {@code maxAge} of zero accepts every head. */
  HeadAge(Duration maxAge, Clock clock, Ticker ticker) {
    this.maxAge = maxAge;
    this.clock = clock;
    this.ticker = ticker;
  }

  /** Records a head at which everything was read. */
  void verified(ChainBlock head) {
    long now = ticker.nanos();
    // Otherwise one block from the future would make all true blocks look old.
    long madeMs = Math.min(head.timestamp().toEpochMilli(), clock.millis());
    if (freshest == null || madeMs > freshest.chainMsAt(now)) {
      freshest = new Anchor(madeMs, now);
    }
    if (!head.equals(latest)) {
      latest = head;
      latestSinceNanos = now;
    }
  }

  /**
   * Checks a head that a provider has just returned.
   *
   * @throws ChainException if it is too old by either clock
   */
  void check(ChainBlock head) {
    if (maxAge.isZero()) {
      return;
    }
    require(Duration.between(head.timestamp(), clock.instant()), BY_WALL_CLOCK);
    long now = ticker.nanos();
    if (freshest != null) {
      long ageMs = freshest.chainMsAt(now) - head.timestamp().toEpochMilli();
      require(Duration.ofMillis(ageMs), BY_MONOTONIC_CLOCK);
    }
    if (head.equals(latest)) {
      require(Duration.ofNanos(now - latestSinceNanos), BY_MONOTONIC_CLOCK);
    }
  }

  private void require(Duration age, String message) {
    if (age.compareTo(maxAge) > 0) {
      throw new ChainException(message.formatted(age.toSeconds(), maxAge.toSeconds()));
    }
  }
}
