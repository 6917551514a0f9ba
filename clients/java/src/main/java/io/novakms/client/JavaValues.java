package io.novakms.client;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts Java values to the JSON that nodes read: large numbers as text, bytes as 0x hex. */
final class JavaValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int EXACT_BITS = 53;
  private static final int MAX_DIGITS = 78;
  private static final int MAX_DEPTH = 200;

  private JavaValues() {}

  /**
   * Converts {@code value}.
   *
   * @param path names the value in error messages
   * @throws IllegalArgumentException if it contains a fraction or an object of an unknown class
   */
  static JsonNode json(String path, Object value) {
    return json(path, value, 0);
  }

  private static JsonNode json(String path, Object value, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException("values must not be nested over " + MAX_DEPTH + " deep");
    }
    if (value == null) {
      return JSON.nullNode();
    }
    if (value instanceof Map<?, ?> map) {
      ObjectNode object = JSON.objectNode();
      map.forEach(
          (name, member) -> object.set("" + name, json(path + "." + name, member, depth + 1)));
      return object;
    }
    if (value instanceof JsonNode tree) {
      return tree(path, tree, depth);
    }
    if (value instanceof byte[] bytes) {
      return JSON.stringNode(Hex.prefixed(bytes));
    }
    if (value instanceof Collection<?> elements) {
      return json(path, elements.toArray(), depth);
    }
    if (value.getClass().isArray()) {
      ArrayNode array = JSON.arrayNode();
      for (int i = 0; i < Array.getLength(value); i++) {
        array.add(json(path + "[" + i + "]", Array.get(value, i), depth + 1));
      }
      return array;
    }
    return scalar(path, value);
  }

  private static JsonNode tree(String path, JsonNode tree, int depth) {
    if (tree.isObject()) {
      ObjectNode object = JSON.objectNode();
      tree.propertyNames()
          .forEach(name -> object.set(name, json(path + "." + name, tree.get(name), depth + 1)));
      return object;
    }
    if (tree.isArray()) {
      ArrayNode array = JSON.arrayNode();
      tree.forEach(element -> array.add(json(path + "[" + array.size() + "]", element, depth + 1)));
      return array;
    }
    return tree.isIntegralNumber() ? number(tree.bigIntegerValue()) : tree;
  }

  private static JsonNode scalar(String path, Object value) {
    if (value instanceof CharSequence) {
      return JSON.stringNode(value.toString());
    }
    if (value instanceof Boolean flag) {
      return JSON.booleanNode(flag);
    }
    if (value instanceof BigInteger number) {
      return number(number);
    }
    if (value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      return number(BigInteger.valueOf(((Number) value).longValue()));
    }
    if (value instanceof BigDecimal decimal) {
      BigDecimal plain = decimal.stripTrailingZeros();
      if (plain.scale() > 0 || (long) plain.precision() - plain.scale() > MAX_DIGITS) {
        throw new IllegalArgumentException(
            "'" + path + "' must be a whole number of at most 256 bits, not " + decimal);
      }
      return number(plain.toBigInteger());
    }
    throw new IllegalArgumentException(
        "'%s' is a %s; use a String, Boolean, Integer, Long, BigInteger, byte[], List or Map"
            .formatted(path, value.getClass().getName()));
  }

  private static JsonNode number(BigInteger number) {
    return number.abs().bitLength() <= EXACT_BITS
        ? JSON.numberNode(number.longValue())
        : JSON.stringNode(number.toString());
  }
}
