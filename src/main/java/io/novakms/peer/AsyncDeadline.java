package io.novakms.peer;

import io.novakms.model.Scheduler;
import io.novakms.peer.PeerException.Fault;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The result of several asynchronous steps, one after the other. As soon as it completes, times
 * out, or is cancelled by its caller, the step under way is cancelled, which for an HTTP request
 * closes its connection.
 *
 * @param <T> the result
 */
public final class AsyncDeadline<T> {
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Scheduler scheduler;

  /** A result before its first step; {@code scheduler} measures the time. */
  public AsyncDeadline(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Starts a step, which is cancelled when the result ends. */
  public <S> CompletableFuture<S> step(Supplier<CompletableFuture<S>> start) {
    try {
      CompletableFuture<S> step = start.get();
      result.whenComplete((done, failure) -> step.cancel(true));
      return step;
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * The result: that of {@code last}, which ends by itself.
   *
   * @return a future that fails with the bare cause, and may be cancelled
   */
  public CompletableFuture<T> result(CompletableFuture<T> last) {
    last.whenComplete(
        (done, failure) -> Failures.pass(result, done, bare(Failures.cause(failure))));
    return result;
  }

  /**
   * The result: that of {@code last}, or a failure with {@code late} once {@code time} is over.
   *
   * @return a future that fails with the bare cause, and may be cancelled
   */
  public CompletableFuture<T> result(
      CompletableFuture<T> last, Duration time, Supplier<? extends RuntimeException> late) {
    return result(last, () -> time, late);
  }

  /** As above, for a time limit that may grow. It counts from this call, and must have a bound. */
  public CompletableFuture<T> result(
      CompletableFuture<T> last,
      Supplier<Duration> time,
      Supplier<? extends RuntimeException> late) {
    watch(Duration.ZERO, time.get(), time, late);
    return result(last);
  }

  private void watch(
      Duration from,
      Duration until,
      Supplier<Duration> time,
      Supplier<? extends RuntimeException> late) {
    Runnable check =
        () -> {
          Duration grown = time.get();
          if (grown.compareTo(until) > 0) {
            watch(until, grown, time, late);
          } else {
            result.completeExceptionally(late.get());
          }
        };
    Scheduler.Task alarm = scheduler.after(until.minus(from), check);
    result.whenComplete((done, failure) -> alarm.cancel());
  }

  private static Throwable bare(Throwable failure) {
    return failure instanceof RejectedExecutionException
        ? new PeerException(
            Fault.UNREACHABLE, "this node takes on no more work, or is stopping", failure)
        : failure;
  }
}
