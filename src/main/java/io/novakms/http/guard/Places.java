package io.novakms.http.guard;

import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.sync.WaitingRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A fixed number of places for calls that wait, shared between owners. Thread-safe.
 *
 * <p>Further calls queue, so that a burst is not refused. They hold threads too, so the queue must
 * keep moving: if it has not been empty or prompt for {@link #MAX_STANDSTILL}, all its calls are
 * refused. Calls that find no place are then refused at once, until none has been for a second. The
 * refusal of a call in a short burst does not count, or frequent bursts would never queue again.
 */
final class Places {
  static final Duration MAX_STANDSTILL = Duration.ofMillis(500);

  /** A queue that is passed this quickly holds threads no longer than busy processors do. */
  static final Duration PROMPT = Duration.ofMillis(100);

  static final Duration COOL_DOWN = Duration.ofSeconds(1);

  private final Limits limits;
  private final Ticker ticker;
  private final WaitingRequests waits;

  // Guarded by the lock of this object. Times are those of the ticker.
  private final Map<Object, Integer> byOwner = new HashMap<>();
  private final List<Queued> queue = new ArrayList<>();
  private int taken;
  private long queueEnd;
  private long coolDownEnd;

  /** The last time at which half of the places or more were free. */
  private long lastCalm;

  /**
   * The number of places.
   *
   * @param all how many there are
   * @param reserved how many of them go only to owners that have none
   * @param perOwner how many one owner can have
   */
  record Limits(int all, int reserved, int perOwner) {}

  private record Queued(Object owner, long since, CompletableFuture<Boolean> granted) {}

  Places(Limits limits, Scheduler scheduler, Ticker ticker) {
    this.limits = limits;
    this.ticker = ticker;
    this.waits = new WaitingRequests(scheduler, ticker);
    this.coolDownEnd = ticker.nanos();
    this.lastCalm = coolDownEnd;
  }

  /** Returns whether {@code owner} got a place, which it must then {@link #release}. */
  boolean take(Object owner) {
    Queued call;
    synchronized (this) {
      if (hasRoomFor(owner)) {
        add(owner, 1);
        return true;
      }
      long now = ticker.nanos();
      if (now - coolDownEnd < 0) {
        boolean isBurst = now - lastCalm <= PROMPT.toNanos();
        if (!isBurst) {
          refuse();
        }
        return false;
      }
      if (queue.isEmpty()) {
        queueEnd = now + MAX_STANDSTILL.toNanos();
      }
      call = new Queued(owner, now, new CompletableFuture<>());
      queue.add(call);
    }
    waits.await(call.granted(), this::timeInQueue);
    synchronized (this) {
      return !queue.remove(call) || refuse();
    }
  }

  /** As {@link #take}, but only if more than half of the places are free, and without waiting. */
  synchronized boolean takeIfMostAreFree(Object owner) {
    boolean areFree = taken < limits.all() / 2;
    if (areFree) {
      add(owner, 1);
    }
    return areFree;
  }

  /** Gives a place back, and admits the queued calls that may have one now. */
  void release(Object owner) {
    List<Queued> admitted = new ArrayList<>();
    synchronized (this) {
      add(owner, -1);
      for (Queued call : List.copyOf(queue)) {
        if (hasRoomFor(call.owner())) {
          admit(call);
          admitted.add(call);
        }
      }
    }
    admitted.forEach(call -> call.granted().complete(true));
  }

  private void admit(Queued call) {
    queue.remove(call);
    add(call.owner(), 1);
    long now = ticker.nanos();
    if (now - call.since() <= PROMPT.toNanos()) {
      queueEnd = now + MAX_STANDSTILL.toNanos();
    }
  }

  private boolean refuse() {
    coolDownEnd = ticker.nanos() + COOL_DOWN.toNanos();
    return false;
  }

  private boolean hasRoomFor(Object owner) {
    int own = byOwner.getOrDefault(owner, 0);
    return own < limits.perOwner() && taken < limits.all() - (own == 0 ? 0 : limits.reserved());
  }

  private void add(Object owner, int places) {
    if (taken <= limits.all() / 2) {
      lastCalm = ticker.nanos();
    }
    taken += places;
    byOwner.merge(owner, places, (had, more) -> had + more == 0 ? null : had + more);
  }

  private synchronized Duration timeInQueue() {
    return Duration.ofNanos(queueEnd - ticker.nanos());
  }
}
