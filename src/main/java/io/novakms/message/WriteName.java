package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Names the write that a claim is for, so that members can tell what they know of earlier attempts
 * in a {@link WriteTrace}. Nodes of release 1.0.0 ignore it.
 *
 * @param id a hash of the request's id; 0 if it has none
 * @param mark the {@linkplain io.novakms.store.DataRecord#mark mark} of the record that a plain
 *     attempt may have stored; 0 if there can be none
 */
public record WriteName(long id, long mark) {
  /** The name of an operation that is never repeated. */
  public static final WriteName NONE = new WriteName(0, 0);

  private static final String FIELD = "write";

  static WriteName of(JsonNode request) {
    JsonNode json = request.path(FIELD);
    return new WriteName(json.path("id").asLong(), json.path("mark").asLong());
  }

  void writeTo(ObjectNode request) {
    if (!equals(NONE)) {
      request.putObject(FIELD).put("id", id).put("mark", mark);
    }
  }
}
