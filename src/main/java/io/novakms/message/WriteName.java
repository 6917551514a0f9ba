package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.crypto.MasterSecret;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Names the write that a claim is for, so that members can tell what they know of earlier attempts
 * in a {@link WriteTrace}.
 *
 * @param id a hash of the request's id; 0 if it has none
 * @param mark the {@linkplain io.novakms.store.DataRecord#mark mark} of the record that a plain
 *     attempt may have stored; 0 if there can be none
 * @param earlierMarks the marks of that record under earlier generations of the master secret
 */
public record WriteName(long id, long mark, List<Long> earlierMarks) {
  /** The name of an operation that is never repeated. */
  public static final WriteName NONE = new WriteName(0, 0, List.of());

  private static final String FIELD = "write";
  private static final String EARLIER_MARKS = "earlier_marks";

  /** Copies the list. */
  public WriteName {
    earlierMarks = List.copyOf(earlierMarks);
  }

  static WriteName of(JsonNode request) {
    JsonNode json = request.path(FIELD);
    List<Long> earlier =
        json.path(EARLIER_MARKS)
            .valueStream()
            .limit(MasterSecret.MAX_GENERATION)
            .map(LenientJson::coerced)
            .toList();
    return new WriteName(
        LenientJson.coerced(json.path("id")), LenientJson.coerced(json.path("mark")), earlier);
  }

  void writeTo(ObjectNode request) {
    if (!equals(NONE)) {
      ObjectNode json = request.putObject(FIELD).put("id", id).put("mark", mark);
      earlierMarks.forEach(earlier -> json.withArrayProperty(EARLIER_MARKS).add(earlier));
    }
  }
}
