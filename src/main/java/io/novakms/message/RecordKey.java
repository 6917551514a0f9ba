package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.AppId;

/**
 * The key of a record: an app, and a key of it.
 *
 * @param app whose it is
 * @param key any text
 */
public record RecordKey(AppId app, String key) {
  private static final String APP_ID = "app_id";
  private static final String KEY = "key";

  /**
   * Reads one.
   *
   * @throws IllegalArgumentException where it is none
   */
  static RecordKey of(JsonNode json) {
    if (!json.path(APP_ID).isTextual() || !json.path(KEY).isTextual()) {
      throw new IllegalArgumentException("a key must consist of two strings");
    }
    return new RecordKey(AppId.parse(json.path(APP_ID).textValue()), json.path(KEY).textValue());
  }

  void writeTo(ObjectNode json) {
    json.put(APP_ID, app.toString()).put(KEY, key);
  }
}
