package io.novakms.cli.app;

import static io.novakms.model.BatchLimits.MAX_OPERATIONS;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends operations that change nothing in batches. The caller makes a single request for each one
 * that gets no result, and so has that request's errors and remedies. Not thread-safe.
 */
final class ReadBatches {
  private final ClusterCaller nodes;
  private Optional<CallException> failure = Optional.empty();

  ReadBatches(ClusterCaller nodes) {
    this.nodes = nodes;
  }

  /**
   * Returns the results that are a success or a proven absence.
   *
   * @throws CallException if a rate limit has outlasted the call's deadline
   */
  <T> Map<T, JsonNode> send(List<T> items, Function<T, ObjectNode> operation) {
    Map<T, JsonNode> found = new HashMap<>();
    for (List<T> part : items.stream().gather(Gatherers.windowFixed(MAX_OPERATIONS)).toList()) {
      JsonNode results = results(part.stream().map(operation).toList());
      for (int i = 0; i < part.size(); i++) {
        JsonNode result = results.path(i);
        if (result.path("status").asInt(0) == 200 || isAbsence(result)) {
          found.put(part.get(i), result);
        }
      }
    }
    return found;
  }

  /** Returns the failure of a batch, after which no further one was sent. */
  Optional<CallException> failure() {
    return failure;
  }

  /** Returns whether a result of {@link #send} says that its key has no value. */
  static boolean isAbsence(JsonNode result) {
    return result.path("status").asInt(0) == 404;
  }

  private JsonNode results(List<ObjectNode> operations) {
    if (failure.isPresent() || operations.size() == 1) {
      return MissingNode.getInstance();
    }
    ObjectNode batch = Output.object();
    batch.putArray("operations").addAll(operations);
    try {
      return nodes.post("/kms/batch", batch).path("results");
    } catch (CallException e) {
      if (e.status() == 429) {
        throw e;
      }
      // A native node, a low size limit or a slow link may still allow single requests.
      failure = Optional.of(e);
      return MissingNode.getInstance();
    }
  }
}
