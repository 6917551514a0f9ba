package io.novakms.client;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Decides when to release the threads and connections that a client shares with its views. There is
 * no closed state: work is always accepted, and never aborted. Thread-safe.
 */
final class Lifetime {
  private enum State {
    OPEN(false),
    /** The app may have kept only that view, and then nothing else will be closed. */
    VIEW_CLOSED(true),
    /** Work has followed the closing of a view, so views do not own the resources. */
    SHARED(false),
    /** A late call, such as one from another bean's destructor, must leave nothing behind. */
    CLIENT_CLOSED(true);

    private final boolean releasesWhenIdle;

    State(boolean releasesWhenIdle) {
      this.releasesWhenIdle = releasesWhenIdle;
    }
  }

  private final Runnable release;
  private int running;
  private State state = State.OPEN;

  Lifetime(Runnable release) {
    this.release = release;
  }

  /** Returns the result of {@code work}, during which nothing is released. */
  <T> T call(Supplier<T> work) {
    synchronized (this) {
      if (state == State.VIEW_CLOSED) {
        state = State.SHARED;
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

  /** Records that the client or a view is closed, and releases the resources if they are due. */
  void close(boolean isView) {
    synchronized (this) {
      if (!isView) {
        state = State.CLIENT_CLOSED;
      } else if (state == State.OPEN) {
        state = State.VIEW_CLOSED;
      }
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
      isLast = state.releasesWhenIdle && running == 0;
    }
    if (isLast) {
      release.run();
    }
  }
}
