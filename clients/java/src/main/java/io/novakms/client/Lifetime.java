package io.novakms.client;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Refuses new work once a client is closed, and releases the client's resources as soon as no work
 * is running. Closing therefore never aborts a write. Thread-safe.
 */
final class Lifetime {
  private final Runnable release;
  private int running;
  private boolean isRetired;
  private boolean isClosed;

  Lifetime(Runnable release) {
    this.release = release;
  }

  /**
   * Returns the result of {@code work}.
   *
   * @throws IllegalStateException if the client is closed
   */
  <T> T call(Supplier<T> work) {
    synchronized (this) {
      if (isClosed) {
        throw new IllegalStateException(
            "this Nova KMS client is closed; create a new one. Closing a view, such as the result"
                + " of within(), also closes the client that it came from");
      }
      running++;
    }
    try {
      return work.get();
    } finally {
      end();
    }
  }

  /** Runs {@code work} as {@link #call} does. */
  void run(Runnable work) {
    call(
        () -> {
          work.run();
          return null;
        });
  }

  /** Returns an executor for tasks that a running call starts, and that may outlast that call. */
  Executor covering(Executor threads) {
    return task -> {
      synchronized (this) {
        running++;
      }
      boolean isStarted = false;
      try {
        threads.execute(() -> runAndEnd(task));
        isStarted = true;
      } finally {
        if (!isStarted) {
          end();
        }
      }
    };
  }

  void close() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    retire();
  }

  /** Releases the resources whenever no work is running, but still accepts new work. */
  void retire() {
    synchronized (this) {
      isRetired = true;
      running++;
    }
    end();
  }

  private void runAndEnd(Runnable task) {
    try {
      task.run();
    } finally {
      end();
    }
  }

  private void end() {
    boolean isLast;
    synchronized (this) {
      running--;
      isLast = isRetired && running == 0;
    }
    if (isLast) {
      release.run();
    }
  }
}
