package io.novakms.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Hexadecimal as the protocol writes it: lower case, without {@code 0x}, and read in either case
 * with or without it.
 */
public final class Hex {
  // A request passes through a kilobyte of hex. HexFormat of Java 17 appends digit by digit.
  private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private Hex() {}

  /** Lower-case hex of {@code bytes}, without a prefix. */
  public static String encode(byte[] bytes) {
    byte[] text = new byte[Math.multiplyExact(2, bytes.length)];
    for (int i = 0; i < bytes.length; i++) {
      text[2 * i] = DIGITS[bytes[i] >> 4 & 0xf];
      text[2 * i + 1] = DIGITS[bytes[i] & 0xf];
    }
    return new String(text, StandardCharsets.ISO_8859_1);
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
    if (text == null) {
      throw new IllegalArgumentException("hex is missing");
    }
    int from = text.startsWith("0x") || text.startsWith("0X") ? 2 : 0;
    if (text.length() % 2 != 0) {
      throw notHex();
    }
    byte[] bytes = new byte[(text.length() - from) / 2];
    try {
      for (int i = 0, at = from; i < bytes.length; i++, at += 2) {
        int high = HexFormat.fromHexDigit(text.charAt(at));
        bytes[i] = (byte) (high << 4 | HexFormat.fromHexDigit(text.charAt(at + 1)));
      }
    } catch (NumberFormatException e) {
      throw notHex();
    }
    return bytes;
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
