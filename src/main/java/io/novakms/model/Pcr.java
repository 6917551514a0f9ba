package io.novakms.model;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A platform configuration register of a Nitro enclave: the SHA-384 of a part of what runs in it.
 *
 * @param hex 96 lower-case hex digits, without prefix
 */
public record Pcr(String hex) {
  /** Length of a register in bytes. */
  public static final int BYTES = 48;

  private static final String ZERO = "0".repeat(2 * BYTES);

  /** Brings {@code hex} to its canonical form. */
  public Pcr {
    hex = Hex.encode(Hex.decode(hex, BYTES));
  }

  /** The register that holds these 48 {@code bytes}. */
  public static Pcr of(byte[] bytes) {
    return new Pcr(Hex.encode(bytes));
  }

  /** Returns the register of an enclave that has measured {@code parts} as one run of bytes. */
  public static Pcr measuring(ByteBuffer... parts) {
    try {
      MessageDigest sha384 = MessageDigest.getInstance("SHA-384");
      for (ByteBuffer part : parts) {
        sha384.update(part.duplicate());
      }
      byte[] hash = sha384.digest();
      // A register starts as zeros, and is extended by the hash.
      sha384.update(new byte[BYTES]);
      return of(sha384.digest(hash));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-384", e);
    }
  }

  /** Whether nothing was measured into it; in debug mode that is so for the whole image. */
  public boolean isZero() {
    return hex.equals(ZERO);
  }

  /** The hex digits; a register is public. */
  @Override
  public String toString() {
    return hex;
  }
}
