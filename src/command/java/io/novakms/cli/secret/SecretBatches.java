package io.novakms.cli.secret;

import static io.novakms.model.BatchLimits.MAX_OPERATIONS;

import io.novakms.caller.CallException;
import io.novakms.caller.Change;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.FailedAttempts;
import io.novakms.cli.SideBySide;
import io.novakms.model.SecretName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Stores many secrets in few requests. A secret that its batch did not store is sent alone, and
 * keeps its identity if the batch may have stored it, so that it takes effect once.
 *
 * @param route the route for batches
 * @param newWrite describes the single request for a secret, with a new identity
 * @param onStored gets each node's response for a stored secret, in any thread
 */
record SecretBatches(
    ClusterCaller caller,
    String route,
    Function<SecretName, Change> newWrite,
    BiConsumer<SecretName, JsonNode> onStored) {
  /** This much passes a link of 2 Mbit/s well within the time limit of a request. */
  private static final int MAX_CHARS = 250_000;

  /**
   * Stores the secrets, one batch after another.
   *
   * @throws CallException with the failure of one secret or batch. No further batch is sent then
   */
  void store(List<SecretName> names) {
    Map<SecretName, Change> batch = new LinkedHashMap<>();
    int chars = 0;
    for (SecretName name : names) {
      int size = newWrite.apply(name).body().toString().length();
      if (batch.size() == MAX_OPERATIONS || chars + size > MAX_CHARS && !batch.isEmpty()) {
        send(batch);
        batch.clear();
        chars = 0;
      }
      batch.put(name, newWrite.apply(name));
      chars += size;
    }
    send(batch);
  }

  private void send(Map<SecretName, Change> batch) {
    FailedAttempts attempts = new FailedAttempts();
    JsonNode results = results(List.copyOf(batch.values()), attempts);
    List<Runnable> singles = new ArrayList<>();
    int position = 0;
    for (SecretName name : batch.keySet()) {
      JsonNode result = results.path(position++);
      if (result.path("status").asInt(0) == 200) {
        onStored.accept(name, result);
      } else {
        singles.add(() -> sendAlone(name, batch.get(name), attempts.ofEntry(result)));
      }
    }
    SideBySide.forEach(singles, Runnable::run);
  }

  private JsonNode results(List<Change> writes, FailedAttempts attempts) {
    if (writes.size() < 2) {
      return MissingNode.getInstance();
    }
    try {
      return caller.change(Change.ofSecrets(route, writes), attempts).path("results");
    } catch (CallException e) {
      if (e.status() == 429) {
        throw e;
      }
      // An older node, a low size limit or a slow link may still allow single requests.
      return MissingNode.getInstance();
    }
  }

  private void sendAlone(SecretName name, Change inBatch, FailedAttempts attempts) {
    // A write may be repeated only for some minutes, which a rate limit could use up.
    Change write = attempts.mayHaveActed() ? inBatch : newWrite.apply(name);
    onStored.accept(name, caller.change(write, attempts));
  }
}
