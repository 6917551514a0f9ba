package io.novakms.crypto;

import java.math.BigInteger;
import org.bouncycastle.util.BigIntegers;

/** The arithmetic behind a {@link SigningAlgorithm}. Keeps no key. */
interface SigningScheme {
  /** How many bytes of HKDF output a private key on a curve takes beyond those of the order. */
  int EXTRA_MATERIAL_BYTES = 16;

  /** How many bytes of HKDF output a private key is made of. */
  int materialBytes();

  /** The private key that {@code material} makes: a new array. */
  default byte[] privateKey(byte[] material) {
    return material.clone();
  }

  /** The public key of {@code privateKey}, as {@link SigningKey#publicKey} gives it. */
  byte[] publicKey(byte[] privateKey);

  /** See {@link SigningKey#sign}. */
  byte[] sign(byte[] input, byte[] privateKey);

  /** See {@link SigningKey#signDigest}. */
  default byte[] signDigest(byte[] digest, byte[] privateKey) {
    return sign(digest, privateKey);
  }

  /** Throws an {@link IllegalArgumentException} unless {@code digest} has {@code length} bytes. */
  static void requireDigest(byte[] digest, int length) {
    if (digest.length != length) {
      throw new IllegalArgumentException(
          "a digest must have " + length + " bytes, not " + digest.length);
    }
  }

  /**
   * A private key from 1 to {@code order} - 1. With 16 bytes more than the order has, no key is
   * noticeably likelier than another.
   */
  static byte[] scalar(byte[] material, BigInteger order) {
    BigInteger most = order.subtract(BigInteger.ONE);
    return BigIntegers.asUnsignedByteArray(
        BigIntegers.getUnsignedByteLength(order),
        new BigInteger(1, material).mod(most).add(BigInteger.ONE));
  }
}
