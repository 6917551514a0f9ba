package io.novakms.node;

import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Has the node answer requests of its own before it opens. Java loads and compiles what a request
 * needs when it is needed, so the first ones take many times as long as later ones: those are not
 * to be the apps'. Thread-safe.
 */
public final class WarmUp {
  private final Duration most;
  private final Ticker ticker;
  private final Runnable whenOver;

  // Guarded by the lock of this object.
  private Practice practice;
  private long begunAt;
  private boolean isBegun;
  private boolean isOver;

  /** Sends such requests. */
  public interface Practice {
    /**
     * Sends requests on threads of its own.
     *
     * @param goesOn whether there is time for another one
     * @param whenOver is run once none is sent any more, or none can be
     */
    void start(BooleanSupplier goesOn, Runnable whenOver);
  }

  /**
   * A warm-up that has no {@link Practice} yet: the first tick may come before the server has made
   * one.
   *
   * @param most how long it may keep the node closed; zero for not at all
   * @param whenOver has the gate opened
   */
  public WarmUp(Duration most, Ticker ticker, Runnable whenOver) {
    this.most = most;
    this.ticker = ticker;
    this.whenOver = whenOver;
    this.isOver = most.isZero();
  }

  /** Has {@code practising} send the requests; at once where the node waits for them already. */
  public void with(Practice practising) {
    synchronized (this) {
      practice = practising;
      if (!isBegun || !goesOn()) {
        return;
      }
    }
    practising.start(this::goesOn, this::end);
  }

  /** What a node waits for that is ready otherwise; begins where it has not. */
  Optional<NotReady> missing() {
    Optional<Practice> known;
    synchronized (this) {
      if (isOver || isBegun) {
        return goesOn() ? Optional.of(notReady()) : Optional.empty();
      }
      isBegun = true;
      begunAt = ticker.nanos();
      known = Optional.ofNullable(practice);
    }
    known.ifPresent(practising -> practising.start(this::goesOn, this::end));
    return Optional.of(notReady());
  }

  private static NotReady notReady() {
    return new NotReady(
        Reason.WARMING_UP, "this node answers requests of its own, to be quick for the first app");
  }

  private synchronized boolean goesOn() {
    return !isOver && ticker.nanos() - begunAt < most.toNanos();
  }

  private void end() {
    synchronized (this) {
      isOver = true;
    }
    whenOver.run();
  }
}
