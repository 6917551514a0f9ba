package io.novakms.signing;

import java.math.BigInteger;

/** A secp256k1 signature as transactions and authorizations encode it. */
record SignatureParts(BigInteger yParity, BigInteger r, BigInteger s) {
  /** What {@code v} adds to the parity in signatures of messages. */
  static final int V_OFFSET = 27;

  private static final int WORD_BYTES = 32;

  /** Splits 65 bytes: r, s, and a v of 27 or 28. */
  static SignatureParts of(byte[] signature) {
    return new SignatureParts(
        BigInteger.valueOf(signature[2 * WORD_BYTES] - V_OFFSET),
        new BigInteger(1, signature, 0, WORD_BYTES),
        new BigInteger(1, signature, WORD_BYTES, WORD_BYTES));
  }
}
