package io.novakms.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * Hexadecimal as the protocol writes it: lower case, without {@code 0x}, and read in either case
 * with or without it.
 */
public final class Hex {
  /** The value of each digit, and -1 for other bytes. A backup passes through 170 MB of hex. */
  private static final int[] VALUES =
      IntStream.range(0, 256)
          .map(c -> HexFormat.isHexDigit(c) ? HexFormat.fromHexDigit(c) : -1)
          .toArray();

  private Hex() {}

  /** Lower-case hex of {@code bytes}, without a prefix. */
  public static String encode(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  /** Lower-case hex of {@code bytes}, with {@code 0x} in front. */
  public static String encodePrefixed(byte[] bytes) {
    return "0x" + encode(bytes);
  }

  /**
   * The bytes that {@code text} spells, with or without {@code 0x}, in either case.
   *
   * @throws IllegalArgumentException where {@code text} is null, has an odd number of digits or a
   *     character that is no hex digit; the message never repeats the text, which may be secret
   */
  public static byte[] decode(String text) {
    Require.that(text != null, "hex is missing");
    int from = text.startsWith("0x") || text.startsWith("0X") ? 2 : 0;
    if (text.length() % 2 != 0) {
      throw notHex();
    }
    byte[] bytes = new byte[(text.length() - from) / 2];
    // Other characters become '?'. So does a surrogate pair, which shortens the text.
    byte[] digits = text.getBytes(StandardCharsets.ISO_8859_1);
    if (digits.length != text.length() || !decode(digits, from, bytes)) {
      throw notHex();
    }
    return bytes;
  }

  /** Fills {@code bytes}, and returns false if a character is not a digit. */
  private static boolean decode(byte[] digits, int from, byte[] bytes) {
    int all = 0;
    for (int i = 0; i < bytes.length; i++) {
      int value =
          VALUES[digits[from + 2 * i] & 0xff] << 4 | VALUES[digits[from + 2 * i + 1] & 0xff];
      bytes[i] = (byte) value;
      all |= value;
    }
    return all >= 0;
  }

  private static IllegalArgumentException notHex() {
    return new IllegalArgumentException(
        "not hex: it must be an even number of the digits 0-9 and a-f");
  }

  /**
   * As {@link #decode(String)}, where exactly {@code length} bytes are wanted.
   *
   * @throws IllegalArgumentException also where the length differs
   */
  public static byte[] decode(String text, int length) {
    byte[] bytes = decode(text);
    if (bytes.length != length) {
      throw new IllegalArgumentException(
          "hex of " + length + " bytes is needed, not of " + bytes.length);
    }
    return bytes;
  }
}
