package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of snapshots, comparisons and pages of claims that concern the records of app 0.
 *
 * <p>The first request of a comparison has a separate sum for key records, because its sender does
 * not know for certain which release will answer. Release 1.11.0 has one for ledgers.
 */
public final class LedgerJson {
  private static final String WITH_LEDGERS = "with_ledgers";
  private static final String LEDGER_DIGEST = "ledger_digest";
  private static final String WITH_KEY_RECORDS = "with_key_records";
  private static final String KEY_RECORD_DIGEST = "key_record_digest";

  private LedgerJson() {}

  /** Tells release 1.11.0 that the sender keeps ledgers, and returns {@code message}. */
  public static ObjectNode mark(ObjectNode message) {
    return message.put(WITH_LEDGERS, true);
  }

  /** Notes that a response to a comparison covers key records, and returns it. */
  public static ObjectNode markKeyRecords(ObjectNode response) {
    return response.put(WITH_KEY_RECORDS, true);
  }

  /** Returns whether a response to a comparison covers key records. */
  public static boolean hasKeyRecords(JsonNode response) {
    return response.path(WITH_KEY_RECORDS).booleanValue(false);
  }

  /** Adds the sum of the key records to the first request of a comparison, unless it is 0. */
  public static void writeDigest(ObjectNode request, long sum) {
    if (sum != 0) {
      request.put(KEY_RECORD_DIGEST, Hashes.of(sum).toString());
    }
  }

  /**
   * Returns the sum of the ledgers, which the {@code digest} of release 1.11.0 omits.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static long digest(JsonNode request) {
    return sum(request, LEDGER_DIGEST);
  }

  /** Returns the sum that {@link #writeDigest} added, and throws as {@link #digest} does. */
  public static long keyRecordDigest(JsonNode request) {
    return sum(request, KEY_RECORD_DIGEST);
  }

  private static long sum(JsonNode request, String field) {
    try {
      return request.has(field) ? Hashes.read(request.get(field), 1).first() : 0;
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, "'" + field + "' must be one hash", e);
    }
  }
}
