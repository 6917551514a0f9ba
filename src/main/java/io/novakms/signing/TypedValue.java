package io.novakms.signing;

import io.novakms.crypto.Keccak;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.util.BigIntegers;

/** A value of typed data, with the 32 bytes that EIP-712 encodes it as. Immutable. */
@SuppressWarnings("ArrayRecordComponent")
record TypedValue(byte[] encoded, byte[] content, List<TypedValue> parts) implements SignedValue {
  private static final int WORD_BYTES = 32;
  private static final byte[] NONE = {};

  /** Pads {@code word} with zeros on the right. */
  static TypedValue ofWord(byte[] word) {
    return new TypedValue(Arrays.copyOf(word, WORD_BYTES), NONE, List.of());
  }

  /** Encodes {@code number} in two's complement. */
  static TypedValue ofNumber(BigInteger number) {
    return ofWord(BigIntegers.asUnsignedByteArray(WORD_BYTES, number.and(Values.MAX_UINT256)));
  }

  static TypedValue ofContent(byte[] content) {
    return new TypedValue(Keccak.hash(content), content, List.of());
  }

  static TypedValue ofArray(List<TypedValue> elements) {
    return ofStruct(NONE, elements);
  }

  static TypedValue ofStruct(byte[] typeHash, List<TypedValue> members) {
    byte[][] words = new byte[1 + members.size()][];
    words[0] = typeHash;
    for (int i = 0; i < members.size(); i++) {
      words[1 + i] = members.get(i).encoded;
    }
    return new TypedValue(Keccak.hash(words), NONE, List.copyOf(members));
  }

  @Override
  public BigInteger word() {
    return new BigInteger(1, encoded);
  }

  @Override
  public byte[] content() {
    return content.clone();
  }
}
