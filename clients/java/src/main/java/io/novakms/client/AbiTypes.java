package io.novakms.client;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.bouncycastle.util.BigIntegers;

/** The elementary types that Solidity's ABI and EIP-712 share. */
final class AbiTypes {
  static final int WORD_BYTES = 32;

  private static final Pattern SIZED = Pattern.compile("(bytes|uint|int)[1-9][0-9]{0,2}");
  private static final BigInteger WORDS = BigInteger.ONE.shiftLeft(256);

  private AbiTypes() {}

  static boolean isElementary(String type) {
    return type.matches("address|bool|string|bytes") || isSized(type, "");
  }

  /**
   * Returns whether {@code type} is a valid bytesN, uintN or intN that starts with {@code kind}.
   */
  static boolean isSized(String type, String kind) {
    if (!type.startsWith(kind) || !SIZED.matcher(type).matches()) {
      return false;
    }
    int size = size(type);
    return type.startsWith("bytes") ? size <= WORD_BYTES : size <= 256 && size % 8 == 0;
  }

  /** Returns the N of bytesN, uintN or intN. */
  static int size(String type) {
    return Integer.parseInt(type.replaceAll("[a-z]", ""));
  }

  /** Encodes a value of a static elementary type in 32 bytes. */
  static byte[] word(String type, Fields value) {
    if (type.equals("address")) {
      return word(new BigInteger(1, Hex.decode(value.withHexPrefix().address())));
    }
    if (type.equals("bool")) {
      return word(value.bool() ? BigInteger.ONE : BigInteger.ZERO);
    }
    if (type.startsWith("bytes")) {
      return Arrays.copyOf(value.withHexPrefix().bytes(size(type)), WORD_BYTES);
    }
    if (type.startsWith("uint")) {
      return word(value.unsigned(size(type)));
    }
    value.require(value.integer().bitLength() < size(type), "must fit " + type);
    return word(value.integer());
  }

  static byte[] word(BigInteger number) {
    return BigIntegers.asUnsignedByteArray(WORD_BYTES, number.mod(WORDS));
  }
}
