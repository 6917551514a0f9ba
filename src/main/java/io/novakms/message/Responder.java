package io.novakms.message;

import io.novakms.crypto.LenientJson;
import tools.jackson.databind.JsonNode;

/**
 * The process that sent a sealed response, as it stated in that response.
 *
 * @param process its random id; empty for native nodes
 * @param loss the number of its debt; 0 if it has none
 */
public record Responder(String process, long loss) {
  /** Reads the field {@code process} of a response. */
  public static Responder of(JsonNode response) {
    JsonNode field = response.path("process");
    return new Responder(
        LenientJson.text(field.path("id")), LenientJson.coerced(field.path("loss")));
  }
}
