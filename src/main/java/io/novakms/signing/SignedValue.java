package io.novakms.signing;

import java.math.BigInteger;
import java.util.List;

/**
 * A value inside typed data or call data, exactly as it is signed. The caller knows the value's
 * type, and calls only the method that applies to it.
 */
public interface SignedValue {
  /** Returns the value that is encoded as {@code word}. */
  static SignedValue of(BigInteger word) {
    return TypedValue.ofNumber(word);
  }

  /** Returns the 32 bytes that encode a number, address, boolean or {@code bytesN}, unsigned. */
  BigInteger word();

  /** Returns a copy of the content of a {@code bytes} or {@code string}. */
  byte[] content();

  /** Returns the members of a struct or tuple, or the elements of an array, in order. */
  List<? extends SignedValue> parts();
}
