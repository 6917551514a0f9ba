package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Asks one node after the other, until one gives an answer that decides, or the time is over. The
 * node that answered last is asked first.
 */
final class Cluster implements Requests {
  /** No node is waited for longer while there are others, or time for another try. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** How a node without batches, or with a lower size limit, answers one. */
  private static final Set<Integer> NO_BATCH = Set.of(404, 405, 413);

  private final Nodes nodes;
  private final InstanceKeys keys;
  private final Http http;
  private final Function<Deadline, Pauses> retries;
  private final Map<Node, NodeClient> clients = new ConcurrentHashMap<>();
  private final Slots slots = new Slots();
  private volatile Node answered;

  Cluster(Nodes nodes, InstanceKeys keys, Http http) {
    this(nodes, keys, http, Pauses::new);
  }

  /** One whose calls are repeated as {@code retries} says. */
  Cluster(Nodes nodes, InstanceKeys keys, Http http, Function<Deadline, Pauses> retries) {
    this.retries = retries;
    this.nodes = nodes.fallback().isEmpty() ? nodes : new FallbackNodes(nodes, http, retries);
    this.keys = keys;
    this.http = http;
  }

  @Override
  public Outcome ask(Request request, Deadline deadline) {
    Failures failures = new Failures(request);
    Pauses pauses = retries.apply(deadline);
    try (Slots.Slot slot = slots.forCall()) {
      if (!slot.take(deadline)) {
        throw Slots.notSent();
      }
      do {
        List<Node> round = inTurn(nodes.now(deadline));
        Optional<Outcome> outcome = askEach(round, request, deadline, failures);
        if (outcome.isPresent()) {
          return outcome.get();
        }
        if (Thread.currentThread().isInterrupted() || failures.isChainOutage()) {
          break;
        }
        nodes.noneAnswers();
        // After an upgrade each node has other keys, and refuses what was signed for its old ones.
        if (failures.isHopeless() && Set.copyOf(nodes.now(deadline)).equals(Set.copyOf(round))) {
          break;
        }
        // A call that waits for one key must not hold up others, but after a 429 all have to wait.
        if (!failures.isRateLimited()) {
          slot.release();
        }
      } while (pauses.await(failures.retryAfter())
          && slot.take(deadline)
          && !new Once(request).isTooOldToRetry(System.currentTimeMillis()));
    }
    throw failures.exception();
  }

  private Optional<Outcome> askEach(
      List<Node> round, Request request, Deadline deadline, Failures failures) {
    failures.begin(round.size());
    for (int i = 0; i < round.size() && !deadline.hasPassed(); i++) {
      if (Thread.currentThread().isInterrupted() || failures.isMajorityWithoutChain()) {
        break;
      }
      Node node = round.get(i);
      try {
        Deadline share = Deadline.in(patience(deadline, round.size() - i));
        if (request.hasEffect()) {
          client(node).requireAdmission(share.left());
        }
        JsonNode answer = client(node).call(request, share.left(), failures::doubt);
        if (!request.isHonoured().test(answer)) {
          throw NodeException.unsupported();
        }
        answered = node;
        return Optional.of(new Outcome(Optional.of(answer), failures.mayHaveDoneIt()));
      } catch (NodeException e) {
        if (request.isBatch() && e.wasSent() && NO_BATCH.contains(e.status())) {
          return Optional.of(new Outcome(Optional.empty(), failures.mayHaveDoneIt()));
        }
        if (e.wasSent() && failures.provesAbsence(node, e)) {
          if (e.isProven()) {
            answered = node;
          }
          // A node with "once" repeats the result of an earlier attempt, so its 404 is exact.
          boolean mayHaveDeleted =
              request.isWrite()
                  && failures.mayHaveDoneIt()
                  && !client(node).knowsOnce(patience(deadline, 2));
          return Optional.of(new Outcome(Optional.empty(), mayHaveDeleted));
        }
        failures.add(node, client(node).explain(e, request, patience(deadline, round.size() - i)));
      }
    }
    return Optional.empty();
  }

  private NodeClient client(Node node) {
    return clients.computeIfAbsent(
        node, added -> new NodeClient(added, keys, http, Clock.systemUTC(), nodes.clusterKey()));
  }

  /**
   * In an order of chance, so that not all apps ask the same node; but the last one that answered.
   */
  private List<Node> inTurn(List<Node> all) {
    List<Node> turn = new ArrayList<>(all);
    Collections.shuffle(turn, ThreadLocalRandom.current());
    Node first = answered;
    if (first != null && turn.remove(first)) {
      turn.add(0, first);
    }
    // Whoever left the registry is asked no more.
    clients.keySet().retainAll(all);
    return turn;
  }

  private static Duration patience(Deadline deadline, int nodesLeft) {
    Duration share = deadline.left().dividedBy(nodesLeft);
    return share.compareTo(PATIENCE) < 0 ? share : PATIENCE;
  }
}
