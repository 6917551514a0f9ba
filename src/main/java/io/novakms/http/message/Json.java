package io.novakms.http.message;

import io.novakms.crypto.JsonMappers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/**
 * How answers are written: the components of a record become {@code snake_case} fields, an unknown
 * value is null. One mapper of the application's own, so that every server gives the same bytes.
 */
public final class Json {
  private static final JsonMapper MAPPER =
      JsonMappers.builder(JsonMappers.factory())
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .build();

  private Json() {}

  /** The UTF-8 bytes of {@code answer}. */
  public static byte[] bytes(Object answer) {
    return MAPPER.writeValueAsBytes(answer);
  }

  /** {@code answer} as it goes into an envelope. */
  public static JsonNode tree(Object answer) {
    return MAPPER.valueToTree(answer);
  }
}
