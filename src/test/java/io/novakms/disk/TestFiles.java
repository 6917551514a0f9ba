package io.novakms.disk;

import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Owners of files whose tasks run at once, on the calling thread. */
public final class TestFiles {
  /** The scheduler of a test in which nothing has to wait. */
  public static final Scheduler NO_WAITS =
      new Scheduler() {
        @Override
        public <T> T await(CompletableFuture<T> future, Duration time) {
          throw new AssertionError("nothing waits");
        }

        @Override
        public Task after(Duration delay, Runnable task) {
          throw new AssertionError("nothing is delayed");
        }

        @Override
        public Task start(Runnable task) {
          throw new AssertionError("no thread is started");
        }

        @Override
        public void execute(Runnable task) {
          throw new AssertionError("no worker is used");
        }
      };

  private TestFiles() {}

  /** Returns the owner of a node with this data directory, or without one. */
  public static NodeFiles of(Optional<? extends Disk> directory) {
    return new NodeFiles(
        directory.map(Disk.class::cast),
        Runnable::run,
        NO_WAITS,
        () -> 0,
        (operation, nanos, hasFailed) -> {});
  }

  /** Returns a lane for {@code directory}. */
  public static FileLane lane(Disk directory) {
    return of(Optional.of(directory)).newLane("test");
  }
}
