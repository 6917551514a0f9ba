package io.novakms.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the calls that one client has in flight in each {@link Lane}; the others wait in the order
 * of their arrival. A node issues few nonces to a new caller, so a burst that is sent all at once
 * would mostly be refused.
 */
final class Slots {
  static final int COUNT = 16;

  private final Map<Lane, Semaphore> lanes = new ConcurrentHashMap<>();

  /** Returns a slot for one call, which is not yet taken. */
  Slot forCall(Lane lane) {
    return new Slot(lanes.computeIfAbsent(lane, _ -> new Semaphore(COUNT, true)));
  }

  /** One call's place. Not thread-safe. */
  static final class Slot implements AutoCloseable {
    private final Semaphore free;
    private boolean isTaken;

    private Slot(Semaphore free) {
      this.free = free;
    }

    /** Waits until the call may send; returns false at the deadline or on an interrupt. */
    boolean take(Deadline deadline) {
      try {
        isTaken = isTaken || free.tryAcquire(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return isTaken;
    }

    void release() {
      if (isTaken) {
        isTaken = false;
        free.release();
      }
    }

    @Override
    public void close() {
      release();
    }
  }

  /** Returns the failure of a call that never got a slot. */
  static NovaKmsException notSent() {
    return new NovaKmsException.Unavailable(
        Thread.currentThread().isInterrupted()
            ? "the call was interrupted before it was sent"
            : "the call was not sent: earlier calls kept this client busy until the deadline."
                + " Use a batch, or allow more time with within(...)",
        null);
  }
}
