package io.novakms.client;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the calls that one client has in flight; the others wait in the order of their arrival. A
 * node handles 32 requests of an app at once and issues few nonces to a new caller, so a burst that
 * is sent all at once would mostly be refused.
 */
final class Slots {
  static final int COUNT = 16;

  private final Semaphore free = new Semaphore(COUNT, true);

  /** Returns a slot for one call, which is not yet taken. */
  Slot forCall() {
    return new Slot();
  }

  /** One call's place. Not thread-safe. */
  final class Slot implements AutoCloseable {
    private boolean isTaken;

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
