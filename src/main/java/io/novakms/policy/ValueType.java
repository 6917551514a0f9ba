package io.novakms.policy;

import io.novakms.signing.EncodedType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The type of a value in call data (Solidity ABI) or in typed data (EIP-712). */
public sealed interface ValueType {
  /** Sizes are capped at this many words, which is far beyond any request. */
  long MAX_WORDS = 1L << 30;

  /** Returns whether the ABI encodes a value behind an offset instead of in place. */
  default boolean isDynamic() {
    return false;
  }

  /** Returns the number of words that a value takes in the head of an ABI encoding. */
  default long headWords() {
    return 1;
  }

  /**
   * Returns the type without static wrappers of one part, such as {@code uint8} for {@code
   * (uint8[1])}. Both have the same encoding.
   */
  default ValueType unwrapped() {
    return this;
  }

  /** A type without parts, such as {@code address}, {@code uint8} or {@code bytes}. */
  record Atom(String name, Kind kind, int bytes) implements ValueType {
    /** The family of an atom. */
    public enum Kind {
      ADDRESS,
      BOOL,
      UINT,
      INT,
      UFIXED,
      FIXED,
      FUNCTION,
      FIXED_BYTES,
      BYTES,
      STRING
    }

    private static final int ADDRESS_BYTES = 20;
    private static final int FUNCTION_BYTES = 24;

    /** Returns the atom with a name that is known to be canonical. */
    static Atom named(String name) {
      return switch (name) {
        case "address" -> new Atom(name, Kind.ADDRESS, ADDRESS_BYTES);
        case "bool" -> new Atom(name, Kind.BOOL, 1);
        case "function" -> new Atom(name, Kind.FUNCTION, FUNCTION_BYTES);
        case "bytes" -> new Atom(name, Kind.BYTES, 0);
        case "string" -> new Atom(name, Kind.STRING, 0);
        default -> sized(name);
      };
    }

    private static Atom sized(String name) {
      int start = 0;
      while (!Character.isDigit(name.charAt(start))) {
        start++;
      }
      int end = name.indexOf('x', start);
      int size = Integer.parseInt(name, start, end < 0 ? name.length() : end, 10);
      return switch (name.substring(0, start)) {
        case "bytes" -> new Atom(name, Kind.FIXED_BYTES, size);
        case "uint" -> new Atom(name, Kind.UINT, size / Byte.SIZE);
        case "int" -> new Atom(name, Kind.INT, size / Byte.SIZE);
        case "ufixed" -> new Atom(name, Kind.UFIXED, size / Byte.SIZE);
        default -> new Atom(name, Kind.FIXED, size / Byte.SIZE);
      };
    }

    @Override
    public boolean isDynamic() {
      return kind == Kind.BYTES || kind == Kind.STRING;
    }
  }

  /** An array. Its size is computed once, because a signature can nest thousands of arrays. */
  final class Array implements ValueType {
    private final ValueType element;
    private final OptionalLong length;
    private final boolean isDynamic;
    private final long headWords;
    private final ValueType unwrapped;

    /** Creates an array type whose {@code length} is at most {@link #MAX_WORDS}, or not fixed. */
    Array(ValueType element, OptionalLong length) {
      this.element = element;
      this.length = length;
      this.isDynamic = length.isEmpty() || element.isDynamic();
      this.headWords =
          isDynamic ? 1 : Math.min(length.getAsLong() * element.headWords(), MAX_WORDS);
      this.unwrapped = !isDynamic && length.getAsLong() == 1 ? element.unwrapped() : this;
    }

    public ValueType element() {
      return element;
    }

    /** Returns the number of elements; empty if the type does not fix it. */
    public OptionalLong length() {
      return length;
    }

    @Override
    public boolean isDynamic() {
      return isDynamic;
    }

    @Override
    public long headWords() {
      return headWords;
    }

    @Override
    public ValueType unwrapped() {
      return unwrapped;
    }
  }

  /** An ABI tuple, or the parameters of a function. */
  final class Tuple implements ValueType {
    private final List<ValueType> components;
    private final List<Long> offsets = new ArrayList<>();
    private final boolean isDynamic;
    private final ValueType unwrapped;

    Tuple(List<ValueType> components) {
      this.components = List.copyOf(components);
      this.isDynamic = components.stream().anyMatch(ValueType::isDynamic);
      this.unwrapped = !isDynamic && components.size() == 1 ? components.get(0).unwrapped() : this;
      long words = 0;
      offsets.add(words);
      for (ValueType component : components) {
        words += component.headWords();
        offsets.add(words);
      }
    }

    public List<ValueType> components() {
      return components;
    }

    /** Returns the number of words that the heads of the first {@code count} components take. */
    long wordsBefore(int count) {
      return offsets.get(count);
    }

    @Override
    public boolean isDynamic() {
      return isDynamic;
    }

    @Override
    public long headWords() {
      return isDynamic ? 1 : Math.min(wordsBefore(components.size()), MAX_WORDS);
    }

    @Override
    public ValueType unwrapped() {
      return unwrapped;
    }
  }

  /** An EIP-712 struct. Its members are resolved on demand, because a struct can be recursive. */
  record Struct(String name, EncodedType declarations) implements ValueType {
    /** Returns the types of the members, by name and in order. */
    public Map<String, ValueType> members() {
      Map<String, ValueType> members = new LinkedHashMap<>();
      declared().forEach((key, member) -> members.put(key, of(member.type())));
      return members;
    }

    Map<String, EncodedType.Member> declared() {
      return declarations.structs().get(name);
    }

    /** Resolves the declared type of a member. */
    ValueType of(String type) {
      if (!type.endsWith("]")) {
        return declarations.structs().containsKey(type)
            ? new Struct(type, declarations)
            : Atom.named(type);
      }
      int bracket = type.lastIndexOf('[');
      String length = type.substring(bracket + 1, type.length() - 1);
      return new Array(
          of(type.substring(0, bracket)),
          length.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(length)));
    }
  }

  /** Returns whether this is an atom of the given kind. */
  default boolean is(Atom.Kind kind) {
    return this instanceof Atom atom && atom.kind() == kind;
  }
}
