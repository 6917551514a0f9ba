package io.novakms.transport;

import io.novakms.tee.CapsuleTransport.Answer;
import io.novakms.tee.CapsuleTransport.Pending;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the calls that virtual threads make at once, because the runtime's API ends for good if it
 * runs out of open files. One caller gets at most half of the connections. The rest of its backlog
 * waits in a queue of its own, where it delays no other caller. Thread-safe.
 */
final class CapsuleTurns {
  private final int perCaller;
  private final Semaphore all;
  private final Map<Object, Share> shares = new ConcurrentHashMap<>();

  /** The connections of a caller, and the number of its calls that use or await one. */
  private record Share(Semaphore free, int calls) {
    Share plus(int more) {
      return new Share(free, calls + more);
    }
  }

  CapsuleTurns(int connections) {
    this.perCaller = connections / 2;
    this.all = new Semaphore(connections, true);
  }

  /**
   * Makes {@code call} in the turn of {@code caller}.
   *
   * @throws InterruptedIOException if the turn has not come when {@link System#nanoTime} reaches
   *     {@code end}
   */
  Answer inTurnOf(Object caller, long end, Pending call) throws IOException {
    Share share =
        shares.merge(caller, new Share(new Semaphore(perCaller, true), 1), (old, _) -> old.plus(1));
    try {
      return withPermit(share.free(), end, () -> inTurn(end, call));
    } finally {
      shares.computeIfPresent(caller, (_, old) -> old.calls() == 1 ? null : old.plus(-1));
    }
  }

  /** Like {@link #inTurnOf}, for a call of the node itself. */
  Answer inTurn(long end, Pending call) throws IOException {
    return withPermit(all, end, call);
  }

  private static Answer withPermit(Semaphore permits, long end, Pending call) throws IOException {
    try {
      if (!permits.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new InterruptedIOException("no connection became free in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    try {
      return call.get();
    } finally {
      permits.release();
    }
  }
}
