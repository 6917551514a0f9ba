package io.novakms.sync;

import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Waits for results that are recorded elsewhere when they arrive. */
public final class Waits {
  private Waits() {}

  /** Returns a future that completes once all {@code calls} have ended, and fails if one has. */
  public static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> calls) {
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
  }

  /** Returns when {@code work} has ended in any way, or {@code time} has passed. */
  public static void atMost(Duration time, CompletableFuture<?> work, Scheduler scheduler) {
    try {
      // Either way, the caller goes on with what is known.
      scheduler.succeedsWithin(work, time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
