package io.novakms.policy;

import io.novakms.signing.SignedValue;
import java.math.BigInteger;
import java.util.List;

/** The first or the last 16 bytes of a {@code bytes32}, as a {@code uint128}. */
record HalfWord(BigInteger word) implements SignedValue {
  private static final int BITS = 128;

  /** Returns the high and the low half of {@code whole}. */
  static List<HalfWord> of(BigInteger whole) {
    BigInteger high = whole.shiftRight(BITS);
    return List.of(new HalfWord(high), new HalfWord(whole.subtract(high.shiftLeft(BITS))));
  }

  @Override
  public byte[] content() {
    return new byte[0];
  }

  @Override
  public List<SignedValue> parts() {
    return List.of();
  }
}
