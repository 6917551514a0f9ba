package io.novakms.sync;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs tasks when a test says so, one after the other, in its own thread. */
public final class TaskQueue implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** Whether it takes no task, like a server that has no thread left. */
  public volatile boolean refuses;

  @Override
  public void execute(Runnable task) {
    if (refuses) {
      throw new RejectedExecutionException();
    }
    tasks.add(task);
  }

  int size() {
    return tasks.size();
  }

  /** Runs everything that is there, and everything that follows from it. */
  public void runAll() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }
}
