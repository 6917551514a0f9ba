package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.UUID;

/** Converts Java values to a token's JSON, in which a time is a number of seconds (RFC 7519). */
final class JwtClaims {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int MAX_DEPTH = 200;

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

  private static ObjectNode object(String path, Map<?, ?> members, int depth) {
    ObjectNode object = JSON.objectNode();
    members.forEach((name, value) -> object.set("" + name, json(path + "." + name, value, depth)));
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
      return JSON.textNode(value.toString());
    }
    if (value instanceof Boolean flag) {
      return JSON.booleanNode(flag);
    }
    if (value instanceof Instant time) {
      return JSON.numberNode(time.getEpochSecond());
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
