package io.novakms.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * A JSON value with its path. Each accessor throws an {@link IllegalArgumentException} that names
 * the path if the value has another form.
 */
record Fields(String path, JsonNode json) {
  private static final Pattern HEX = Pattern.compile("0x[0-9a-fA-F]*");
  private static final Pattern QUANTITY =
      Pattern.compile("0[xX][0-9a-fA-F]{1,64}|0|-?[1-9][0-9]{0,77}");

  Fields get(String name) {
    return new Fields(path.isEmpty() ? name : path + "." + name, json.path(name));
  }

  /** Returns whether this value is there and not null. */
  boolean isPresent() {
    return !json.isMissingNode() && !json.isNull();
  }

  /** Returns the names of this object's members. */
  List<String> names() {
    require(json.isObject(), "must be a JSON object");
    return List.copyOf(json.propertyNames());
  }

  /** Requires an object with no other members than {@code known}. */
  Fields only(List<String> known) {
    for (String name : names()) {
      get(name).require(known.contains(name), "is unknown; use " + String.join(", ", known));
    }
    return this;
  }

  List<Fields> elements() {
    require(json.isArray(), "must be an array");
    List<Fields> elements = new ArrayList<>();
    json.forEach(element -> elements.add(new Fields(path + "[" + elements.size() + "]", element)));
    return elements;
  }

  String text() {
    require(json.isString(), "must be a string");
    require(
        StandardCharsets.UTF_8.newEncoder().canEncode(json.stringValue(null)),
        "must not contain half of a surrogate pair");
    return json.stringValue(null);
  }

  byte[] utf8() {
    return text().getBytes(StandardCharsets.UTF_8);
  }

  boolean bool() {
    require(json.isBoolean(), "must be true or false");
    return json.booleanValue();
  }

  /** Returns the bytes of hex that starts with 0x. */
  byte[] bytes() {
    String hex = text();
    require(HEX.matcher(hex).matches() && hex.length() % 2 == 0, "must be bytes in hex with 0x");
    return Hex.decode(hex);
  }

  byte[] bytes(int length) {
    byte[] bytes = bytes();
    require(bytes.length == length, "must have " + length + " bytes, not " + bytes.length);
    return bytes;
  }

  /** Returns this value with 0x before it, for fields in which a node does not require that. */
  Fields withHexPrefix() {
    return json.isString()
        ? new Fields(
            path, StringNode.valueOf("0x" + json.stringValue(null).replaceFirst("^0[xX]", "")))
        : this;
  }

  /** Returns an address in lower case. Mixed case must pass EIP-55. */
  String address() {
    String address = Hex.prefixed(bytes(20));
    require(Wallets.hasValidCase(text()), "has a wrong EIP-55 checksum; check it for a typo");
    return address;
  }

  /** Returns a JSON integer, or one in decimal or 0x text. */
  BigInteger integer() {
    if (json.isIntegralNumber()) {
      return json.bigIntegerValue();
    }
    String text = json.isString() ? json.stringValue(null) : "";
    require(QUANTITY.matcher(text).matches(), "must be a whole number");
    return text.regionMatches(true, 0, "0x", 0, 2)
        ? new BigInteger(text.substring(2), 16)
        : new BigInteger(text);
  }

  BigInteger unsigned(int bits) {
    BigInteger number = integer();
    require(
        number.signum() >= 0 && number.bitLength() <= bits, "must be from 0 to 2^" + bits + " - 1");
    return number;
  }

  void require(boolean condition, String requirement) {
    if (!condition) {
      throw invalid(requirement);
    }
  }

  IllegalArgumentException invalid(String requirement) {
    return new IllegalArgumentException(
        "'" + path + "' " + (json.isMissingNode() ? "is missing" : requirement));
  }
}
