package io.novakms.disk;

import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Owners of files whose tasks run on the calling thread, unless the disk hangs. Every wait for a
 * task that hangs times out at once.
 */
public final class HangingFiles implements Scheduler {
  private final Queue<Runnable> held = new ArrayDeque<>();
  private boolean hangs;

  /** Returns the owner of a node with this data directory, or without one. */
  public NodeFiles owner(Optional<Disk> directory) {
    return new NodeFiles(directory, this, this, () -> 0, (operation, nanos, hasFailed) -> {});
  }

  /** Holds back all further tasks. */
  public void hang() {
    hangs = true;
  }

  /** Runs the tasks that were held back, and all further ones. */
  public void resume() {
    hangs = false;
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (hangs) {
      held.add(task);
    } else {
      task.run();
    }
  }

  @Override
  public <T> T await(CompletableFuture<T> future, Duration time) throws TimeoutException {
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.join();
  }

  @Override
  public Task after(Duration delay, Runnable task) {
    throw new AssertionError("nothing is delayed");
  }

  @Override
  public Task start(Runnable task) {
    throw new AssertionError("no thread is started");
  }
}
