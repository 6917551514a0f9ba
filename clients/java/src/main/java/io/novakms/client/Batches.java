package io.novakms.client;

import io.novakms.client.NovaKmsException.NotReplicated;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import io.novakms.client.Requests.Outcome;
import io.novakms.client.Requests.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends any number of operations in batches that fit a node's limits. An operation without a final
 * result is repeated as a single request with the same write id, so it takes effect only once.
 */
final class Batches {
  private static final int MAX_OPERATIONS = 100;

  /** A request may have 2 MiB, and its envelope doubles the size. */
  private static final int MAX_JSON_BYTES = 900_000;

  /** How long single requests are used after a node did not take a batch. */
  private static final Duration WITHOUT_BATCHES = Duration.ofMinutes(1);

  private final Requests cluster;
  private volatile Deadline nextBatch = Deadline.in(Duration.ZERO);

  Batches(Requests cluster) {
    this.cluster = cluster;
  }

  boolean isHolder() {
    return cluster.isHolder();
  }

  Results run(
      List<? extends Operation<?>> operations,
      OptionalInt generation,
      Consistency consistency,
      Deadline deadline) {
    Results results = new Results(operations);
    // An invalid operation must throw before any other one is sent.
    List<Entry<?>> entries = new ArrayList<>();
    operations.forEach(
        operation -> entries.add(new Entry<>(operation, generation, consistency, results)));
    for (List<Entry<?>> part : split(entries)) {
      List<Entry<?>> open = part;
      while (!open.isEmpty()) {
        open = send(open, deadline);
      }
    }
    return results;
  }

  private static List<List<Entry<?>>> split(List<Entry<?>> entries) {
    List<List<Entry<?>>> parts = new ArrayList<>();
    List<Entry<?>> part = List.of();
    long bytes = 0;
    for (Entry<?> entry : entries) {
      int size = Json.write(entry.json()).getBytes(StandardCharsets.UTF_8).length;
      if (part.isEmpty() || part.size() == MAX_OPERATIONS || bytes + size > MAX_JSON_BYTES) {
        part = new ArrayList<>();
        parts.add(part);
        bytes = 0;
      }
      part.add(entry);
      bytes += size;
    }
    return parts;
  }

