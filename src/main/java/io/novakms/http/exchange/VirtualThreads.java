package io.novakms.http.exchange;

import io.novakms.auth.BusyException;
import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Starts a virtual thread for each {@link Deferral}. If too many have not had a CPU yet, the
 * server's threads wait, so that a flood queues in the server and takes no memory. Thread-safe.
 */
final class VirtualThreads {
  static final int MAX_STARTING = 32;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final int MIN_CARRIERS = 8;
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private final Semaphore starting = new Semaphore(MAX_STARTING, true);
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private final ThreadFactory threads;
  private final Duration maxWait;

  VirtualThreads() {
    this(
        Thread.ofVirtual().name("nova-kms-request").inheritInheritableThreadLocals(false).factory(),
        MAX_WAIT);
  }

  VirtualThreads(ThreadFactory threads, Duration maxWait) {
    this.threads = threads;
    this.maxWait = maxWait;
  }

  /**
   * Gives the process at least {@value #MIN_CARRIERS} carrier threads, unless its operator chose a
   * number. Java does not preempt a virtual thread, so with one carrier for each of few cores, one
   * expensive request would stop all others.
   */
  static void ensureCarriers() {
    if (System.getProperty("jdk.virtualThreadScheduler.parallelism") != null
        || Runtime.getRuntime().availableProcessors() >= MIN_CARRIERS) {
      return;
    }
    try {
      // By name, because servers hide the package jdk.management from applications.
      ManagementFactory.getPlatformMBeanServer()
          .setAttribute(
              new ObjectName("jdk.management:type=VirtualThreadScheduler"),
              new Attribute("Parallelism", MIN_CARRIERS));
    } catch (JMException | RuntimeException e) {
      LOG.log(Level.INFO, "virtual threads keep one carrier thread for each core", e);
    }
  }

  /**
   * Runs {@code task} on a new thread.
   *
   * @throws BusyException if earlier threads have had no CPU for too long
   */
  void start(Runnable task) {
    if (!awaitRoom()) {
      throw new BusyException("this node has no CPU time for the request now", RETRY_AFTER);
    }
    Thread thread =
        threads.newThread(
            () -> {
              starting.release();
              running.add(Thread.currentThread());
              try {
                task.run();
              } finally {
                running.remove(Thread.currentThread());
              }
            });
    // Libraries find the server's services through it.
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    thread.start();
  }

  /** Returns the threads whose tasks have begun and not ended. Java has no list of them. */
  List<Thread> running() {
    return List.copyOf(running);
  }

  private boolean awaitRoom() {
    try {
      return starting.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
