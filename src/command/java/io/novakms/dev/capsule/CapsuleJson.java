package io.novakms.dev.capsule;

import io.novakms.model.Require;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads requests as the runtime does. A refusal is an {@link IllegalArgumentException}. */
final class CapsuleJson {
  private CapsuleJson() {}

  /** Returns the text in {@code field}, which is required. */
  static String text(JsonNode json, String field) {
    Require.that(json.has(field), "missing field `" + field + "`");
    String text = json.get(field).stringValue(null);
    Require.that(text != null, field + " must be a string");
    boolean isWellFormed = StandardCharsets.UTF_8.newEncoder().canEncode(text);
    Require.that(isWellFormed, field + " holds half of a surrogate pair");
    return text;
  }

  /** Returns the number in {@code field}, or {@code otherwise} if the field is missing. */
  static long number(JsonNode request, String field, long otherwise) {
    JsonNode number = request.path(field);
    if (number.isMissingNode()) {
      return otherwise;
    }
    Require.that(
        number.isIntegralNumber() && number.canConvertToLong() && number.longValue(0) >= 0,
        field + " must be a whole number that is not negative");
    return number.longValue(0);
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
