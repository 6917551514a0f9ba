package io.novakms.cli;

import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Reads the values of a node's response. A value of another type counts as empty. */
public final class Json {
  private Json() {}

  /** Returns the texts of an array. */
  public static List<String> texts(JsonNode array) {
    return array.valueStream().map(value -> value.asString("")).toList();
  }

  /** Returns the texts of an array, separated by commas. */
  public static String joined(JsonNode array) {
    return String.join(", ", texts(array));
  }

  /** Returns the bytes of a field in Base64, which {@code response} must have. */
  public static byte[] bytes(JsonNode response, String field) {
    return Base64.getDecoder().decode(response.required(field).asString(""));
  }
}
