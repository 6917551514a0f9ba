package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.util.Comparator;
import tools.jackson.databind.JsonNode;

/**
 * The kinds of calls, by what a node waits for. Each kind has its own queue and its own usual time,
 * so that calls which wait for other nodes say nothing about the rest, and do not delay it.
 */
enum Lane {
  /** Uses a key, for which a node needs nobody. */
  KEY,
  /** Reads a node's own copy. Only an absence needs other nodes. */
  OWN_COPY,
  /** Reads what a majority confirms. */
  READ,
  /** Writes a value or charges a budget. */
  CHANGE;

  /** Returns the lane of a request. A batch has the last lane of any of its operations. */
  static Lane of(Request request) {
    if (request.hasEffect()) {
      return CHANGE;
    }
    if (request.method().equals("GET")) {
      return request.route().endsWith(Consistency.OWN_COPY.query()) ? OWN_COPY : READ;
    }
    return request.operations().stream().map(Lane::of).max(Comparator.naturalOrder()).orElse(KEY);
  }

  private static Lane of(JsonNode operation) {
    if (operation.path("op").asString("").equals("get")) {
      return operation.has("local") ? OWN_COPY : READ;
    }
    return operation.has("usage") ? READ : KEY;
  }
}
