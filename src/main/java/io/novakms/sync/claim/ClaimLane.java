package io.novakms.sync.claim;

import io.novakms.model.AppId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The claims and proposals for one member. At most {@value #AT_ONCE} are under way: a member
 * refuses what is over its share for a peer, and would then refuse pushes of plain writes, too. The
 * others wait, and apps take turns, so that one with many delays no other. Safe for use by many
 * threads.
 */
final class ClaimLane {
  /** Half of the requests that a member takes of a peer at once. */
  static final int AT_ONCE = 8;

  // Guarded by the lock of this object. The app that is next comes first.
  private final Map<AppId, Map<Object, Request>> waiting = new LinkedHashMap<>();
  private int underWay;

  /**
   * A request for the member.
   *
   * @param round what it belongs to; of one round one request waits at most
   * @param isOver whether nobody needs its answer any more; must take no lock
   * @param send sends it; {@link #ended} is to be called once it is answered or has failed
   */
  record Request(AppId app, Object round, BooleanSupplier isOver, Runnable send) {}

  /** Sends {@code request} now, or when it is its turn unless it is over by then. */
  void submit(Request request) {
    synchronized (this) {
      if (underWay == AT_ONCE) {
        waiting
            .computeIfAbsent(request.app(), none -> new LinkedHashMap<>())
            .putIfAbsent(request.round(), request);
        return;
      }
      underWay++;
    }
    request.send().run();
  }

  /** A request that was sent has ended; sends the next. */
  void ended() {
    next().ifPresent(request -> request.send().run());
  }

  private synchronized Optional<Request> next() {
    while (!waiting.isEmpty()) {
      AppId app = waiting.keySet().iterator().next();
      Map<Object, Request> ofApp = waiting.remove(app);
      Iterator<Request> oldestFirst = ofApp.values().iterator();
      Request oldest = oldestFirst.next();
      oldestFirst.remove();
      if (!ofApp.isEmpty()) {
        waiting.put(app, ofApp);
      }
      if (!oldest.isOver().getAsBoolean()) {
        return Optional.of(oldest);
      }
    }
    underWay--;
    return Optional.empty();
  }
}
