package io.novakms.sync.claim;

import io.novakms.model.AppId;
import io.novakms.sync.claim.ClaimSender.Call;
import io.novakms.sync.claim.Operation.Round;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queue of claims and proposals for one member. A limited number of messages is under way,
 * because a member refuses requests beyond a peer's share, and would then also refuse pushes of
 * plain writes. Requests that wait share the next message. Apps take turns, so that one app's flood
 * does not delay another. Thread-safe.
 */
final class ClaimLane {
  /** Half of the requests that a member takes from a peer at once. */
  static final int AT_ONCE = 8;

  // Guarded by the lock of this object. The app that is next comes first.
  private final Map<AppId, OfApp> waiting = new LinkedHashMap<>();
  private int underWay;
  private final int maxUnderWay;

  /** The size of the message that carries each round's request now. */
  private final Map<Round, Long> inFlight = new HashMap<>();

  /** Proposals go first, so that a long queue finishes operations before it begins new ones. */
  private static final class OfApp {
    private final Map<Round, Call> proposals = new LinkedHashMap<>();
    private final Map<Round, Call> claims = new LinkedHashMap<>();

    Map<Round, Call> next() {
      return proposals.isEmpty() ? claims : proposals;
    }
  }

  ClaimLane(int maxUnderWay) {
    this.maxUnderWay = maxUnderWay;
  }

  /** Returns the size of the message that is under way with a request of {@code round}, or 0. */
  synchronized long bytesInFlight(Round round) {
    return inFlight.getOrDefault(round, 0L);
  }

  /** Queues {@code request}. At most one request of a round waits. */
  synchronized void add(Call request) {
    OfApp app = waiting.computeIfAbsent(request.app(), none -> new OfApp());
    (request.isProposal() ? app.proposals : app.claims).putIfAbsent(request.round(), request);
  }

  /**
   * Removes the requests of the next message, which is under way until {@link #ended} is called.
   *
   * @param maxBytes does not apply to a single request
   * @return an empty list if no message is to be sent now
   */
  synchronized List<Call> take(int maxRequests, long maxBytes) {
    List<Call> message = new ArrayList<>();
    long bytes = 0;
    while (underWay < maxUnderWay && message.size() < maxRequests && !waiting.isEmpty()) {
      OfApp app = waiting.values().iterator().next();
      Call oldest = app.next().values().iterator().next();
      if (!oldest.isOver()) {
        bytes += oldest.bytes();
        if (bytes > maxBytes && !message.isEmpty()) {
          break;
        }
        message.add(oldest);
      }
      app.next().remove(oldest.round());
      waiting.remove(oldest.app());
      if (!app.next().isEmpty()) {
        waiting.put(oldest.app(), app);
      }
    }
    if (!message.isEmpty()) {
      underWay++;
      long total = message.stream().mapToLong(Call::bytes).sum();
      message.forEach(request -> inFlight.put(request.round(), total));
    }
    return message;
  }

  /** Notes that a message was answered or has failed. */
  synchronized void ended(List<Call> message) {
    message.forEach(request -> inFlight.remove(request.round()));
    underWay--;
  }
}
