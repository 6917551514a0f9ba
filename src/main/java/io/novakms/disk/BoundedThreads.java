package io.novakms.disk;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks in the order of their arrival, on a bounded number of threads. A disk that hangs
 * therefore holds no more threads than that. Thread-safe.
 */
final class BoundedThreads implements Executor {
  private final Executor threads;

  // Guarded by the lock of this object.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int free;

  BoundedThreads(Executor threads, int maximum) {
    this.threads = threads;
    this.free = maximum;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (free == 0) {
        waiting.add(task);
        return;
      }
      free--;
    }
    start(task);
  }

  private void start(Runnable task) {
    try {
      threads.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      synchronized (this) {
        free++;
      }
      throw e;
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } finally {
      next().ifPresent(this::start);
    }
  }

  private synchronized Optional<Runnable> next() {
    if (waiting.isEmpty()) {
      free++;
    }
    return Optional.ofNullable(waiting.poll());
  }
}
