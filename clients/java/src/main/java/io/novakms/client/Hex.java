package io.novakms.client;

import java.util.HexFormat;

/** Hex as the protocol has it: written in lower case, read in either, with or without 0x. */
final class Hex {
  private Hex() {}

  static String encode(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  static String prefixed(byte[] bytes) {
    return "0x" + encode(bytes);
  }

  /**
   * Reads {@code text}.
   *
   * @throws IllegalArgumentException where it is no hex
   */
  static byte[] decode(String text) {
    if (text == null) {
      throw new IllegalArgumentException("hex is missing");
    }
    boolean hasPrefix = text.startsWith("0x") || text.startsWith("0X");
    return HexFormat.of().parseHex(hasPrefix ? text.substring(2) : text);
  }
}
