package io.novakms.message;

import io.novakms.model.Hex;
import io.novakms.store.DataRecord;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A record, as nodes exchange it (protocol, section 7). {@link RecordReader} reads it. */
public final class StoredRecord {
  static final String KEY = "key";
  static final String VALUE = "value";
  static final String VERSION = "version";
  static final String UPDATED_AT_MS = "updated_at_ms";
  static final String TOMBSTONE = "tombstone";
  static final String TTL_MS = "ttl_ms";

  private StoredRecord() {}

  /** {@code record} as it stands in {@code data}; the value of a tombstone is null. */
  public static ObjectNode toJson(DataRecord record) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(KEY, record.key());
    json.put(VALUE, record.isTombstone() ? null : Hex.encode(record.ciphertext()));
    ObjectNode counters = json.putObject(VERSION);
    record.version().forEach((wallet, count) -> counters.put(wallet.address(), count));
    json.put(UPDATED_AT_MS, record.updatedAtMs());
    json.put(TOMBSTONE, record.isTombstone());
    json.put(TTL_MS, record.ttlMs());
    return json;
  }
}
