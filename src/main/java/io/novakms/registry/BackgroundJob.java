package io.novakms.registry;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Work that a tick starts on another thread, and that a later tick repeats if it fails.
 * Thread-safe.
 */
public final class BackgroundJob {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final String name;
  private final Executor executor;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** Creates a job that runs on {@code executor}; {@code name} names it in the log. */
  public BackgroundJob(String name, Executor executor) {
    this.name = name;
    this.executor = executor;
  }

  /** Starts {@code work}, unless the previous one still runs or no thread is free. */
  public void start(Runnable work) {
    if (isRunning.compareAndSet(false, true)) {
      try {
        executor.execute(() -> run(work));
      } catch (RejectedExecutionException e) {
        isRunning.set(false);
      }
    }
  }

  private void run(Runnable work) {
    try {
      work.run();
    } catch (KmsException e) {
      if (e.kind() == KmsException.Kind.INTERNAL) {
        LOG.log(Level.ERROR, name + " failed", e);
      } else {
        // During an outage, this would otherwise fill the log at every tick.
        LOG.log(Level.DEBUG, "{0} failed, and will be repeated: {1}", name, e.getMessage());
      }
    } catch (RuntimeException e) {
      // Not every executor reports what its tasks throw.
      LOG.log(Level.ERROR, name + " failed", e);
      throw e;
    } finally {
      isRunning.set(false);
    }
  }
}
