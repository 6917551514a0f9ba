package io.novakms.crypto;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Reads a field of the wrong type as release 2.0.0 does, so that members of both releases agree on
 * each message and stored record. Jackson 3 would return the default, or throw. A new field should
 * be refused if it has the wrong type.
 */
public final class LenientJson {
  private LenientJson() {}

  /** Returns the lowest 64 bits of a number's whole part, or 0 for any other type. */
  public static long number(JsonNode json) {
    return json.isNumber() ? json.numberValue().longValue() : 0;
  }

  /** As {@link #number}, but also converts a numeric string, and {@code true} to 1. */
  public static long coerced(JsonNode json) {
    return coerced(json, 0);
  }

  /** As {@link #coerced(JsonNode)}, with another result for a value that can't be converted. */
  public static long coerced(JsonNode json, long otherwise) {
    if (json.isBoolean()) {
      return json.booleanValue(false) ? 1 : 0;
    }
    return json.isNumber() ? number(json) : json.asLong(otherwise);
  }

  /** Returns any scalar as text, including {@code null}, and an empty string for anything else. */
  public static String text(JsonNode json) {
    return json.isNull() ? "null" : json.asString("");
  }

  /** Returns the {@link #text} of each property called {@code name}, at any depth. */
  public static List<String> texts(JsonNode json, String name) {
    return json.findValues(name).stream().map(LenientJson::text).toList();
  }
}
