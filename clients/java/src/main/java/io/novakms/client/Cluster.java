package io.novakms.client;

import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Asks one node after the other, until one gives an answer that decides, or the time is over. The
 * nearest healthy node is asked first.
 */
final class Cluster implements Requests {
  /** How a node without batches, or with a lower size limit, answers one. */
  private static final Set<Integer> NO_BATCH = Set.of(404, 405, 413);

  private final Nodes nodes;
  private final InstanceKeys keys;
  private final Optional<HeldGrant> grant;
  private final Http http;
  private final PostQuantum postQuantum;
  private final Function<Deadline, Pauses> retries;
  private final Map<Node, NodeClient> clients = new ConcurrentHashMap<>();
  private final Slots slots = new Slots();
  private final DoubleSupplier clock;
  private final NodeChoice choice;
  private final OwnWrites writes;
  private final Lifetime lifetime = new Lifetime(this::release);
  private final Executor background;

  /** One call of the app, over all nodes and rounds. */
  private static final class Call {
    private final Request request;
    private final Lane lane;
    private final int transferSeconds;
    private final Failures failures;

    /** The nodes that have failed, and were not just slower than another one. */
    private final Set<Node> failedNodes = ConcurrentHashMap.newKeySet();

    private volatile boolean isFirstRound = true;

    /** Whether an attempt has made a plain read consistent. */
    private volatile boolean isAdapted;

    /** Until the first node fails, the other nodes must show that they reach a majority. */
    private volatile boolean isGuarded;

    Call(Request request) {
      this.isGuarded = request.isPlainRead();
      this.request = request;
      this.lane = Lane.of(request);
      this.transferSeconds = request.transferSeconds();
      this.failures = new Failures(request);
    }

    boolean mayOverlap() {
      return isFirstRound && transferSeconds == 0 && lane != Lane.CHANGE;
    }
  }

  Cluster(Nodes nodes, InstanceKeys keys, Http http) {
    this(nodes, keys, http, Pauses::new, () -> System.nanoTime() / 1e9);
  }

  /** Repeats calls as {@code retries} says. The monotonic {@code clock} counts seconds. */
  Cluster(
      Nodes nodes,
      InstanceKeys keys,
      Http http,
      Function<Deadline, Pauses> retries,
      DoubleSupplier clock) {
    this.clock = clock;
    this.choice = new NodeChoice(nodes.isOrdered(), clock);
    this.writes = new OwnWrites(clock);
    this.retries = retries;
    this.nodes = nodes.fallback().isEmpty() ? nodes : new FallbackNodes(nodes, http, retries);
    this.postQuantum = nodes.postQuantum().orElse(PostQuantum.REQUIRE);
    this.keys = keys;
    this.grant = nodes.grant();
    this.http = http;
    this.background = lifetime.covering(http::inBackground);
  }

  @Override
  public void close(boolean isView) {
    lifetime.close(isView);
  }

  @Override
  public boolean isHolder() {
    return grant.isPresent();
  }

  @Override
  public String sign(String text) {
    try {
      return lifetime.call(() -> keys.sign(text));
    } catch (NodeException e) {
      throw new NovaKmsException.Unavailable("the wallet did not sign: " + e.getMessage(), e);
    }
  }

  private void release() {
    http.release();
    nodes.release();
    if (keys instanceof CapsuleKeys enclave) {
      enclave.release();
    }
  }

  @Override
  public Outcome ask(Request request, Deadline deadline) {
    return lifetime.call(() -> askInRounds(request, deadline));
  }

