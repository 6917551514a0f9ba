package io.novakms.policy;

import io.novakms.crypto.Keccak;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A canonical Solidity ABI signature, such as {@code transfer(address,uint256)}.
 *
 * @param text the signature
 * @param selector the first four bytes of its hash
 */
public record FunctionSignature(String text, int selector, ValueType.Tuple parameters) {
  static final int SELECTOR_BYTES = 4;

  static FunctionSignature of(String text, ValueType.Tuple parameters) {
    byte[] hash = Keccak.hash(text.getBytes(StandardCharsets.US_ASCII));
    return new FunctionSignature(text, ByteBuffer.wrap(hash).getInt(), parameters);
  }

  /** Returns the function's name, without its parameters. */
  public String name() {
    return text.substring(0, text.indexOf('('));
  }

  /** Returns whether {@code data} starts with this function's selector. */
  boolean isCalledBy(byte[] data) {
    return data.length >= SELECTOR_BYTES && ByteBuffer.wrap(data).getInt() == selector;
  }
}
