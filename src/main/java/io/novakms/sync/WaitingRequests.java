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
 * Waits for other members on the threads of requests, and counts those requests. Safe for use by
 * many threads.
 */
public final class WaitingRequests {
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final AtomicInteger waiting = new AtomicInteger();

  /** Creates the waits of a node. */
  public WaitingRequests(Scheduler scheduler, Ticker ticker) {
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /** Counts a request until {@link #end} is called. */
  public void begin() {
    waiting.incrementAndGet();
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
   * @param timeLeft returns the remaining time, and must reach zero eventually. It is called once
   *     in each {@link MemberWait#CHECK_INTERVAL}
   */
  public <T> Optional<T> await(CompletableFuture<T> answer, Supplier<Duration> timeLeft) {
    long left = timeLeft.get().toNanos();
    long deadline = ticker.nanos() + left;
    do {
      long step = Math.min(left, MemberWait.CHECK_INTERVAL.toNanos());
      Optional<T> result = await(answer, Duration.ofNanos(step));
      if (result.isPresent() || answer.isCancelled() || Thread.currentThread().isInterrupted()) {
        return result;
      }
      long reported = timeLeft.get().toNanos();
      long moved = ticker.nanos() + reported;
      left = moved - deadline > 0 ? reported : Math.min(reported, left - step);
      deadline = moved;
    } while (left > 0);
    return Optional.empty();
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
