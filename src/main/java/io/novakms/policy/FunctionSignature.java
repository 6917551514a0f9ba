package io.novakms.policy;

import io.novakms.crypto.Keccak;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A canonical Solidity ABI signature, such as {@code transfer(address,uint256)}.
 *
 * @param text the signature
 * @param parameters its top-level parameters
 */
public record FunctionSignature(String text, List<Parameter> parameters) {
  static final int SELECTOR_BYTES = 4;

  /**
   * A top-level parameter.
   *
   * @param type its canonical type
   * @param offset the position of its head in the call data, in bytes, including the selector
   */
  public record Parameter(String type, long offset) {}

  /** Returns whether {@code data} starts with this function's selector. */
  boolean isCalledBy(byte[] data) {
    byte[] hash = Keccak.hash(text.getBytes(StandardCharsets.US_ASCII));
    return data.length >= SELECTOR_BYTES
        && Arrays.equals(hash, 0, SELECTOR_BYTES, data, 0, SELECTOR_BYTES);
  }
}
