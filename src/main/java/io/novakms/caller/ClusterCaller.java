package io.novakms.caller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.AttestedCallers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Calls the nodes of a cluster in turn until one of them gives a final response: a success, or a
 * sealed refusal that another node would repeat. A write must carry an {@code id}, so that it takes
 * effect once however often it is sent.
 */
public final class ClusterCaller {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_ROUNDS = 3;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final List<NodeCaller> nodes;
  private final Consumer<NodeAddress> check;
  private final Optional<Supplier<ObjectNode>> attestation;

  /** Calls {@code nodes}, of which there must be at least one, in their order. */
  public ClusterCaller(List<NodeCaller> nodes) {
    this(nodes, node -> {});
  }

  /** Calls only those of {@code nodes} for which {@code check} throws no {@link CallException}. */
  public ClusterCaller(List<NodeCaller> nodes, Consumer<NodeAddress> check) {
    this(nodes, check, Optional.empty());
  }

  private ClusterCaller(
      List<NodeCaller> nodes,
      Consumer<NodeAddress> check,
      Optional<Supplier<ObjectNode>> attestation) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a cluster must have at least one node");
    }
    this.nodes = List.copyOf(nodes);
    this.check = check;
    this.attestation = attestation;
  }

  /** Returns a caller that repeats a request with {@code proof} if a node asks for attestation. */
  public ClusterCaller attesting(Supplier<ObjectNode> proof) {
    return new ClusterCaller(nodes, check, Optional.of(proof));
  }

  /**
   * Sends the same request to one node after another.
   *
   * @throws CallException with the final refusal, or with what each node said
   */
  public JsonNode call(String method, String route, Optional<ObjectNode> body) {
    return attempt(node -> call(node, method, route, body));
  }

  private JsonNode call(NodeCaller node, String method, String route, Optional<ObjectNode> body) {
    try {
      return node.call(method, route, body, NODE_TIMEOUT);
    } catch (CallException e) {
      if (attestation.isEmpty() || !e.code().equals(AttestedCallers.REQUIRED)) {
        throw e;
      }
      ObjectNode proof = attestation.get().get();
      return node.call(
          method,
          route,
          body.map(plain -> plain.deepCopy().set("attestation", proof)),
          NODE_TIMEOUT);
    }
  }

  /**
   * Runs {@code request} at one node after another. It may throw a {@link CallException} to reject
   * a node or its response.
   */
  public <T> T attempt(Function<NodeCaller, T> request) {
    Map<NodeAddress, CallException> failures = new LinkedHashMap<>();
    Optional<CallException> doubtful = Optional.empty();
    for (int round = 1; ; round++) {
      for (NodeCaller node : nodes) {
        try {
          check.accept(node.node());
          return request.apply(node);
        } catch (CallException e) {
          if (isFinal(e)) {
            throw e.status() == 507 && doubtful.isPresent() ? inDoubt(doubtful.get(), e) : e;
          }
          doubtful = doubtful.or(() -> Optional.of(e).filter(CallException::mayHaveActed));
          failures.put(node.node(), e);
        }
      }
      boolean mayPass = failures.values().stream().anyMatch(ClusterCaller::mayPass);
      if (round == MAX_ROUNDS || !mayPass || !pause()) {
        throw summary(failures);
      }
    }
  }

  private static boolean isFinal(CallException failure) {
    // Another node may already have seen the rotation that added a generation.
    return !failure.sealed().isMissingNode()
        && !failure.code().equals("unknown_generation")
        && (failure.status() < 500 && failure.status() != 429 || failure.status() == 507);
  }

  /** A node that is full can't tell whether another node had room for an earlier attempt. */
  private static CallException inDoubt(CallException earlier, CallException full) {
    return earlier.withMessage(
        "%s; an earlier attempt may have taken effect, and ended with: %s"
            .formatted(full.getMessage(), earlier.getMessage()));
  }

  private static boolean mayPass(CallException failure) {
    return failure.status() == 429 || failure.status() == 503;
  }

  /** Keeps the code of a node that responded, and names every node in the message. */
  private static CallException summary(Map<NodeAddress, CallException> failures) {
    CallException first = failures.values().iterator().next();
    CallException telling =
        failures.values().stream().filter(one -> one.status() != 0).findFirst().orElse(first);
    return telling.withMessage(
        failures.entrySet().stream()
            .map(failure -> failure.getKey() + ": " + failure.getValue().getMessage())
            .collect(Collectors.joining("; ")));
  }

  private static boolean pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
