package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.store.BatchLimit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The optional fields that pace snapshots and comparisons. */
public final class TransferJson {
  private static final String MAX_BYTES = "max_bytes";
  private static final String NO_RECORDS = "no_records";
  private static final String BUSY = "busy";

  private TransferJson() {}

  /** Asks for at most {@code bytes} of records. A single larger record is still sent. */
  public static ObjectNode limit(ObjectNode request, long bytes) {
    return request.put(MAX_BYTES, bytes);
  }

  /**
   * Returns {@code own}, lowered to the size that {@code request} asks for.
   *
   * @throws KmsException BAD_REQUEST if that size is not a positive whole number
   */
  public static BatchLimit limited(BatchLimit own, JsonNode request) {
    if (!request.hasNonNull(MAX_BYTES)) {
      return own;
    }
    JsonNode bytes = request.get(MAX_BYTES);
    if (!SyncJson.isWhole(bytes, 1, Long.MAX_VALUE)) {
      throw KmsException.badRequest("'max_bytes' must be a whole number, 1 or more");
    }
    return new BatchLimit(own.records(), Math.min(own.weight(), bytes.longValue(0)), own.weigher());
  }

  /** Marks a request for a page, or its response, as being only about the source's state. */
  public static ObjectNode markWithoutRecords(ObjectNode message) {
    return message.put(NO_RECORDS, true);
  }

  /** Returns whether {@code message} has the mark of {@link #markWithoutRecords}. */
  public static boolean isWithoutRecords(JsonNode message) {
    return message.path(NO_RECORDS).booleanValue(false);
  }

  /** Tells the requester that this node is receiving its missing records in another transfer. */
  public static void markBusy(ObjectNode response) {
    response.put(BUSY, true);
  }

  /** Returns whether {@code response} has the mark of {@link #markBusy}. */
  public static boolean isBusy(JsonNode response) {
    return response.path(BUSY).booleanValue(false);
  }
}
