package io.novakms.policy;

import static io.novakms.policy.PolicyValues.WORD_BYTES;

import io.novakms.policy.ValueType.Array;
import io.novakms.policy.ValueType.Tuple;
import io.novakms.signing.SignedValue;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A value in call data, which is read only when a constraint asks for it. */
final class CallValue implements SignedValue {
  private final ValueType type;
  private final byte[] data;
  private final int start;

  private CallValue(ValueType type, byte[] data, int start) {
    this.type = type;
    this.data = data;
    this.start = start;
  }

  /**
   * Returns the arguments in {@code data}; empty unless their encoding is canonical. Takes time and
   * memory in proportion to the length of the data.
   */
  static Optional<List<CallValue>> decode(Tuple parameters, byte[] data) {
    int start = FunctionSignature.SELECTOR_BYTES;
    return data.length >= start && CanonicalAbi.isEncoding(parameters, data, start)
        ? Optional.of(new CallValue(parameters, data, start).parts())
        : Optional.empty();
  }

  /** Returns the head word of an argument without decoding the rest; empty if it is missing. */
  static Optional<CallValue> head(Tuple parameters, int index, byte[] data) {
    long start = FunctionSignature.SELECTOR_BYTES + parameters.wordsBefore(index) * WORD_BYTES;
    return start + WORD_BYTES <= data.length
        ? Optional.of(new CallValue(parameters.components().get(index), data, (int) start))
        : Optional.empty();
  }

  @Override
  public BigInteger word() {
    return new BigInteger(1, data, start, WORD_BYTES);
  }

  @Override
  public byte[] content() {
    return Arrays.copyOfRange(data, start + WORD_BYTES, start + WORD_BYTES + size(start));
  }

  @Override
  public List<CallValue> parts() {
    List<CallValue> parts = new ArrayList<>();
    if (type instanceof Tuple tuple) {
      for (int i = 0; i < tuple.components().size(); i++) {
        parts.add(part(tuple.components().get(i), start, tuple.wordsBefore(i)));
      }
      return parts;
    }
    Array array = (Array) type;
    int first = array.length().isPresent() ? start : start + WORD_BYTES;
    long size = array.length().orElseGet(() -> size(start));
    for (int i = 0; i < size; i++) {
      parts.add(part(array.element(), first, i * array.element().headWords()));
    }
    return parts;
  }

  private CallValue part(ValueType part, int first, long wordsBefore) {
    int head = (int) (first + wordsBefore * WORD_BYTES);
    return new CallValue(part, data, part.isDynamic() ? first + size(head) : head);
  }

  private int size(int position) {
    return ByteBuffer.wrap(data).getInt(position + WORD_BYTES - Integer.BYTES);
  }
}
