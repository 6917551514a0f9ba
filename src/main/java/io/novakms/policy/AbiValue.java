package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value in a {@code one_of} constraint.
 *
 * @param json its normal form
 * @param word its ABI encoding, which EIP-712 shares, as an unsigned number
 */
public record AbiValue(JsonNode json, BigInteger word) {
  private static final Pattern UINT = Pattern.compile("uint([0-9]+)");
  private static final Pattern BYTES = Pattern.compile("bytes([0-9]+)");

  static AbiValue parse(String path, JsonNode value, String type) {
    OptionalInt bits = unsignedBits(type);
    if (bits.isPresent()) {
      BigInteger number = PolicyValues.integer(path, value, bits.getAsInt());
      return new AbiValue(PolicyValues.asText(number), number);
    }
    OptionalInt bytes = size(BYTES, type);
    if (bytes.isPresent()) {
      int padding = PolicyValues.WORD_BYTES - bytes.getAsInt();
      return ofHex(PolicyValues.hex(path, value, bytes.getAsInt()), padding);
    }
    if (type.equals("address")) {
      return ofHex(PolicyValues.address(path, value).address(), 0);
    }
    if (!type.equals("bool")) {
      throw refused(path, "is not allowed: 'one_of' applies to address, uintN, bytesN and bool");
    }
    if (!value.isBoolean()) {
      throw refused(path, "must be true or false");
    }
    return new AbiValue(value, value.booleanValue() ? BigInteger.ONE : BigInteger.ZERO);
  }

  /** Returns N if {@code type} is {@code uintN}. */
  static OptionalInt unsignedBits(String type) {
    return size(UINT, type);
  }

  private static OptionalInt size(Pattern sized, String type) {
    Matcher matcher = sized.matcher(type);
    return matcher.matches()
        ? OptionalInt.of(Integer.parseInt(matcher.group(1)))
        : OptionalInt.empty();
  }

  private static AbiValue ofHex(String hex, int rightPaddingBytes) {
    BigInteger word = new BigInteger(hex.substring(2), 16).shiftLeft(Byte.SIZE * rightPaddingBytes);
    return new AbiValue(PolicyValues.asText(hex), word);
  }
}
