package io.novakms.message;

import io.novakms.model.KmsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of comparisons that concern key records. Release 2.0.0 sends their sum separately, and
 * compares them only if the response says so.
 */
public final class LedgerJson {
  private static final String WITH_KEY_RECORDS = "with_key_records";
  private static final String KEY_RECORD_DIGEST = "key_record_digest";

  private LedgerJson() {}

  /** Notes that a response to a comparison covers key records, and returns it. */
  public static ObjectNode markKeyRecords(ObjectNode response) {
    return response.put(WITH_KEY_RECORDS, true);
  }

  /**
   * Returns the sum of the key records that the request's {@code digest} omits, or 0.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static long keyRecordDigest(JsonNode request) {
    JsonNode digest = request.get(KEY_RECORD_DIGEST);
    String malformed = "'" + KEY_RECORD_DIGEST + "' must be one hash";
    return digest == null ? 0 : KmsException.parse(() -> Hashes.read(digest, 1).first(), malformed);
  }
}
