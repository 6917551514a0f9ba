package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.BackgroundJob;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The balance of the node's wallet, for display. It is read only while somebody asks for it, in the
 * background and at most once a minute, so unauthenticated callers can neither wait for a provider
 * nor use up its quota. Safe for use by many threads.
 */
public final class WalletBalance {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** An older balance is unknown, because nobody has asked since or the reading has not ended. */
  private static final Duration MAX_AGE = Duration.ofMinutes(3);

  private final Supplier<BigInteger> source;
  private final BackgroundJob reading;
  private final Ticker ticker;
  private volatile State state;

  private record State(Optional<BigInteger> wei, long readAt) {}

  /**
   * Creates a balance that has not been read.
   *
   * @param source asks the chain for the balance in wei, within a time-out
   */
  public WalletBalance(Supplier<BigInteger> source, Scheduler scheduler, Ticker ticker) {
    this.source = source;
    this.reading = new BackgroundJob("reading the balance", scheduler);
    this.ticker = ticker;
    this.state = new State(Optional.empty(), ticker.nanos() - INTERVAL.toNanos());
  }

  /**
   * Returns the recent balance in wei, or empty if it is unknown. Starts a reading if one is due.
   */
  public Optional<BigInteger> wei() {
    State seen = state;
    long age = ticker.nanos() - seen.readAt();
    if (age >= INTERVAL.toNanos()) {
      reading.start(this::read);
    }
    return seen.wei().filter(wei -> age < MAX_AGE.toNanos());
  }

  private void read() {
    // Another reading may have ended since the caller found this one due.
    if (ticker.nanos() - state.readAt() < INTERVAL.toNanos()) {
      return;
    }
    Optional<BigInteger> wei = Optional.empty();
    try {
      wei = Optional.of(source.get());
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "the balance of the wallet could not be read", e);
    } finally {
      state = new State(wei, ticker.nanos());
    }
  }
}
