package io.novakms.http.guard;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Seals the response to one request for its caller, in an envelope or in a channel. */
@FunctionalInterface
interface Sealer {
  /** Returns the body that carries {@code content} in a response with {@code status}. */
  ObjectNode seal(int status, JsonNode content);

  /** Returns the part of {@code error} that a front may read. It may change its argument. */
  default ObjectNode visible(ObjectNode error) {
    return error;
  }
}
