package io.novakms.http.api;

import static io.novakms.model.BatchLimits.MAX_OPERATIONS;
import static io.novakms.model.KmsException.badRequest;

import io.novakms.metrics.BatchOperation;
import io.novakms.model.KmsException;
import io.novakms.model.Word;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The body of {@code POST /kms/batch}. Only the structure is checked here. Each operation checks
 * its own fields, and fails on its own.
 */
record BatchRequest(List<Entry> entries) {
  private static final Map<String, BatchOperation> OPERATIONS =
      Stream.of(BatchOperation.values()).collect(Collectors.toMap(Word::word, op -> op));

  /**
   * One operation.
   *
   * @param body the fields of the corresponding single request
   */
  record Entry(BatchOperation operation, JsonNode body) {
    private int cost() {
      return switch (operation) {
        case SIGN -> OperationCost.ofSignature(body);
        case PUBLIC_KEY -> OperationCost.ofPublicKey(body);
        case DERIVE -> OperationCost.DERIVATION;
        case MESSAGE_KEY ->
            body.has("erasable_key") ? OperationCost.ORDINARY : OperationCost.DERIVATION;
        default -> OperationCost.ORDINARY;
      };
    }

    @Override
    public String toString() {
      return "Entry[" + operation + ", fields hidden]";
    }
  }

  /**
   * Reads {@code {operations: [...]}}.
   *
   * @throws KmsException BAD_REQUEST if the number of entries is out of range, an entry names no
   *     known operation, or a key that is written occurs twice
   */
  static BatchRequest of(JsonNode body) {
    JsonNode operations = body.path("operations");
    if (!operations.isArray() || operations.isEmpty() || operations.size() > MAX_OPERATIONS) {
      throw badRequest("'operations' must be an array of 1 to " + MAX_OPERATIONS + " operations");
    }
    List<Entry> entries = new ArrayList<>();
    for (JsonNode entry : operations) {
      BatchOperation operation = OPERATIONS.get(entry.path("op").asString(""));
      if (operation == null) {
        throw badRequest(
            position(entries.size())
                + " must be an object whose 'op' is derive, get, put, delete, public_key, sign or"
                + " message_key");
      }
      entries.add(new Entry(operation, entry));
    }
    requireDistinctKeys(entries);
    return new BatchRequest(List.copyOf(entries));
  }

  /** Returns how many requests this batch counts as for rate limits. */
  int cost() {
    return OperationCost.requests(entries.stream().mapToInt(Entry::cost).sum());
  }

  /** Returns the number of its puts and deletions. */
  int writes() {
    return (int) entries.stream().filter(BatchRequest::isWrite).count();
  }

  private static void requireDistinctKeys(List<Entry> entries) {
    Map<String, Integer> firstUse = new HashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      String key = entry.body().path("key").stringValue(null);
      if (key != null && (entry.operation() == BatchOperation.GET || isWrite(entry))) {
        Integer first = firstUse.putIfAbsent(key, i);
        if (first != null && (isWrite(entry) || isWrite(entries.get(first)))) {
          throw badRequest(
              "%s and %s use the same key, and one of them changes it: send them in separate batches"
                  .formatted(position(first), position(i)));
        }
      }
    }
  }

  private static boolean isWrite(Entry entry) {
    return entry.operation() == BatchOperation.PUT || entry.operation() == BatchOperation.DELETE;
  }

  private static String position(int index) {
    return "operations[" + index + "]";
  }
}
