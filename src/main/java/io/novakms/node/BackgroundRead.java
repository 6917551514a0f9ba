package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.registry.rpc.ChainException;
import java.lang.System.Logger.Level;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A read of the chain or the settings that nobody waits for, and that the next tick repeats.
 * Thread-safe.
 */
final class BackgroundRead {
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final String subject;
  private final Runnable read;
  private final Scheduler scheduler;
  private final AtomicBoolean isUnderWay = new AtomicBoolean();

  /** Creates the read; {@code subject} names its result in the log. */
  BackgroundRead(String subject, Runnable read, Scheduler scheduler) {
    this.subject = subject;
    this.read = read;
    this.scheduler = scheduler;
  }

  /** Starts the read unless it is under way. Returns at once. */
  void start() {
    if (isUnderWay.compareAndSet(false, true)) {
      try {
        scheduler.execute(this::run);
      } catch (RejectedExecutionException e) {
        isUnderWay.set(false);
      }
    }
  }

  private void run() {
    try {
      read.run();
    } catch (ChainException e) {
      LOG.log(Level.DEBUG, "the next tick reads {0} again: {1}", subject, e.getMessage());
    } finally {
      isUnderWay.set(false);
    }
  }
}
