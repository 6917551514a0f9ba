package io.novakms.journal;

import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Runs the tasks of the disk whenever something is waited for, unless the disk is slow. */
final class DiskScheduler implements Scheduler {
  final QueuedExecutor disk = new QueuedExecutor(new Random(1));
  final List<Runnable> delayed = new ArrayList<>();
  boolean isSlow;
  Duration lastWait;

  void runDelayed() {
    List<Runnable> due = List.copyOf(delayed);
    delayed.clear();
    due.forEach(Runnable::run);
  }

  @Override
  public void execute(Runnable task) {
    throw new AssertionError("the journal runs on the threads of the disk");
  }

  @Override
  public <T> T await(CompletableFuture<T> future, Duration time)
      throws ExecutionException, InterruptedException, TimeoutException {
    lastWait = time;
    if (!isSlow) {
      disk.runAll();
    }
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  @Override
  public Task after(Duration delay, Runnable task) {
    delayed.add(task);
    return () -> delayed.remove(task);
  }

  @Override
  public Task start(Runnable task) {
    throw new AssertionError("the journal runs on the threads of the disk");
  }
}
