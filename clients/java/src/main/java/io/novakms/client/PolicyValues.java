package io.novakms.client;

import java.math.BigInteger;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Validates the values of a policy, and returns their normal form. */
final class PolicyValues {
  private static final int WORD_BITS = 256;
  private static final int EXACT_BITS = 53;
  private static final BigInteger MAX_SECONDS = BigInteger.valueOf(31_622_400);
  private static final Pattern INTEGER = Pattern.compile("0x0*([0-9a-fA-F]{1,64})|0*([0-9]{1,78})");

  private PolicyValues() {}

  static JsonNode value(Fields value, String type) {
    if (type.equals("address")) {
      return StringNode.valueOf(value.address());
    }
    if (type.equals("bool")) {
      return BooleanNode.valueOf(value.bool());
    }
    if (type.equals("string")) {
      return StringNode.valueOf(value.text());
    }
    if (type.equals("bytes")) {
      return StringNode.valueOf(Hex.prefixed(value.bytes()));
    }
    if (AbiTypes.isSized(type, "bytes")) {
      return StringNode.valueOf(Hex.prefixed(value.bytes(AbiTypes.size(type))));
    }
    value.require(AbiTypes.isSized(type, "uint"), "is not allowed for " + type);
    return integer(value, AbiTypes.size(type));
  }

  static JsonNode word(Fields value) {
    return integer(value, WORD_BITS);
  }

  static JsonNode positive(Fields value) {
    JsonNode number = word(value);
    value.require(!number.asString("").equals("0"), "must be at least 1");
    return number;
  }

  /** Reads a span of time from {@code min} seconds up to a leap year. */
  static JsonNode seconds(Fields value, int min) {
    JsonNode normal = word(value);
    BigInteger seconds = new BigInteger(normal.asString(""));
    value.require(
        seconds.compareTo(BigInteger.valueOf(min)) >= 0 && seconds.compareTo(MAX_SECONDS) <= 0,
        "must be from " + min + " to " + MAX_SECONDS);
    return normal;
  }

  private static JsonNode integer(Fields value, int bits) {
    BigInteger number;
    if (value.json().isIntegralNumber()) {
      number = value.json().bigIntegerValue();
      value.require(number.bitLength() <= EXACT_BITS, "must be in quotes from 2^53 on");
    } else {
      Matcher text = INTEGER.matcher(value.json().isString() ? value.text() : "");
      value.require(text.matches(), "must be a whole number, or one in decimal or 0x text");
      number =
          text.group(1) != null ? new BigInteger(text.group(1), 16) : new BigInteger(text.group(2));
    }
    value.require(
        number.signum() >= 0 && number.bitLength() <= bits, "must be from 0 to 2^" + bits + " - 1");
    return StringNode.valueOf(number.toString());
  }

  static JsonNode set(Fields array, Function<Fields, JsonNode> element) {
    Map<String, JsonNode> sorted = new TreeMap<>(PagedKeys.ORDER);
    array.elements().stream().map(element).forEach(one -> sorted.put(Json.canonical(one), one));
    array.require(!sorted.isEmpty(), "must not be empty");
    return Json.object().arrayNode().addAll(sorted.values());
  }

  static void optional(
      ObjectNode normal, Fields parent, String name, Function<Fields, JsonNode> normalizer) {
    if (parent.json().has(name)) {
      normal.set(name, normalizer.apply(parent.get(name)));
    }
  }
}
