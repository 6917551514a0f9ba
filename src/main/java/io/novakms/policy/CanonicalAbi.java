package io.novakms.policy;

import static io.novakms.policy.PolicyValues.WORD_BYTES;

import io.novakms.policy.ValueType.Array;
import io.novakms.policy.ValueType.Atom;
import io.novakms.policy.ValueType.Tuple;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Checks that call data is the canonical ABI encoding of some values, possibly followed by other
 * bytes. Otherwise a contract could read other values than the node checked.
 *
 * <p>In a canonical encoding every offset points to the first byte that is still unused, so one
 * pass decides, and no byte is visited twice. The pass does not recurse, because a signature can
 * nest thousands of arrays.
 */
final class CanonicalAbi {
  private final byte[] data;
  private final Deque<Sequence> open = new ArrayDeque<>();

  /** The position of the first byte that no value has claimed. */
  private long unused;

  /** A tuple or an array whose parts are being checked. */
  private static final class Sequence {
    private final ValueType type;
    private final long size;
    private final int start;
    private int index;
    private long head;

    Sequence(ValueType type, long size, int start) {
      this.type = type;
      this.size = size;
      this.start = start;
      this.head = start;
    }

    ValueType next() {
      int current = index++;
      return type instanceof Tuple tuple
          ? tuple.components().get(current)
          : ((Array) type).element();
    }
  }

  private CanonicalAbi(byte[] data, int start) {
    this.data = data;
    this.unused = start;
  }

  /** Returns whether {@code data} has a canonical encoding of {@code type} at {@code start}. */
  static boolean isEncoding(Tuple type, byte[] data, int start) {
    CanonicalAbi check = new CanonicalAbi(data, start);
    boolean isCanonical = check.claim(type);
    while (isCanonical && !check.open.isEmpty()) {
      isCanonical = check.step(check.open.peek());
    }
    return isCanonical;
  }

  private boolean step(Sequence sequence) {
    if (sequence.index == sequence.size) {
      open.pop();
      return true;
    }
    ValueType part = sequence.next().unwrapped();
    int head = (int) sequence.head;
    sequence.head += part.headWords() * WORD_BYTES;
    if (part.isDynamic()) {
      return size(head) == unused - sequence.start && claim(part);
    }
    if (part instanceof Atom atom) {
      return isPadded(atom, head);
    }
    open.push(new Sequence(part, fixedSize(part), head));
    return true;
  }

  /** Claims the unused bytes for a value. The parts of a tuple or an array are checked later. */
  private boolean claim(ValueType type) {
    if (type instanceof Tuple tuple) {
      int size = tuple.components().size();
      return claimHeads(tuple, size, tuple.wordsBefore(size));
    }
    long size = type instanceof Array array ? array.length().orElse(-1) : -1;
    if (size < 0) {
      if (!take(1)) {
        return false;
      }
      size = size((int) unused - WORD_BYTES);
    }
    if (size < 0) {
      return false;
    }
    if (type instanceof Array array) {
      return claimHeads(array, size, size * array.element().headWords());
    }
    long end = unused + size;
    return take((size + WORD_BYTES - 1) / WORD_BYTES) && isAll(0, (int) end, (int) unused);
  }

  private boolean claimHeads(ValueType type, long size, long words) {
    open.push(new Sequence(type, size, (int) unused));
    return take(words);
  }

  private boolean take(long words) {
    if (words > (data.length - unused) / WORD_BYTES) {
      return false;
    }
    unused += words * WORD_BYTES;
    return true;
  }

  private static long fixedSize(ValueType type) {
    return type instanceof Tuple tuple
        ? tuple.components().size()
        : ((Array) type).length().getAsLong();
  }

  /** Returns the offset or length at {@code position}; negative if it is 2^31 or more. */
  private int size(int position) {
    int last = position + WORD_BYTES - Integer.BYTES;
    return isAll(0, position, last) ? ByteBuffer.wrap(data).getInt(last) : -1;
  }

  private boolean isPadded(Atom atom, int start) {
    int end = start + WORD_BYTES;
    int value = end - atom.bytes();
    return switch (atom.kind()) {
      case FIXED_BYTES, FUNCTION -> isAll(0, start + atom.bytes(), end);
      case INT, FIXED -> isAll(data[value] < 0 ? -1 : 0, start, value);
      case BOOL -> isAll(0, start, value) && (data[value] == 0 || data[value] == 1);
      default -> isAll(0, start, value);
    };
  }

  private boolean isAll(int expected, int from, int to) {
    for (int i = from; i < to; i++) {
      if (data[i] != expected) {
        return false;
      }
    }
    return true;
  }
}
