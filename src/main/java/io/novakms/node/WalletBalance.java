package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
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
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final AtomicReference<State> state;

  private record State(Optional<BigInteger> wei, long readAt, boolean isReading) {}

  /**
   * Creates a balance that has not been read.
   *
   * @param source asks the chain for the balance in wei, within a time-out
   */
  public WalletBalance(Supplier<BigInteger> source, Scheduler scheduler, Ticker ticker) {
    this.source = source;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.state =
        new AtomicReference<>(
            new State(Optional.empty(), ticker.nanos() - INTERVAL.toNanos(), false));
  }

  /**
   * Returns the recent balance in wei, or empty if it is unknown. Starts a reading if one is due.
   */
  public Optional<BigInteger> wei() {
    State seen = state.get();
    long age = ticker.nanos() - seen.readAt();
    if (age >= INTERVAL.toNanos()
        && !seen.isReading()
        && state.compareAndSet(seen, new State(seen.wei(), seen.readAt(), true))) {
      try {
        scheduler.execute(this::read);
      } catch (RejectedExecutionException e) {
        state.set(seen);
      }
    }
    return seen.wei().filter(wei -> age < MAX_AGE.toNanos());
  }

  private void read() {
    Optional<BigInteger> wei = Optional.empty();
    try {
      wei = Optional.of(source.get());
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "the balance of the wallet could not be read", e);
    } finally {
      state.set(new State(wei, ticker.nanos(), false));
    }
  }
}
