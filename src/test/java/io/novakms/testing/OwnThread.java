package io.novakms.testing;

import java.util.concurrent.Executor;

/**
 * Runs blocking tasks outside the common pool. On two cores, Java 25 gives that pool one thread,
 * and a task that occupies it delays the JDK's own work, such as {@link Process#onExit}.
 */
public final class OwnThread {
  /** Starts a thread for each task. It is a daemon, so a task that hangs does not keep the JVM. */
  public static final Executor EXECUTOR =
      task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
      };

  private OwnThread() {}
}
