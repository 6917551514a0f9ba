package io.novakms.node;

import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Has the node answer requests of its own before it opens. Java loads and compiles what a request
 * needs when it is needed, so the first ones take many times as long as later ones: those are not
 * to be the apps'. It begins with the application, so a node that waits for its registration, the
 * secret or a snapshot loses no time by it. Thread-safe.
 */
public final class WarmUp {
  /** A node that is ready waits for no more requests than these. */
  static final int ENOUGH = 3_000;

  /** One that is not ready goes on until these: Java has optimized their code by then. */
  static final int PLENTY = 20_000;

  /** How long it goes on at most. */
  static final Duration WHILE_NOT_READY = Duration.ofMinutes(2);

  private final Duration most;
  private final Ticker ticker;
  private final Runnable whenOver;

  // Guarded by the lock of this object.
  private Practice practice;
  private boolean isPractising;
  private boolean isReady;
  private boolean isOver;
  private long since;
  private int answered;

  /** Sends such requests, on threads of its own. */
  public interface Practice {
    /**
     * Sends requests as an app does.
     *
     * @param goesOn whether to send another one, given how many were answered
     * @param whenOver is run once none is sent any more, or none can be
     */
    void start(IntPredicate goesOn, Runnable whenOver);

    /** Looks up a caller, as for the first request of an app. */
    void askRegistry();
  }

  /**
   * A warm-up that has no {@link Practice} yet: the first tick may come before the server has made
   * one.
   *
   * @param most how long after its beginning it may keep a ready node closed; zero for no warm-up
   *     at all
   * @param whenOver has the gate opened
   */
  public WarmUp(Duration most, Ticker ticker, Runnable whenOver) {
    this.most = most;
    this.ticker = ticker;
    this.whenOver = whenOver;
    this.isOver = most.isZero();
  }

  /** Has {@code practising} send the requests, from now on. */
  public void with(Practice practising) {
    synchronized (this) {
      practice = practising;
      if (!isReady) {
        since = ticker.nanos();
      }
    }
    begin();
  }

  /** What a node waits for that is ready otherwise. */
  Optional<NotReady> missing() {
    if (becomesReady()) {
      // Again where requests failed before: the TEE may not have answered yet.
      begin();
    }
    return isWanted()
        ? Optional.of(
            new NotReady(
                Reason.WARMING_UP,
                "this node is warming up with requests of its own, so that it responds quickly "
                    + "to the first app"))
        : Optional.empty();
  }

  private synchronized boolean becomesReady() {
    if (isReady) {
      return false;
    }
    isReady = true;
    if (!isPractising) {
      since = ticker.nanos();
    }
    return true;
  }

  private void begin() {
    Practice known;
    boolean asks;
    boolean starts;
    synchronized (this) {
      if (practice == null || isOver) {
        return;
      }
      known = practice;
      asks = isReady;
      starts = !isPractising && isWanted();
      isPractising |= starts;
    }
    if (asks) {
      known.askRegistry();
    }
    if (starts) {
      known.start(this::goesOn, this::end);
    }
  }

  private synchronized boolean goesOn(int requests) {
    answered = requests;
    return isWanted();
  }

  private synchronized boolean isWanted() {
    return !isOver
        && answered < (isReady ? ENOUGH : PLENTY)
        && ticker.nanos() - since < (isReady ? most : WHILE_NOT_READY).toNanos();
  }

  private void end() {
    synchronized (this) {
      isPractising = false;
      if (!isReady) {
        return;
      }
      isOver = true;
    }
    whenOver.run();
  }
}
