package io.novakms.peer;

import io.novakms.model.Majority;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The time by which records are stamped and values expire: this node's wall clock, unless a
 * majority of the known clocks contradicts it. In a cluster of three or more nodes, one wrong clock
 * therefore neither shortens a TTL nor puts a ballot out of the other members' range.
 *
 * <p>Each authenticated response of a peer bounds that peer's time. The bounds are kept relative to
 * the monotonic clock, so they survive a partition, and a step of the local wall clock is outvoted
 * at once. A clock that is off by more than the allowed skew is not corrected: such a node closes
 * its gate. Safe for use by many threads; reading takes no lock.
 */
public final class ClusterClock implements InstantSource {
  /** Two clocks that are off by this much in opposite directions still agree within a second. */
  private static final long TOLERANCE_MS = 250;

  /** Clocks are assumed to drift apart by one millisecond in this many, at most. */
  private static final long DRIFT_DIVISOR = 10_000;

  private static final long MAX_AGE_MS = Duration.ofHours(1).toMillis();
  private static final long NANOS_PER_MS = 1_000_000;

  private final Clock wall;
  private final Ticker monotonic;
  private final long maxSkewMs;
  private final Predicate<Wallet> isPeer;

  // Guarded by the lock of this object.
  private final Map<Wallet, Range> peers = new HashMap<>();

  /** The range outside of which the local clock is outvoted; null while it cannot be. */
  private volatile Range majority;

  /** Bounds of wall time minus monotonic time, as of the monotonic time {@code atMs}. */
  private record Range(long lowMs, long highMs, long atMs) {
    /** Narrows this range by an older one, unless the peer's clock was set in between. */
    Range narrowedBy(Range older) {
      long drift = (atMs - older.atMs) / DRIFT_DIVISOR;
      long low = Math.max(lowMs, older.lowMs - drift);
      long high = Math.min(highMs, older.highMs + drift);
      return low <= high ? new Range(low, high, atMs) : this;
    }
  }

  /**
   * Creates a clock that follows {@code wall} until peers have responded.
   *
   * @param maxSkew {@code MAX_CLOCK_SKEW_MS}
   * @param isPeer tells whether a wallet belongs to a current member
   */
  public ClusterClock(Clock wall, Ticker ticker, Duration maxSkew, Predicate<Wallet> isPeer) {
    this.wall = wall;
    this.monotonic = ticker;
    this.maxSkewMs = maxSkew.toMillis();
    this.isPeer = isPeer;
  }

  /**
   * Records the time in a response that has just arrived.
   *
   * @param peerMs the peer's wall time when it responded
   * @param askedNanos when the request was sent, on the ticker
   */
  synchronized void note(Wallet peer, long peerMs, long askedNanos) {
    long nowMs = monotonicMs();
    long askedMs = Math.floorDiv(askedNanos, NANOS_PER_MS);
    peers.merge(
        peer,
        new Range(peerMs - nowMs - 1, peerMs - askedMs + 1, nowMs),
        (older, latest) -> latest.narrowedBy(older));
    peers.keySet().removeIf(isPeer.negate());
    peers.values().removeIf(range -> nowMs - range.atMs() > MAX_AGE_MS);
    // The local clock has a vote, too.
    int votes = new Majority(peers.size() + 1).size();
    if (votes > peers.size()) {
      majority = null;
      return;
    }
    long[] lows = peers.values().stream().mapToLong(Range::lowMs).sorted().toArray();
    long[] highs = peers.values().stream().mapToLong(Range::highMs).sorted().toArray();
    majority = new Range(lows[lows.length - votes], highs[votes - 1], nowMs);
  }

  @Override
  public long millis() {
    return millis(maxSkewMs);
  }

  /** Returns the time of the majority of the known clocks, however wrong this node's clock is. */
  public long majorityMillis() {
    return millis(Long.MAX_VALUE);
  }

  private long millis(long maxCorrectionMs) {
    Range range = majority;
    long before = monotonicMs();
    long own = wall.millis();
    if (range == null || before - range.atMs() > MAX_AGE_MS) {
      return own;
    }
    // Reading the ticker on both sides keeps a pause of this thread from looking like skew.
    long agreed = Math.min(Math.max(own, before + range.lowMs()), monotonicMs() + range.highMs());
    long error = Math.abs(own - agreed);
    return error > TOLERANCE_MS && error <= maxCorrectionMs ? agreed : own;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  private long monotonicMs() {
    return Math.floorDiv(monotonic.nanos(), NANOS_PER_MS);
  }
}
