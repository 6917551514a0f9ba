package io.novakms.message;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.peer.Transfers;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A record's large value within a message, either in full or as a reference. A reference gives only
 * the value's {@linkplain io.novakms.store.DataRecord#valueVersion version}, which is a keyed hash
 * of it. Native nodes must not get a reference.
 */
public final class LargeValue {
  private static final String VERSION = "version";
  private static final int VERSION_CHARS = 2 * Aes256Gcm.TAG_BYTES;

  private final Name name;
  private final ObjectNode record;

  /** Identifies a value at all members. */
  public record Name(RecordKey key, String version) {}

  private LargeValue(Name name, ObjectNode record) {
    this.name = name;
    this.record = record;
  }

  /**
   * Returns the large values of {@code message}. It skips malformed parts, which the message's own
   * reader reports.
   *
   * @param request the message itself, or the request that it answers
   */
  public static List<LargeValue> in(JsonNode message, JsonNode request) {
    List<LargeValue> values = new ArrayList<>();
    for (Map.Entry<String, JsonNode> app : message.path(SyncJson.DATA).properties()) {
      app.getValue().forEach(record -> add(values, app.getKey(), record));
    }
    addClaim(values, message, request);
    message.path(ClaimBatch.CLAIMS).forEach(claim -> addClaim(values, claim, claim));
    JsonNode results = message.path(ClaimBatch.RESULTS);
    for (int i = 0; i < results.size(); i++) {
      addClaim(values, results.path(i), request.path(ClaimBatch.CLAIMS).path(i));
    }
    return values;
  }

  private static void addClaim(List<LargeValue> values, JsonNode claim, JsonNode key) {
    String app = key.path(RecordKey.APP_ID).asString("");
    add(values, app, claim.path(ClaimResponse.RECORD));
    add(values, app, claim.path(ClaimResponse.ACCEPTED).path(ClaimResponse.RECORD));
  }

  private static void add(List<LargeValue> values, String app, JsonNode record) {
    JsonNode value = record.path(StoredRecord.VALUE);
    String hex = value.asString("");
    String version =
        hex.length() > 2 * Transfers.BULK_BYTES
            ? hex.substring(hex.length() - VERSION_CHARS)
            : value.path(VERSION).asString("");
    String key = record.path(StoredRecord.KEY).asString("");
    if (version.length() == VERSION_CHARS && key.length() <= DataRecord.MAX_KEY_BYTES) {
      RecordData.app(app)
          // A ledger changes with every payment, so a reference would often cost a round trip.
          .filter(id -> !LedgerKeys.isNamespace(id))
          .map(id -> new Name(new RecordKey(id, key), version))
          .ifPresent(name -> values.add(new LargeValue(name, (ObjectNode) record)));
    }
  }

  /** Returns the value's name. */
  public Name name() {
    return name;
  }

  /** Returns the stored value in hex; empty if the message has a reference. */
  public Optional<String> hex() {
    return Optional.ofNullable(record.get(StoredRecord.VALUE).stringValue(null));
  }

  /** Replaces the value in its message with a reference. */
  public void refer() {
    record.putObject(StoredRecord.VALUE).put(VERSION, name.version());
  }

  /** Replaces the reference in its message with the value. */
  public void fill(String hex) {
    record.put(StoredRecord.VALUE, hex);
  }
}
