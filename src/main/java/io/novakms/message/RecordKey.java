package io.novakms.message;

import io.novakms.model.AppId;
import io.novakms.store.LedgerKeys;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The key of a record: an app, and a key of it.
 *
 * @param app whose it is
 * @param key any text
 */
public record RecordKey(AppId app, String key) {
  static final String APP_ID = "app_id";
  private static final String KEY = "key";

  /** Returns whether this is the key of a ledger. */
  public boolean isLedger() {
    return LedgerKeys.isNamespace(app);
  }

  /** Returns the app that is accountable for the record, which differs from app for a ledger. */
  public AppId owner() {
    return isLedger() ? LedgerKeys.owner(key).orElse(app) : app;
  }

  /** Returns the keys that this node's own push, lookup or claims name in {@code request}. */
  public static Stream<RecordKey> namedBy(JsonNode request) {
    Stream<RecordKey> asked =
        Stream.of(
                Stream.of(request),
                request.path(LookupRequest.KEYS).valueStream(),
                request.path(ClaimBatch.CLAIMS).valueStream())
            .flatMap(entries -> entries)
            .flatMap(RecordKey::named);
    return Stream.concat(asked, RecordData.times(request).keySet().stream());
  }

  private static Stream<RecordKey> named(JsonNode entry) {
    String app = entry.path(APP_ID).asString("");
    return RecordData.app(app).map(id -> new RecordKey(id, entry.path(KEY).asString(""))).stream();
  }

  /**
   * Reads one.
   *
   * @throws IllegalArgumentException where it is none
   */
  static RecordKey of(JsonNode json) {
    if (!json.path(APP_ID).isString() || !json.path(KEY).isString()) {
      throw new IllegalArgumentException("a key must consist of two strings");
    }
    return new RecordKey(
        AppId.parse(json.path(APP_ID).stringValue(null)), json.path(KEY).stringValue(null));
  }

  ObjectNode writeTo(ObjectNode json) {
    return json.put(APP_ID, app.toString()).put(KEY, key);
  }

  @Override
  public String toString() {
    return "RecordKey[app " + app + ", key hidden]";
  }
}
