package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.store.Change;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The field {@code data} of a message: the records of each app, under its id in decimal. The
 * records are read and judged one by one, so a malformed one does not spoil the others.
 *
 * @param json an object of arrays
 */
public record RecordData(JsonNode json) {
  /**
   * Checks the outer form.
   *
   * @throws KmsException BAD_REQUEST where it is anything but an object of arrays
   */
  public RecordData {
    if (!json.isObject() || !json.valueStream().allMatch(JsonNode::isArray)) {
      throw KmsException.badRequest(
          "'data' has to be an object with an array of records for each app id");
    }
  }

  /**
   * The records of the answer to a request for a snapshot, or for a page of it.
   *
   * @throws NotAcknowledgedException where it has none
   */
  public static RecordData ofSnapshot(JsonNode answer) {
    SyncJson.requireOk(answer, "its answer is not a snapshot");
    return SyncJson.read(
        () -> new RecordData(answer.path(SyncJson.DATA)), "its snapshot is malformed");
  }

  /** The records of each app by itself; those under what is no app's id are left out. */
  public Map<AppId, RecordData> byApp() {
    Map<AppId, RecordData> byApp = new HashMap<>();
    for (Map.Entry<String, JsonNode> records : json.properties()) {
      JsonNode alone =
          JsonNodeFactory.instance.objectNode().set(records.getKey(), records.getValue());
      app(records.getKey()).ifPresent(app -> byApp.put(app, new RecordData(alone)));
    }
    return byApp;
  }

  /** Returns the time of each record in the field {@code data} of {@code message}, unchecked. */
  public static Map<RecordKey, Long> times(JsonNode message) {
    Map<RecordKey, Long> times = new LinkedHashMap<>();
    forEach(
        message.path(SyncJson.DATA),
        (key, json) ->
            times.merge(
                key, LenientJson.coerced(json.path(StoredRecord.UPDATED_AT_MS)), Math::max));
    return times;
  }

  /** Passes each record to {@code action}, unchecked. It skips those of an impossible app. */
  public void forEach(BiConsumer<RecordKey, JsonNode> action) {
    forEach(json, action);
  }

  private static void forEach(JsonNode data, BiConsumer<RecordKey, JsonNode> action) {
    for (Map.Entry<String, JsonNode> records : data.properties()) {
      Optional<AppId> app = app(records.getKey());
      for (JsonNode record : app.isEmpty() ? List.<JsonNode>of() : records.getValue()) {
        action.accept(new RecordKey(app.get(), record.path(StoredRecord.KEY).asString("")), record);
      }
    }
  }

  /** The app whose id is the name {@code text}; empty where that is none. */
  public static Optional<AppId> app(String text) {
    return Parsing.attempt(() -> AppId.parse(text));
  }

  /** {@code changes} as they are sent. */
  public static RecordData of(Collection<Change> changes) {
    ObjectNode data = JsonNodeFactory.instance.objectNode();
    for (Change change : changes) {
      data.withArrayProperty(change.app().toString()).add(StoredRecord.toJson(change.record()));
    }
    return new RecordData(data);
  }
}
