package io.novakms.crypto;

import java.math.BigInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Ways to change bytes a little. */
public final class Flip {
  /** The order of secp256k1 (SEC 2, section 2.4.1). */
  static final BigInteger ORDER =
      new BigInteger("fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141", 16);

  private Flip() {}

  /** {@code bytes} with each bit flipped in turn. */
  public static Stream<byte[]> eachBitOf(byte[] bytes) {
    return IntStream.range(0, Byte.SIZE * bytes.length).mapToObj(bit -> oneBitOf(bytes, bit));
  }

  /** {@code bytes} with one bit flipped. */
  public static byte[] oneBitOf(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    return copy;
  }

  /** The other signature of the same text by the same key: n - s, and the other point. */
  public static byte[] twinOf(byte[] signature) {
    byte[] twin = signature.clone();
    byte[] upper = ORDER.subtract(new BigInteger(1, signature, 32, 32)).toByteArray();
    System.arraycopy(upper, upper.length - 32, twin, 32, 32);
    twin[64] ^= 1;
    return twin;
  }
}