  /** Sends one batch, and returns the reads that did not fit into its response. */
  private List<Entry<?>> send(List<Entry<?>> entries, Deadline deadline) {
    Optional<JsonNode> results;
    try {
      results = entries.size() > 1 ? ask(entries, deadline) : Optional.empty();
    } catch (NovaKmsException e) {
      entries.forEach(entry -> entry.fail(e));
      return List.of();
    }
    List<Entry<?>> tooLarge = new ArrayList<>();
    List<Entry<?>> singles = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry<?> entry = entries.get(i);
      if (results.isEmpty()) {
        singles.add(entry);
      } else if (Json.asInt(results.get().get(i).path("status"), 0) == 413 && entry.isRead()) {
        tooLarge.add(entry);
      } else if (!entry.accept(results.get().get(i))) {
        singles.add(entry);
      }
    }
    if (tooLarge.size() == entries.size()) {
      singles.addAll(tooLarge);
      tooLarge.clear();
    }
    sendAlone(singles, deadline);
    return tooLarge;
  }

  /** Once one write or charge has failed for lack of the chain, the others would fail alike. */
  private void sendAlone(List<Entry<?>> entries, Deadline deadline) {
    Optional<NovaKmsException> outage = Optional.empty();
    for (Entry<?> entry : entries) {
      boolean isAlike = entry.needsChain && entry.single.hasEffect();
      if (isAlike && outage.isPresent()) {
        entry.report(outage.get());
        continue;
      }
      Optional<NovaKmsException> failure = entry.sendAlone(cluster, deadline);
      if (isAlike) {
        outage =
            failure.filter(e -> e.getCause() instanceof NodeException last && last.isChainOutage());
      }
    }
  }

  /** Returns one result per entry, or empty if the entries must be sent one by one. */
  private Optional<JsonNode> ask(List<Entry<?>> entries, Deadline deadline) {
    if (!nextBatch.hasPassed() || deadline.hasPassed()) {
      return Optional.empty();
    }
    ObjectNode body = Json.object();
    ArrayNode operations = body.putArray("operations");
    entries.forEach(entry -> operations.add(entry.json()));
    Outcome outcome = cluster.ask(new Request("POST", Requests.BATCH, Optional.of(body)), deadline);
    entries.forEach(entry -> entry.mayBeDone |= outcome.isRepeated());
    Optional<JsonNode> results = outcome.content().map(response -> response.path("results"));
    if (results.isEmpty()) {
      nextBatch = Deadline.in(WITHOUT_BATCHES);
    } else if (!results.get().isArray() || results.get().size() != entries.size()) {
      throw Responses.malformed("results", null);
    }
    return results;
  }

  /** An operation with the request that all of its attempts share. */
  private static final class Entry<T> {
    private final Operation<T> operation;
    private final Operation<?> sent;
    private final Request single;
    private final Results results;
    private boolean mayBeDone;
    private boolean needsChain;

    Entry(
        Operation<T> operation, OptionalInt generation, Consistency consistency, Results results) {
      this.operation = operation;
      this.sent = operation.with(consistency);
      this.single = sent.newRequest(generation);
      this.results = results;
    }

    JsonNode json() {
      return sent.entry(single);
    }

    boolean isRead() {
      return operation.storedKey().isPresent() && !operation.isWrite();
    }

    /** Records {@code result} if it is final, and returns whether it was. */
    boolean accept(JsonNode result) {
      int status = Json.asInt(result.path("status"), 0);
      if (status == 200) {
        boolean isHonoured = single.isHonoured().test(result);
        if (isHonoured) {
          succeed(Optional.of(result));
        }
        return isHonoured;
      }
      NodeException refusal =
          NodeException.proven(status, result, Duration.ZERO)
              .in(Json.asText(result.path(RequestIds.FIELD)));
      if (status == 404 && refusal.code().equals("not_found")) {
        succeed(Optional.empty());
        return true;
      }
      Optional<NovaKmsException> failure = Failures.finalRefusal("the node", refusal);
      failure.ifPresent(this::report);
      mayBeDone |=
          failure.isEmpty() && status >= 500 && !refusal.code().equals("service_unavailable");
      needsChain = refusal.isChainOutage();
      return failure.isPresent();
    }

    private void succeed(Optional<JsonNode> content) {
      results.record(operation, () -> operation.read(new Outcome(content, false)));
    }

    /**
     * Records the result of a single request, and returns the cluster's failure if there is one.
     */
    Optional<NovaKmsException> sendAlone(Requests cluster, Deadline deadline) {
      if (deadline.hasPassed()) {
        report(new Unavailable("the batch's deadline passed before " + operation, null));
        return Optional.empty();
      }
      try {
        Outcome outcome = cluster.ask(single, deadline);
        results.record(operation, () -> operation.read(outcome));
        return Optional.empty();
      } catch (NovaKmsException e) {
        report(e);
        return Optional.of(e);
      }
    }

    /** Records the failure of the whole batch, which a node may still have carried out. */
    void fail(NovaKmsException failure) {
      mayBeDone |= !(failure instanceof Refused);
      report(failure);
    }

    private void report(NovaKmsException failure) {
      boolean isTrue =
          failure instanceof Undecided
              || failure instanceof NotReplicated
              || Failures.coversEarlierAttempts(failure);
      if (!mayBeDone || !single.hasEffect() || isTrue) {
        results.fail(operation, failure);
        return;
      }
      String message = "the outcome of " + operation + " is unknown: " + failure.getMessage();
      results.fail(
          operation,
          single.isConditional()
              ? new Undecided(message, failure)
              : new Unavailable(message, failure));
    }
  }
}
