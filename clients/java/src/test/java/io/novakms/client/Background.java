package io.novakms.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Runs blocking work in a thread of its own, because the common pool may have only one. */
final class Background {
  private Background() {}

  static <T> CompletableFuture<T> call(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        work,
        task -> {
          Thread thread = new Thread(task, "background");
          thread.setDaemon(true);
          thread.start();
        });
  }

  /** Runs {@code work} in a thread that was interrupted, and waits for its end or failure. */
  static void interrupted(Supplier<?> work) {
    call(() -> {
          Thread.currentThread().interrupt();
          return work.get();
        })
        .exceptionally(_ -> null)
        .join();
  }

  /** Runs {@code work} in a new thread, and returns it once it has ended or waits for a lock. */
  static Thread untilItWaitsForALock(Runnable work) throws InterruptedException {
    Thread thread = new Thread(work, "background");
    thread.setDaemon(true);
    thread.start();
    Deadline limit = Deadline.in(Duration.ofMinutes(1));
    while (thread.isAlive() && !waitsForALock(thread) && !limit.hasPassed()) {
      thread.join(10);
    }
    return thread;
  }

  private static boolean waitsForALock(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    if (stack.length > 0 && stack[0].getClassName().startsWith(Background.class.getPackageName())) {
      return thread.getState() == Thread.State.BLOCKED;
    }
    for (int i = 1; i < stack.length; i++) {
      if (stack[i].getClassName().startsWith(Background.class.getPackageName())) {
        return stack[i - 1].getClassName().equals(ReentrantLock.class.getName())
            && stack[0].getMethodName().equals("park");
      }
    }
    return false;
  }
}
