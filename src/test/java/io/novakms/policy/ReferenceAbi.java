package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.esaulpaugh.headlong.abi.ABIType;
import com.esaulpaugh.headlong.abi.Address;
import com.esaulpaugh.headlong.abi.ArrayType;
import com.esaulpaugh.headlong.abi.BigDecimalType;
import com.esaulpaugh.headlong.abi.Tuple;
import com.esaulpaugh.headlong.abi.TupleType;
import com.esaulpaugh.headlong.abi.UnitType;
import io.novakms.signing.SignedValue;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Compares the call data decoder with headlong, an ABI library that shares no code with it. */
final class ReferenceAbi {
  private final ValueType.Tuple ours;
  private final TupleType<Tuple> theirs;

  /** Prepares both decoders for parameters such as {@code (uint8,bytes)}. */
  ReferenceAbi(String parameters) {
    this.ours = SignatureParser.parse("function", "f" + parameters).parameters();
    // Both have the same encoding, and a policy does not require a string to be UTF-8.
    this.theirs = TupleType.parse(parameters.replace("string", "bytes"));
  }

  /** Returns headlong's encoding of random arguments, without a selector. */
  byte[] randomEncoding(Random random) {
    return theirs.encode((Tuple) value(theirs, random)).array();
  }

  /**
   * Asserts that the decoder accepts exactly what headlong decodes and encodes to the same bytes,
   * and that both read the same values.
   *
   * @return whether the encoding is canonical
   */
  boolean assertAgreesOn(byte[] encoding) {
    byte[] data = ByteBuffer.allocate(4 + encoding.length).putInt(0).put(encoding).array();
    Optional<List<CallValue>> actual = CallValue.decode(ours, data);
    Optional<Tuple> expected = canonical(encoding);

    assertThat(actual.isPresent())
        .as(() -> theirs + " in " + new BigInteger(1, encoding).toString(16))
        .isEqualTo(expected.isPresent());
    expected.ifPresent(
        values -> assertThat(readOurs(theirs, actual.get())).isEqualTo(read(theirs, values)));
    return expected.isPresent();
  }

  private Optional<Tuple> canonical(byte[] encoding) {
    Tuple values;
    try {
      values = theirs.decode(ByteBuffer.wrap(encoding));
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      return Optional.empty();
    }
    byte[] again = theirs.encode(values).array();
    int length = Math.min(again.length, encoding.length);
    return Arrays.equals(again, Arrays.copyOf(encoding, length))
        ? Optional.of(values)
        : Optional.empty();
  }

  private static List<Object> readOurs(ABIType<?> type, List<? extends SignedValue> parts) {
    List<Object> values = new ArrayList<>();
    for (SignedValue part : parts) {
      ABIType<?> partType = part(type, values.size());
      if (isWord(partType)) {
        values.add(part.word());
      } else if (partType.clazz() == byte[].class) {
        values.add(ByteBuffer.wrap(part.content()));
      } else {
        values.add(readOurs(partType, part.parts()));
      }
    }
    return values;
  }

  private static <J> Object read(ABIType<J> type, Object value) {
    if (isWord(type)) {
      return new BigInteger(1, type.encode(type.clazz().cast(value)).array());
    }
    if (value instanceof byte[] bytes) {
      return ByteBuffer.wrap(bytes);
    }
    Object parts = value instanceof Tuple tuple ? tuple.toArray() : value;
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < Array.getLength(parts); i++) {
      values.add(read(part(type, i), Array.get(parts, i)));
    }
    return values;
  }

  private static boolean isWord(ABIType<?> type) {
    return type instanceof UnitType || type.clazz() == byte[].class && !type.isDynamic();
  }

  private static ABIType<?> part(ABIType<?> type, int index) {
    if (type instanceof TupleType<?> tuple) {
      return tuple.get(index);
    }
    return ((ArrayType<?, ?, ?>) type).getElementType();
  }

  private static Object value(ABIType<?> type, Random random) {
    if (type instanceof UnitType<?> unit) {
      return word(unit, random);
    }
    if (type instanceof TupleType<?> tuple) {
      Object[] components = new Object[tuple.size()];
      Arrays.setAll(components, i -> value(part(tuple, i), random));
      return Tuple.from(components);
    }
    int length = ((ArrayType<?, ?, ?>) type).getLength();
    if (type.clazz() == byte[].class) {
      byte[] bytes =
          new byte[length < 0 ? List.of(0, 1, 31, 32, 33).get(random.nextInt(5)) : length];
      random.nextBytes(bytes);
      return bytes;
    }
    int size = length < 0 ? random.nextInt(3) : length;
    Object array = Array.newInstance(type.clazz().getComponentType(), size);
    for (int i = 0; i < size; i++) {
      Array.set(array, i, value(part(type, i), random));
    }
    return array;
  }

  private static Object word(UnitType<?> type, Random random) {
    BigInteger number = type.minValue().add(new BigInteger(type.getBitLength(), random));
    return switch (type.typeCode()) {
      case ABIType.TYPE_CODE_BOOLEAN -> random.nextBoolean();
      case ABIType.TYPE_CODE_INT -> number.intValue();
      case ABIType.TYPE_CODE_LONG -> number.longValue();
      case ABIType.TYPE_CODE_ADDRESS -> Address.wrap(Address.toChecksumAddress(number));
      case ABIType.TYPE_CODE_BIG_DECIMAL ->
          new BigDecimal(number, ((BigDecimalType) type).getScale());
      default -> number;
    };
  }
}
