package io.novakms.caller;

import io.novakms.auth.AttestedCallers;
import io.novakms.auth.ChannelRoute;
import io.novakms.model.Require;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls the nodes of a cluster in turn until one of them gives a final response: a success, or a
 * sealed refusal that another node would repeat. A write must be {@linkplain Change#once named}, so
 * that it takes effect once however often it is sent. {@link Pauses} says how often that is. Once
 * it is configured, it is safe for use by many threads.
 */
public final class ClusterCaller {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(15);

  /** Refusals that depend on one node's view of a rotation, on its channel, or on its front. */
  private static final Set<String> OF_ONE_NODE =
      Set.of("unknown_generation", ChannelRoute.EXPIRED, "unauthorized");

  private final List<NodeCaller> nodes;
  private final Consumer<NodeAddress> check;
  private Optional<Supplier<ObjectNode>> attestation = Optional.empty();
  private Supplier<Duration> timeLeft = () -> Pauses.DEADLINE;
  private Runnable onBusy = () -> {};

  /** Calls that met a busy node take turns, or their probes would use up all that it allows. */
  private final Semaphore turnAtBusyNode = new Semaphore(1, true);

  /** Each call begins here, so that a silent node delays only one of a command's calls. */
  private final AtomicInteger lastServing = new AtomicInteger();

  /**
   * Calls, in their order, the {@code nodes} for which {@code check} throws no {@link
   * CallException}. There must be at least one node.
   */
  public ClusterCaller(List<NodeCaller> nodes, Consumer<NodeAddress> check) {

    Require.that(!nodes.isEmpty(), "a cluster must have at least one node");
    this.nodes = List.copyOf(nodes);
    this.check = check;
  }

  /** Begins the next call at a random node, so that a fleet's commands spread over the cluster. */
  public void startAtRandomNode() {
    lastServing.set(ThreadLocalRandom.current().nextInt(nodes.size()));
  }

  /** Repeats a request with {@code proof} if a node asks for attestation. */
  public void attestWith(Supplier<ObjectNode> proof) {
    attestation = Optional.of(proof);
  }

  /** Waits for busy nodes no longer than {@code left} says. */
  public void limitWaits(Supplier<Duration> left) {
    timeLeft = left;
  }

  /** Tells {@code progress} once that this caller waits for a busy node. */
  public void reportTo(Consumer<String> progress) {
    AtomicBoolean isReported = new AtomicBoolean();
    onBusy =
        () -> {
          if (!isReported.getAndSet(true)) {
            progress.accept("Waiting, because a node is busy or limits this caller's rate.");
          }
        };
  }

  /**
   * Sends a request that changes nothing to one node after another.
   *
   * @throws CallException with the final refusal, or with what each node said
   */
  public JsonNode call(String method, String route, Optional<ObjectNode> body) {
    return inTurn(node -> attested(body, sent -> node.call(method, route, sent, NODE_TIMEOUT)));
  }

  /** Calls {@code route} with GET. */
  public JsonNode get(String route) {
    return call("GET", route, Optional.empty());
  }

  /**
   * Returns the response of {@code request}, or nothing if a node has proved that there is no
   * value. Any server can send a 404, so only a sealed one counts.
   */
  public static Optional<JsonNode> unlessAbsent(Supplier<JsonNode> request) {
    try {
      return Optional.of(request.get());
    } catch (CallException e) {
      if (e.status() == 404 && !e.sealed().isMissingNode()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Calls {@code route} with POST, for a request that is safe to repeat. */
  public JsonNode post(String route, ObjectNode body) {
    return call("POST", route, Optional.of(body));
  }

  /**
   * Sends {@code change} to one node after another.
   *
   * @throws CallException that is a {@linkplain CallException#isRefusal refusal} only if the change
   *     did not happen
   */
  public JsonNode change(Change change) {
    return change(change, new FailedAttempts());
  }

  /** As {@link #change(Change)}, after the attempts in {@code failed}, to which it adds its own. */
  public JsonNode change(Change change, FailedAttempts failed) {
    try {
      return inTurn(
          node -> {
            Change next = failed.mayHaveActed() ? change.retried() : change;
            try {
              return attested(
                  Optional.of(next.body()),
                  sent -> node.change(next.withBody(sent.orElseThrow()), NODE_TIMEOUT));
            } catch (CallException e) {
              failed.add(e);
              throw e;
            }
          });
    } catch (CallException e) {
      throw change.isDecidedBy(e) ? e : failed.report(e);
    }
  }

  /** Returns the caller's keys. */
  public CallerKeys keys() {
    return nodes.getFirst().keys();
  }

  /** Returns a response with the caller's {@code app_id} and the {@code latest_generation}. */
  public JsonNode probe() {
    Change.Read read = Change.Read.version();
    return call(read.method(), read.route(), read.body());
  }

  /** Returns whether this is the single node of {@code nova-kms dev}, by its own unsigned word. */
  public boolean isDevelopment() {
    return nodes.size() == 1 && nodes.get(0).isDevelopment();
  }

  /** Sends {@code body}, and again with an attestation if the node asks for one. */
  private JsonNode attested(
      Optional<ObjectNode> body, Function<Optional<ObjectNode>, JsonNode> send) {
    try {
      return send.apply(body);
    } catch (CallException e) {
      if (attestation.isEmpty()
          || !e.code().equals(AttestedCallers.REQUIRED)
          || e.sealed().isMissingNode()) {
        throw e;
      }
      ObjectNode proof = attestation.get().get();
      return send.apply(body.map(plain -> plain.deepCopy().set("attestation", proof)));
    }
  }

  private JsonNode inTurn(Function<NodeCaller, JsonNode> request) {
    AtomicBoolean hasTurn = new AtomicBoolean();
    Runnable beforePause =
        () -> {
          onBusy.run();
          hasTurn.set(hasTurn.get() || awaitTurn());
        };
    try {
      return inRounds(
          request, new Pauses(timeLeft.get(), System::nanoTime, Pauses::sleep, beforePause));
    } finally {
      if (hasTurn.get()) {
        turnAtBusyNode.release();
      }
    }
  }

  private boolean awaitTurn() {
    try {
      return turnAtBusyNode.tryAcquire(timeLeft.get().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private JsonNode inRounds(Function<NodeCaller, JsonNode> request, Pauses pauses) {
    Map<NodeAddress, CallException> failures = new LinkedHashMap<>();
    do {
      int first = lastServing.get();
      for (int i = 0; i < nodes.size(); i++) {
        int turn = (first + i) % nodes.size();
        NodeCaller node = nodes.get(turn);
        try {
          check.accept(node.node());
          JsonNode response = request.apply(node);
          lastServing.set(turn);
          return response;
        } catch (CallException e) {
          if (isFinal(e)) {
            throw e;
          }
          failures.put(node.node(), e);
        }
      }
    } while (pauses.await(failures.values()));
    throw summary(failures);
  }

  private static boolean isFinal(CallException failure) {
    return !failure.sealed().isMissingNode()
        && !OF_ONE_NODE.contains(failure.code())
        && failure.isRefusal();
  }

  /** Keeps the code of a node that responded, and names every node in the message. */
  private static CallException summary(Map<NodeAddress, CallException> failures) {
    CallException first = failures.values().iterator().next();
    CallException telling =
        failures.values().stream().filter(one -> one.status() != 0).findFirst().orElse(first);
    StringJoiner message = new StringJoiner("; ");
    failures.forEach((node, failure) -> message.add(node + ": " + failure.getMessage()));
    return telling
        .withMessage(message.toString())
        .provingNotAdmin(failures.values().stream().anyMatch(CallException::provesNotAdmin));
  }
}
