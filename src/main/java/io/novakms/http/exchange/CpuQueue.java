package io.novakms.http.exchange;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The requests of one app that wait for a CPU. Java runs virtual threads in the order of their
 * arrival, so an app with a backlog would delay all others. Only the first of this queue therefore
 * waits in Java's queue. Thread-safe.
 */
final class CpuQueue {
  /** Half of the time within which the first attempt of a write must be stored. */
  static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /** If fewer wait, the delay has another cause than this app, and a refusal would not help. */
  static final int MIN_BACKLOG = 32;

  private final Semaphore first = new Semaphore(1, true);
  private final Runnable awaitCarrier;

  CpuQueue() {
    this(Thread::yield);
  }

  CpuQueue(Runnable awaitCarrier) {
    this.awaitCarrier = awaitCarrier;
  }

  /** Waits until the earlier requests have begun. Returns false if the app overloads the node. */
  boolean passWithin(Duration maxWait) {
    try {
      if (!first.tryAcquire(maxWait.toNanos(), TimeUnit.NANOSECONDS)) {
        return first.getQueueLength() < MIN_BACKLOG;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      awaitCarrier.run();
      return true;
    } finally {
      first.release();
    }
  }
}
