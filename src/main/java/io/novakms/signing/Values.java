package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.config.Eip55;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Reads single values, each in one way only. Every method throws a {@link KmsException} of kind
 * BAD_REQUEST that names {@code path} where the value is not as it has to be.
 */
final class Values {
  /** The largest number of 256 bits. */
  static final BigInteger MAX_UINT256 = BigInteger.TWO.pow(256).subtract(BigInteger.ONE);

  private static final int HEX = 16;
  private static final Pattern HEX_NUMBER = Pattern.compile("0[xX][0-9a-fA-F]{1,64}");
  // No leading zeros: some languages take those for octal.
  private static final Pattern DECIMAL = Pattern.compile("0|-?[1-9][0-9]{0,77}");

  /** From here on a client that counts in doubles may have sent another number than it meant. */
  private static final BigInteger DOUBTFUL = BigInteger.TWO.pow(53);

  private Values() {}

  /** A whole number from {@code least} to {@code most}. */
  static BigInteger number(String path, JsonNode value, BigInteger least, BigInteger most) {
    BigInteger number = numberOrNull(value);
    if (number == null || number.compareTo(least) < 0 || number.compareTo(most) > 0) {
      throw refused(
          path,
          "has to be a whole number from "
              + least
              + " to "
              + most
              + ": as text, in decimal or in hex with 0x, or below 2^53 as a JSON number");
    }
    return number;
  }

  static BigInteger numberOrNull(JsonNode value) {
    if (value.isIntegralNumber()) {
      BigInteger number = value.bigIntegerValue(BigInteger.ZERO);
      return number.abs().compareTo(DOUBTFUL) < 0 ? number : null;
    }
    String text = value.isString() ? value.stringValue(null) : "";
    if (HEX_NUMBER.matcher(text).matches()) {
      return new BigInteger(text.substring(2), HEX);
    }
    return DECIMAL.matcher(text).matches() ? new BigInteger(text) : null;
  }

  /** Bytes in hex, with or without {@code 0x}. */
  static byte[] bytes(String path, JsonNode value) {
    return Parsing.attempt(() -> Hex.decode(value.stringValue(null)))
        .orElseThrow(() -> refused(path, "has to be bytes in hex"));
  }

  /** As {@link #bytes(String, JsonNode)}, where exactly {@code length} bytes are wanted. */
  static byte[] bytes(String path, JsonNode value, int length) {
    byte[] bytes = bytes(path, value);
    if (bytes.length != length) {
      throw refused(path, "has to be " + length + " bytes in hex, not " + bytes.length);
    }
    return bytes;
  }

  /**
   * Returns {@code value} unless it is text without {@code 0x}. In typed data, wallets hash such a
   * text as UTF-8 or refuse it, so reading it as hex would sign a digest that nobody expects.
   */
  static JsonNode prefixed(String path, JsonNode value) {
    String text = value.isString() ? value.stringValue(null) : "";
    if (!text.isEmpty() && !text.startsWith("0x") && !text.startsWith("0X")) {
      throw refused(path, "must be hex that starts with 0x");
    }
    return value;
  }

  /** An address. Where it is in mixed case, its checksum has to be right (EIP-55). */
  static Wallet address(String path, JsonNode value) {
    Wallet address = Wallet.of(bytes(path, value, Wallet.BYTES));
    if (Eip55.isWrong(value.stringValue(null))) {
      throw refused(path, "has a wrong checksum (EIP-55): check the address for a mistyped digit");
    }
    return address;
  }

  /** A text, in UTF-8. */
  static byte[] text(String path, JsonNode value) {
    if (!value.isString()) {
      throw refused(path, "has to be a string");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(value.stringValue(null))) {
      throw refused(path, "contains an unpaired surrogate, which is not valid Unicode");
    }
    return value.stringValue(null).getBytes(StandardCharsets.UTF_8);
  }
}
