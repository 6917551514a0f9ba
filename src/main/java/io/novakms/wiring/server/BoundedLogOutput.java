package io.novakms.wiring.server;

import io.novakms.diagnostics.LogOutput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Writes log lines on a thread of its own, so that a blocked sink blocks no request and no tick.
 *
 * <p>A caller waits for its lines, so that they are written before its response leaves. Once a wait
 * has timed out, callers stop waiting until the backlog is written. Lines that do not fit into the
 * backlog are dropped and counted.
 */
public final class BoundedLogOutput implements LogOutput {
  /** The largest backlog. A typical line takes less than a kilobyte. */
  static final int MAX_WAITING_LINES = 8_192;

  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /** An idle thread ends by itself, so an undeployed application leaves none behind. */
  private static final long IDLE_SECONDS = 10;

  private final CheckedLogging logging = new CheckedLogging();
  private final Duration maxWait;
  private final ThreadPoolExecutor writer;
  private final AtomicInteger waitingLines = new AtomicInteger();
  private final LongAdder lostLines = new LongAdder();
  private volatile boolean hasTimedOut;
  private volatile boolean hasFailed;

  /** Creates an output whose thread is called {@code threadName}. */
  public BoundedLogOutput(String threadName) {
    this(threadName, MAX_WAIT);
  }

  /** Like the above, with another bound for a caller's wait. */
  public BoundedLogOutput(String threadName, Duration maxWait) {
    this.maxWait = maxWait;
    ThreadFactory threads = Thread.ofPlatform().name(threadName).daemon().factory();
    this.writer =
        new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    writer.allowCoreThreadTimeOut(true);
  }

  @Override
  public void write(Runnable line) {
    BooleanSupplier work =
        () -> {
          line.run();
          return true;
        };
    enqueue(1, work).getAsBoolean();
  }

  @Override
  public BooleanSupplier enqueue(Logger logger, List<LogRecord> lines) {
    return enqueue(lines.size(), () -> logging.log(logger, lines));
  }

  @Override
  public Status status() {
    return new Status(hasFailed || hasTimedOut && waitingLines.get() > 0, lostLines.sum());
  }

  /**
   * Queues {@code work}, which writes that many lines and returns whether it succeeded.
   *
   * @return a bounded wait, whose result says whether the lines are known to be written
   */
  BooleanSupplier enqueue(int lines, BooleanSupplier work) {
    int before = waitingLines.getAndAdd(lines);
    if (before + lines > MAX_WAITING_LINES) {
      waitingLines.addAndGet(-lines);
      lostLines.add(lines);
      return () -> false;
    }
    if (before == 0) {
      hasTimedOut = false;
    }
    Future<Boolean> written = writer.submit(() -> perform(lines, work));
    return () -> !hasTimedOut && await(written);
  }

  private boolean perform(int lines, BooleanSupplier work) {
    boolean isWritten = false;
    try {
      isWritten = work.getAsBoolean();
      return isWritten;
    } finally {
      hasFailed = !isWritten;
      lostLines.add(isWritten ? 0 : lines);
      waitingLines.addAndGet(-lines);
    }
  }

  private boolean await(Future<Boolean> written) {
    try {
      return written.get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      hasTimedOut = true;
    } catch (ExecutionException e) {
      // The lines are counted as lost. There is no other place to report a fault of the log.
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
