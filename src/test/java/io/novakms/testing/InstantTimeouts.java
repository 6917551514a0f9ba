package io.novakms.testing;

import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A scheduler that runs tasks in the caller's thread and times out at once instead of waiting.
 *
 * @param duringWait what the test does in place of each wait
 */
public record InstantTimeouts(Step duringWait) implements Scheduler {
  /** A step of a test, which may interrupt the waiting thread. */
  @FunctionalInterface
  public interface Step {
    void run() throws InterruptedException;
  }

  @Override
  public <T> T await(CompletableFuture<T> future, Duration time)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!future.isDone()) {
      duringWait.run();
      throw new TimeoutException();
    }
    return future.get();
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public Task after(Duration delay, Runnable task) {
    throw new UnsupportedOperationException("this scheduler has no timer");
  }

  @Override
  public Task start(Runnable task) {
    throw new UnsupportedOperationException("this scheduler starts no threads");
  }
}