  private Outcome askInRounds(Request request, Deadline deadline) {
    grant.ifPresent(held -> held.renewIfDue(deadline));
    Call call = new Call(request);
    Failures failures = call.failures;
    deadline.extendDefault(Duration.ofSeconds(call.transferSeconds));
    Pauses pauses = retries.apply(deadline);
    Duration delay = writes.delay(request);
    if (!delay.isZero() && delay.compareTo(deadline.left().dividedBy(2)) < 0) {
      pauses.await(delay);
    }
    try (Slots.Slot slot = slots.forCall(call.lane)) {
      if (!slot.take(deadline)) {
        throw Slots.notSent();
      }
      do {
        List<Node> round = nodes.now(deadline);
        Optional<Grant> used = grant.map(HeldGrant::current);
        Optional<Outcome> outcome = askEach(round, call, deadline);
        if (outcome.isEmpty() && call.isAdapted) {
          // The plain read may succeed although the consistent one did not.
          call.isAdapted = false;
          outcome = askEach(round, call, deadline);
        }
        if (outcome.isPresent()) {
          return outcome.get();
        }
        if (Thread.currentThread().isInterrupted() || failures.isChainOutage()) {
          break;
        }
        if (failures.isCallerRefused()) {
          if (used.isPresent() && grant.orElseThrow().replaces(used.get(), deadline)) {
            continue;
          }
          nodes.allRefuse(deadline);
        } else {
          nodes.noneAnswers();
        }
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

  private Optional<Outcome> askEach(List<Node> members, Call call, Deadline deadline) {
    if (call.isFirstRound) {
      startProbes(members);
    }
    clients.keySet().retainAll(members);
    List<Node> order = choice.order(members, call.request.isPlainRead());
    Optional<Node> holder = writes.holder(call.request).filter(order::contains);
    holder.ifPresent(first -> order.sort(Comparator.comparing(node -> !node.equals(first))));
    Optional<NodeChoice> early =
        call.mayOverlap() && holder.isEmpty() ? Optional.of(choice) : Optional.empty();
    call.failures.begin(order.size());
    boolean startsAgain = false;
    try (Race race =
        new Race(order, call.lane, deadline, early, clock, background, at -> send(call, at))) {
      for (int i = 0; i < order.size() && !startsAgain && !deadline.hasPassed(); i++) {
        if (Thread.currentThread().isInterrupted() || call.failures.isMajorityWithoutChain()) {
          break;
        }
        Optional<Outcome> outcome = outcome(call, race.at(i));
        if (outcome.isPresent()) {
          Node node = order.get(i);
          choice.answered(node);
          choice.took(node, call.lane, race.at(i).elapsed());
          nodes.answered();
          if (call.isGuarded && i > 0) {
            choice.probed(node, true);
          }
          call.failedNodes.remove(node);
          writes.forget(call.failedNodes);
          writes.record(call.request, outcome.get().content(), node, order.size());
          return outcome;
        }
        if (call.isGuarded && call.failedNodes.contains(order.get(0))) {
          call.isGuarded = false;
          startsAgain = race.hasOverlapped();
        }
      }
    }
    if (startsAgain) {
      // The early attempts may wait for a majority, which the read no longer needs.
      return askEach(members, call, deadline);
    }
    call.isGuarded = false;
    call.isFirstRound = false;
    return Optional.empty();
  }

  /** Returns the call's outcome, or else records the attempt's failure. */
  private Optional<Outcome> outcome(Call call, Race.Attempt attempt) {
    Request request = call.request;
    Failures failures = call.failures;
    Node node = attempt.node();
    try {
      return Optional.of(new Outcome(Optional.of(attempt.response()), failures.mayHaveDoneIt()));
    } catch (NodeException e) {
      if (request.isBatch() && e.wasSent() && NO_BATCH.contains(e.status())) {
        return Optional.of(new Outcome(Optional.empty(), failures.mayHaveDoneIt()));
      }
      if (e.wasSent() && failures.provesAbsence(node, e)) {
        // A node with "once" repeats the result of an earlier attempt, so its 404 is exact.
        boolean mayHaveDeleted =
            request.isWrite()
                && failures.mayHaveDoneIt()
                && !client(node).knowsOnce(attempt.afterwards());
        return Optional.of(new Outcome(Optional.empty(), mayHaveDeleted));
      }
      failures.add(node, e);
      if (!Thread.currentThread().isInterrupted()) {
        choice.failed(node, attempt.isOvertaken());
      }
      if (!attempt.isOvertaken()) {
        call.failedNodes.add(node);
      }
      return Optional.empty();
    }
  }

  /** Carries out an attempt, in any thread. */
  private JsonNode send(Call call, Race.Attempt attempt) {
    Node node = attempt.node();
    NodeClient client = client(node);
    Optional<Request> adapted =
        call.isFirstRound
            ? writes.adapt(call.request, at -> at.equals(node) || call.failedNodes.contains(at))
            : Optional.empty();
    if (adapted.isPresent()) {
      call.isAdapted = true;
    }
    if (call.isGuarded && !attempt.isFirst()) {
      if (call.request.isPlainGet()) {
        adapted = Optional.of(call.request.asConsistent());
      } else if (!client.reachesMajority(attempt)) {
        throw NodeException.noAnswer("it does not reach a majority", null, false);
      }
    }
    if (call.transferSeconds > attempt.share() / 2 && !attempt.isLast()) {
      // A silent node must not get the time that the other nodes would need.
      client.serves(attempt);
    }
    if (call.request.hasEffect()) {
      client.requireAdmission(attempt);
    }
    attempt.extend(call.transferSeconds);
    if (call.transferSeconds > 0) {
      client.requireRoomFor(call.request, attempt);
    }
    JsonNode response = client.call(adapted.orElse(call.request), attempt, call.failures::doubt);
    if (!call.request.isHonoured().test(response)) {
      throw NodeException.unsupported(call.request);
    }
    return response;
  }

  private void startProbes(List<Node> members) {
    for (Node node : choice.takeSearch()) {
      background.execute(() -> probe(node, members));
    }
    List<Node> sweep = choice.beginSweep();
    if (!sweep.isEmpty()) {
      background.execute(
          () -> {
            try {
              sweep.forEach(node -> probe(node, members));
            } finally {
              choice.endSweep();
            }
          });
    }
  }

  private void probe(Node node, List<Node> members) {
    if (members.contains(node)) {
      choice.probed(node, passesProbe(node));
    }
  }

  private boolean passesProbe(Node node) {
    NodeClient client = client(node);
    Deadline end = Deadline.in(Duration.ofSeconds(NodeChoice.PROBE_SECONDS));
    try {
      // A node that is cut off from its peers still derives keys.
      if (!client.reachesMajority(end)) {
        return false;
      }
      // The first request may have to open a connection.
      return client.serves(end) && client.serves(end);
    } catch (RuntimeException e) {
      // The app's own keys can throw anything, which its calls report.
      return false;
    }
  }

  private NodeClient client(Node node) {
    return clients.computeIfAbsent(node, this::newClient);
  }

  private NodeClient newClient(Node node) {
    return new NodeClient(
        node,
        keys,
        http,
        Clock.systemUTC(),
        nodes.clusterKey(),
        grant,
        postQuantum,
        time -> choice.measured(node, time));
  }
}
