package io.novakms.config;

import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.bouncycastle.jcajce.provider.digest.Keccak;

/** The checksum that the case of an address's letters is (EIP-55). */
public final class Eip55 {
  private static final int UPPER_FROM = 8;

  private Eip55() {}

  /**
   * Whether {@code address} has a checksum, which is letters of both cases, and another one than
   * its digits demand: one of them is mistyped.
   *
   * @param address 40 hex digits, with or without {@code 0x}
   */
  public static boolean isWrong(String address) {
    String digits = address.substring(address.length() - 2 * Wallet.BYTES);
    String lower = digits.toLowerCase(Locale.ROOT);
    boolean has = !digits.equals(lower) && !digits.equals(digits.toUpperCase(Locale.ROOT));
    return has && !digits.equals(checksummed(lower));
  }

  /** Returns 40 lower-case hex digits in the case of their checksum. */
  static String checksummed(String lower) {
    byte[] hash = new Keccak.Digest256().digest(lower.getBytes(StandardCharsets.US_ASCII));
    StringBuilder sum = new StringBuilder();
    for (int i = 0; i < lower.length(); i++) {
      int nibble = (hash[i / 2] >> (i % 2 == 0 ? 4 : 0)) & 0xf;
      char digit = lower.charAt(i);
      sum.append(nibble >= UPPER_FROM ? Character.toUpperCase(digit) : digit);
    }
    return sum.toString();
  }
}
