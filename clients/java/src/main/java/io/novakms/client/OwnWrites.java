package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets a plain read see the client's own writes, although calls move between nodes. It remembers
 * the node that acknowledged each recent write. Safe for use by many threads.
 */
final class OwnWrites {
  /** Members agree within two sync intervals, which are a minute each by default. */
  private static final double KEPT_SECONDS = 120;

  private static final int MAX_KEYS = 10_000;
  private static final double PUSH_SECONDS = 1;

  private record Receipt(Node node, double until, boolean hasMajority) {}

  private final DoubleSupplier clock;
  private final Map<String, Receipt> receipts = new LinkedHashMap<>();
  private Receipt latest;
  private double pushedAt = Double.NEGATIVE_INFINITY;

  OwnWrites(DoubleSupplier clock) {
    this.clock = clock;
  }

  /** Remembers the writes that {@code node} has acknowledged in {@code response}. */
  synchronized void record(Request request, Optional<JsonNode> response, Node node, int members) {
    if (!request.isWrite()) {
      return;
    }
    if (latest != null && !latest.node().equals(node)) {
      pushedAt = latest.until() - KEPT_SECONDS + PUSH_SECONDS;
    }
    JsonNode content = response.orElseGet(() -> Json.object().put("status", 404));
    List<JsonNode> operations = request.operations();
    for (int i = 0; i < operations.size(); i++) {
      JsonNode result = request.isBatch() ? content.path("results").path(i) : content;
      String op = operations.get(i).path("op").asString("");
      boolean isWrite = !request.isBatch() || op.equals("put") || op.equals("delete");
      int status = Json.asInt(result.path("status"), 200);
      if (isWrite && result.isObject() && (status == 200 || status == 404)) {
        // Only a majority confirms an absence. Native nodes report no replicas.
        boolean hasMajority = status == 404 || Json.asInt(result.path("replicas"), 0) > members / 2;
        latest = new Receipt(node, clock.getAsDouble() + KEPT_SECONDS, hasMajority);
        String key = operations.get(i).path("key").asString("");
        receipts.remove(key);
        receipts.put(key, latest);
      }
    }
    while (receipts.size() > MAX_KEYS) {
      receipts.remove(receipts.keySet().iterator().next());
    }
  }

  /** Forgets the writes at nodes that have failed, so that reads need no majority. */
  synchronized void forget(Set<Node> nodes) {
    if (!nodes.isEmpty() && receipts.values().removeIf(write -> nodes.contains(write.node()))) {
      latest = receipts.values().stream().reduce((earlier, later) -> later).orElse(null);
    }
  }

  /** Returns how long a list waits, so that the former node can push its last write. */
  synchronized Duration delay(Request request) {
    double seconds = request.isList() ? Math.max(pushedAt - clock.getAsDouble(), 0) : 0;
    return Duration.ofMillis(Math.round(1000 * seconds));
  }

  /** Returns the node that must be asked first, if no consistent read can replace it. */
  synchronized Optional<Node> holder(Request request) {
    if (request.isList()) {
      return unlessOld(latest).map(Receipt::node);
    }
    if (!request.isBatch()) {
      return readBy(request).filter(write -> !write.hasMajority()).map(Receipt::node);
    }
    // The node that took most of a batch's writes needs the fewest consistent reads.
    Map<Node, Integer> counts = new HashMap<>();
    for (JsonNode entry : request.operations()) {
      readBy(entry).ifPresent(write -> counts.merge(write.node(), 1, Integer::sum));
    }
    return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  /**
   * Returns the request with consistent reads of the keys that were written at nodes which are not
   * exempt, or empty if it reads no such key.
   */
  synchronized Optional<Request> adapt(Request request, Predicate<Node> isExempt) {
    Predicate<Receipt> isElsewhere = write -> !isExempt.test(write.node());
    if (!request.isBatch()) {
      return readBy(request).filter(isElsewhere).map(write -> request.asConsistent());
    }
    ObjectNode body = Json.object();
    ArrayNode entries = body.putArray("operations");
    boolean isAdapted = false;
    for (JsonNode entry : request.operations()) {
      boolean adapts = readBy(entry).filter(isElsewhere).isPresent();
      // The other entries are shared, and with them the state of their Once members.
      entries.add(adapts ? consistent(entry) : entry);
      isAdapted |= adapts;
    }
    return isAdapted
        ? Optional.of(new Request("POST", Requests.BATCH, Optional.of(body)))
        : Optional.empty();
  }

  private static JsonNode consistent(JsonNode entry) {
    return ((ObjectNode) entry).deepCopy().put("consistent", true).without("local");
  }

  private Optional<Receipt> readBy(Request request) {
    return request.plainGetKey().flatMap(key -> unlessOld(receipts.get(key)));
  }

  private Optional<Receipt> readBy(JsonNode entry) {
    return Request.isPlainGet(entry)
        ? unlessOld(receipts.get(entry.path("key").asString("")))
        : Optional.empty();
  }

  private Optional<Receipt> unlessOld(Receipt receipt) {
    return Optional.ofNullable(receipt).filter(write -> clock.getAsDouble() < write.until());
  }
}
