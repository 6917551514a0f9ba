package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.config.Eip55;
import io.novakms.crypto.CanonicalJson;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and normalizes the values of a policy. Every reader throws a {@link KmsException} of kind
 * BAD_REQUEST that names the path of a malformed value.
 */
final class PolicyValues {
  static final int WORD_BYTES = 32;
  static final int WORD_BITS = 256;

  /** JSON numbers with more bits lose digits in languages that parse them as doubles. */
  private static final int SAFE_NUMBER_BITS = 53;

  private static final BigInteger MAX_SECONDS = BigInteger.valueOf(31_622_400);
  private static final Pattern DECIMAL = Pattern.compile("(?=[0-9])0*+([0-9]{0,78})");
  private static final Pattern HEX_NUMBER = Pattern.compile("0x(?=.)0*+([0-9a-fA-F]{0,64})");
  private static final Pattern HEX = Pattern.compile("0x[0-9a-fA-F]*+");

  private PolicyValues() {}

  /** Reads the required integer {@code name}, from 0 to 2^256 - 1. */
  static BigInteger integer(StrictFields fields, String name) {
    return integer(fields.path(name), fields.get(name), WORD_BITS);
  }

  /** Reads the required integer {@code name}, from 1 to 2^256 - 1. */
  static BigInteger positive(StrictFields fields, String name) {
    BigInteger number = integer(fields, name);
    if (number.signum() == 0) {
      throw refused(fields.path(name), "must be at least 1");
    }
    return number;
  }

  /** Reads a number of seconds, from {@code min} to 366 days. */
  static BigInteger seconds(String path, JsonNode value, int min) {
    BigInteger seconds = integer(path, value, WORD_BITS);
    if (seconds.compareTo(BigInteger.valueOf(min)) < 0 || seconds.compareTo(MAX_SECONDS) > 0) {
      throw refused(path, "must be from " + min + " to " + MAX_SECONDS + ", which is 366 days");
    }
    return seconds;
  }

  static Optional<BigInteger> optionalInteger(StrictFields fields, String name, int bits) {
    return fields.optional(name, (path, value) -> integer(path, value, bits));
  }

  /** Reads an unsigned integer of at most {@code bits} bits. */
  static BigInteger integer(String path, JsonNode value, int bits) {
    BigInteger number = integerOrNull(value);
    if (number == null || number.signum() < 0 || number.bitLength() > bits) {
      throw refused(
          path,
          "must be an integer from 0 to 2^"
              + bits
              + " - 1: a JSON number below 2^53, decimal text, or hex text with 0x");
    }
    return number;
  }

  private static BigInteger integerOrNull(JsonNode value) {
    if (value.isIntegralNumber()) {
      BigInteger number = value.bigIntegerValue(BigInteger.ZERO);
      return number.bitLength() > SAFE_NUMBER_BITS ? null : number;
    }
    String text = value.isString() ? value.stringValue(null) : "";
    Matcher hex = HEX_NUMBER.matcher(text);
    if (hex.matches()) {
      return new BigInteger("0" + hex.group(1), 16);
    }
    Matcher decimal = DECIMAL.matcher(text);
    return decimal.matches() ? new BigInteger("0" + decimal.group(1)) : null;
  }

  /** Reads exactly {@code bytes} bytes, and returns them in lower case with {@code 0x}. */
  static String hex(String path, JsonNode value, int bytes) {
    String text = value.isString() ? value.stringValue(null) : "";
    if (text.length() != 2 + 2 * bytes || !HEX.matcher(text).matches()) {
      throw refused(path, "must be 0x followed by " + 2 * bytes + " hex digits");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  /** Reads any number of bytes, and returns them in lower case with {@code 0x}. */
  static String hex(String path, JsonNode value) {
    String text = value.isString() ? value.stringValue(null) : "";
    if (text.length() % 2 != 0 || !HEX.matcher(text).matches()) {
      throw refused(path, "must be 0x followed by an even number of hex digits");
    }
    return text(path, value).toLowerCase(Locale.ROOT);
  }

  /** Reads the optional set {@code name} of values of {@code bytes} bytes; empty if absent. */
  static List<String> hexSet(StrictFields fields, String name, int bytes) {
    return fields.has(name)
        ? set(fields, name, (path, value) -> hex(path, value, bytes), PolicyValues::asText)
        : List.of();
  }

  static Wallet address(String path, JsonNode value) {
    Wallet address = new Wallet(hex(path, value, Wallet.BYTES));
    if (Eip55.isWrong(value.stringValue(null))) {
      throw refused(path, "has a wrong checksum (EIP-55): check the address for a typing error");
    }
    return address;
  }

  /** Reads the required, non-empty text {@code name}. */
  static String text(StrictFields fields, String name) {
    if (fields.text(name).isEmpty()) {
      throw refused(fields.path(name), "must not be empty");
    }
    return text(fields.path(name), fields.get(name));
  }

  /** Reads a text, which may be empty. */
  static String text(String path, JsonNode value) {
    String text = value.stringValue(null);
    if (text != null && text.length() > Policy.MAX_BYTES) {
      throw tooLarge();
    }
    if (text == null || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw refused(path, "must be text without lone surrogates");
    }
    return text;
  }

  /**
   * Reads the required, non-empty array {@code name} as a set.
   *
   * @param reader parses an element, given its path
   * @param normalForm returns the normal form of a parsed element
   * @return the distinct elements, sorted by the UTF-8 bytes of their canonical JSON
   */
  static <T> List<T> set(
      StrictFields fields,
      String name,
      BiFunction<String, JsonNode, T> reader,
      Function<T, JsonNode> normalForm) {
    JsonNode array = fields.get(name);
    if (!array.isArray() || array.isEmpty()) {
      throw refused(fields.path(name), "must be an array with at least one element");
    }
    SortedMap<byte[], T> set = new TreeMap<>(Arrays::compareUnsigned);
    int bytes = 0;
    for (int i = 0; i < array.size(); i++) {
      T element = reader.apply(fields.path(name) + "[" + i + "]", array.get(i));
      byte[] canonical = CanonicalJson.encode(normalForm.apply(element));
      if (set.putIfAbsent(canonical, element) == null) {
        bytes += canonical.length;
      }
      if (bytes > Policy.MAX_BYTES) {
        throw tooLarge();
      }
    }
    return List.copyOf(set.values());
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns the JSON text of an integer, an address or normalized hex. */
  static JsonNode asText(Object value) {
    return JsonNodeFactory.instance.stringNode(value.toString());
  }

  static <T> ArrayNode array(List<T> elements, Function<T, JsonNode> normalForm) {
    return JsonNodeFactory.instance.arrayNode().addAll(elements.stream().map(normalForm).toList());
  }

  /** Adds {@code texts} to {@code json} as the array {@code name}, unless there are none. */
  static ObjectNode putAll(ObjectNode json, String name, List<String> texts) {
    return texts.isEmpty() ? json : json.set(name, array(texts, PolicyValues::asText));
  }

  static KmsException tooLarge() {
    return refused("policy", "must have at most " + Policy.MAX_BYTES + " bytes in normal form");
  }
}
