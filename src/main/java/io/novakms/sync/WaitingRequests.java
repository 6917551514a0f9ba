package io.novakms.sync;

import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Requests of apps that wait for other members, each on a thread that it holds meanwhile. Where
 * {@value #MOST_STALLED} wait and none was answered for half of the time that each may wait,
 * further ones are refused, so that members which can't be reached take no thread from other
 * requests. Safe for use by many threads.
 */
public final class WaitingRequests {
  /** How many may wait while none is answered. */
  public static final int MOST_STALLED = 32;

  private final Duration timeout;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile long lastAnswered;

  /** None yet; each may wait for {@code timeout}. */
  public WaitingRequests(Duration timeout, Scheduler scheduler, Ticker ticker) {
    this.timeout = timeout;
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /** Begins a request, which {@link #end} has to follow; returns false where it is refused. */
  public boolean begin() {
    long now = ticker.nanos();
    int others = waiting.getAndIncrement();
    if (others == 0) {
      lastAnswered = now;
    }
    boolean stalled = now - lastAnswered > timeout.dividedBy(2).toNanos();
    if (others >= MOST_STALLED && stalled) {
      waiting.decrementAndGet();
      return false;
    }
    return true;
  }

  /**
   * Waits for what other members say, for {@code time} at most.
   *
   * @return empty where that does not come in time, or was given up, or the thread is interrupted;
   *     it stays so
   * @throws KmsException that {@code answer} failed with
   */
  public <T> Optional<T> await(CompletableFuture<T> answer, Duration time) {
    try {
      return Optional.of(scheduler.await(answer, time));
    } catch (TimeoutException | CancellationException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KmsException known ? known : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /**
   * As above, for a deadline that may move.
   *
   * @param timeLeft returns the remaining time, and must reach zero eventually
   */
  public <T> Optional<T> await(CompletableFuture<T> answer, Supplier<Duration> timeLeft) {
    Duration left = timeLeft.get();
    while (true) {
      long deadline = ticker.nanos() + left.toNanos();
      Optional<T> result = await(answer, left);
      if (result.isPresent() || answer.isCancelled() || Thread.currentThread().isInterrupted()) {
        return result;
      }
      left = timeLeft.get();
      boolean hasMoved = ticker.nanos() + left.toNanos() - deadline > 0;
      if (!hasMoved || left.compareTo(Duration.ZERO) <= 0) {
        return Optional.empty();
      }
    }
  }

  /** A request was answered with what it waited for. */
  public void answered() {
    lastAnswered = ticker.nanos();
  }

  /** A request that had begun is over. */
  public void end() {
    waiting.decrementAndGet();
  }

  /** How many wait now. */
  public int count() {
    return waiting.get();
  }
}
