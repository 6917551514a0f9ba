package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.store.StoreDigest;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the sender of a record for repair says of it.
 *
 * @param bucket where it belongs, from 0 to 65535
 * @param hash its hash
 * @param updatedAtMs when it was written, in Unix milliseconds
 */
public record OfferedRecord(int bucket, long hash, long updatedAtMs) {
  /** The field of a message with the list. */
  static final String OFFERED = "offered";

  private static final String BUCKET = "bucket";
  private static final String HASH = "hash";
  private static final String UPDATED_AT_MS = "updated_at_ms";

  /**
   * Reads a list of them.
   *
   * @throws IllegalArgumentException where one is malformed
   */
  static List<OfferedRecord> read(JsonNode list) {
    return list.valueStream()
        .map(
            entry ->
                new OfferedRecord(
                    RepairRequest.number(entry.path(BUCKET), StoreDigest.BUCKETS),
                    Hashes.read(entry.path(HASH), 1).first(),
                    LenientJson.number(entry.path(UPDATED_AT_MS))))
        .toList();
  }

  /** Writes {@code data} and {@code offered} of a message. */
  static void write(ObjectNode message, RecordData data, List<OfferedRecord> offered) {
    message.set(SyncJson.DATA, data.json());
    for (OfferedRecord record : offered) {
      ObjectNode json = message.withArrayProperty(OFFERED).addObject();
      json.put(BUCKET, record.bucket).put(HASH, Hashes.of(record.hash).toString());
      json.put(UPDATED_AT_MS, record.updatedAtMs);
    }
  }
}
