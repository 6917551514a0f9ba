package io.novakms.client;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts Java values to a token's JSON, in which a time is a number of seconds (RFC 7519). */
final class JwtClaims {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int MAX_DEPTH = 200;

  // The years 2001 to 2286 in milliseconds. As seconds, they are over 30,000 years away.
  private static final double MIN_MILLIS = 1e12;
  private static final double MAX_MILLIS = 1e13;

  private JwtClaims() {}

  /**
   * Converts {@code members}.
   *
   * @param path names the map in error messages
   * @throws IllegalArgumentException if a value has no obvious form in JSON
   */
  static ObjectNode json(String path, Map<String, ?> members) {
    return object(path, members, 0);
  }

  /**
   * Rejects a time claim that a verifier could take for one that never expires.
   *
   * @throws IllegalArgumentException if one is not a finite number, or looks like milliseconds
   */
  static void checkTimes(ObjectNode claims) {
    for (String name : List.of("exp", "nbf", "iat")) {
      JsonNode time = claims.get(name);
      if (time == null) {
        continue;
      }
      if (!time.isNumber() || !Double.isFinite(time.doubleValue(Double.NaN))) {
        String kind =
            time.isNumber() ? "Infinity" : time.getNodeType().name().toLowerCase(Locale.ROOT);
        throw new IllegalArgumentException(
            "'claims.%s' must be a finite number of seconds since 1970 or a date, not %s"
                .formatted(name, kind));
      }
      if (time.doubleValue() >= MIN_MILLIS && time.doubleValue() < MAX_MILLIS) {
        throw new IllegalArgumentException(
            "'claims.%s' must be in seconds, but %s looks like milliseconds"
                .formatted(name, Json.write(time)));
      }
    }
  }

  private static ObjectNode object(String path, Map<?, ?> members, int depth) {
    ObjectNode object = JSON.objectNode();
    members.forEach(
        (name, value) -> {
          if (object.replace("" + name, json(path + "." + name, value, depth)) != null) {
            throw new IllegalArgumentException(
                "'%s' has two keys with the text '%s'; remove one".formatted(path, name));
          }
        });
    return object;
  }

  private static JsonNode json(String path, Object value, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException("claims must not be nested over " + MAX_DEPTH + " deep");
    }
    if (value instanceof Map<?, ?> members) {
      return object(path, members, depth + 1);
    }
    if (value instanceof Object[] elements) {
      return json(path, Arrays.asList(elements), depth);
    }
    if (value instanceof Collection<?> elements) {
      ArrayNode array = JSON.arrayNode();
      elements.forEach(one -> array.add(json(path + "[" + array.size() + "]", one, depth + 1)));
      return array;
    }
    return value == null ? JSON.nullNode() : scalar(path, value);
  }

  private static JsonNode scalar(String path, Object value) {
    if (value instanceof CharSequence || value instanceof UUID) {
      return JSON.stringNode(value.toString());
    }
    if (value instanceof Boolean flag) {
      return JSON.booleanNode(flag);
    }
    if (value instanceof Instant time) {
      return JSON.numberNode(time.getEpochSecond());
    }
    if (value instanceof OffsetDateTime || value instanceof ZonedDateTime) {
      return scalar(path, Instant.from((Temporal) value));
    }
    if (value instanceof Date time) {
      return scalar(path, Instant.ofEpochMilli(time.getTime()));
    }
    if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      return DecimalNode.valueOf(new BigDecimal(number.toString()));
    }
    throw new IllegalArgumentException(
        "'%s' is a %s; use a String, Boolean, finite Number, Instant, List or Map, or pass the claims as JSON"
            .formatted(path, value.getClass().getName()));
  }
}
