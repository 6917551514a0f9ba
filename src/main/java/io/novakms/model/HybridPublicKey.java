package io.novakms.model;

import java.util.Arrays;

/**
 * A public key of the KEM MLKEM1024-P384: an ML-KEM-1024 encapsulation key, followed by an
 * uncompressed P-384 point (protocol, section 21). Both are checked when it is built.
 */
public final class HybridPublicKey {
  /** The length of a key, which is also that of an encapsulation for it. */
  public static final int BYTES = 1665;

  private static final int COEFFICIENT_BYTES = 1536;
  private static final int MODULUS = 3329;

  private final byte[] bytes;

  private HybridPublicKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the key with this encoding.
   *
   * @throws IllegalArgumentException if either part is not a valid public key
   */
  public static HybridPublicKey of(byte[] encoded) {
    byte[] bytes = encoded.clone();
    pointOf(bytes);
    // FIPS 203, section 7.2: each three bytes hold two coefficients of 12 bits.
    for (int i = 0; i < COEFFICIENT_BYTES; i += 3) {
      int pair = bytes[i] & 0xff | (bytes[i + 1] & 0xff) << 8 | (bytes[i + 2] & 0xff) << 16;
      Require.that(
          (pair & 0xfff) < MODULUS && pair >> 12 < MODULUS, "not an ML-KEM-1024 public key");
    }
    return new HybridPublicKey(bytes);
  }

  /**
   * Reads the Base64url form.
   *
   * @throws IllegalArgumentException if it is not a valid key
   */
  public static HybridPublicKey parse(String text) {
    return of(Base64Url.decode(text));
  }

  /**
   * Returns the P-384 point that ends a key or an encapsulation.
   *
   * @throws IllegalArgumentException if the length is wrong, or the point is not on the curve
   */
  public static TeePublicKey pointOf(byte[] encoded) {
    Require.that(encoded.length == BYTES, "MLKEM1024-P384 needs " + BYTES + " bytes");
    return TeePublicKey.of(Arrays.copyOfRange(encoded, BYTES - TeePublicKey.SEC1_BYTES, BYTES));
  }

  /** Returns a copy of the encoding. */
  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof HybridPublicKey key && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns the key in Base64url, as it is sent. */
  @Override
  public String toString() {
    return Base64Url.encode(bytes);
  }
}
