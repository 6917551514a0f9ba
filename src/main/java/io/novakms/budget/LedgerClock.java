package io.novakms.budget;

import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.sync.lookup.UndecidedException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reads the time for ledgers, and refuses a time that could freeze a budget. Thread-safe. */
public final class LedgerClock {
  /** The same minimum as for the gate, since block timestamps have whole seconds. */
  private static final long MIN_SKEW_MS = 5_000;

  private final Clock own;
  private final LongSupplier majorityMs;
  private final Supplier<Instant> newestBlock;
  private final long maxSkewMs;
  private final Duration tick;

  /**
   * Creates the clock of a node.
   *
   * @param own this node's wall clock
   * @param majorityMs the time of the majority of the clocks that this node knows
   * @param newestBlock the timestamp of the newest verified block
   * @param maxSkew {@code MAX_CLOCK_SKEW_MS}
   * @param tick the interval at which the newest block is read
   */
  public LedgerClock(
      Clock own,
      LongSupplier majorityMs,
      Supplier<Instant> newestBlock,
      Duration maxSkew,
      Duration tick) {
    this.tick = tick;
    this.own = own;
    this.majorityMs = majorityMs;
    this.newestBlock = newestBlock;
    this.maxSkewMs = Math.max(MIN_SKEW_MS, maxSkew.toMillis());
  }

  /** Returns the present time without checking it. */
  LedgerTime now() {
    return new LedgerTime(
        majorityMs.getAsLong(), newestBlock.get().toEpochMilli(), tick.toMillis());
  }

  /**
   * Returns the present time for an update of a ledger.
   *
   * @param agreedMs a time that the members have accepted. It exposes a wrong clock even if this
   *     node knows too few other clocks to be outvoted
   * @throws UndecidedException if this node's clock or block is too far ahead
   */
  LedgerTime checked(long agreedMs) {
    LedgerTime now = now();
    long latestMs = Math.min(now.clockMs(), agreedMs) + maxSkewMs;
    if (own.millis() > latestMs) {
      throw tooFarAhead("clock", "correct its host's clock");
    }
    if (now.blockMs() > latestMs) {
      throw tooFarAhead("newest block", "check its chain provider");
    }
    return now;
  }

  /** Returns why {@link #checked} refuses the present time. */
  public Optional<Refusal> obstacle() {
    try {
      checked(majorityMs.getAsLong());
      return Optional.empty();
    } catch (UndecidedException e) {
      return Optional.of(new Refusal("clock_skew", e.getMessage()));
    }
  }

  private static UndecidedException tooFarAhead(String source, String remedy) {
    return new UndecidedException(
        "this node's "
            + source
            + " is more than MAX_CLOCK_SKEW_MS ahead of the members' clocks, so it cannot use"
            + " budgets: try another node, and "
            + remedy);
  }
}
