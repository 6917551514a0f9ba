package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The call data decoder accepts exactly the canonical encodings, and reads their values. */
class CallValueTest {
  private static final int TYPES = 250;
  private static final int EDITS = 12;
  private static final List<String> ATOMS =
      List.of(
          ("address bool uint8 uint160 uint256 int8 int136 int256 bytes1 bytes31 bytes32 function"
                  + " fixed64x10 ufixed128x18 bytes bytes string")
              .split(" "));

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void agreesWithAnIndependentLibraryOnRandomTypesAndEdits(long seed) {
    Random random = new Random(seed);
    int stillCanonical = 0;
    for (int i = 0; i < TYPES; i++) {
      ReferenceAbi abi = new ReferenceAbi(tuple(random, 3));
      byte[] encoding = abi.randomEncoding(random);

      assertThat(abi.assertAgreesOn(encoding)).isTrue();
      for (int j = 0; j < EDITS; j++) {
        stillCanonical += abi.assertAgreesOn(edited(encoding, random)) ? 1 : 0;
      }
    }

    int total = TYPES * EDITS;
    assertThat(stillCanonical).as("both outcomes are common").isBetween(total / 5, 4 * total / 5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes", "bool[]", "bytes[]", "uint8[99999999999][99999999999][]"})
  void rejectsALengthThatTheDataLacks(String type) {
    for (int length : List.of(33, Integer.MAX_VALUE, -1)) {
      assertThat(decodes(type, 32, length, 0)).isFalse();
    }
  }

  @Test
  void rejectsOffsetsThatShareOneValue() {
    assertThat(decodes("bytes[]", 32, 2, 64, 96, 0, 0)).isTrue();
    assertThat(decodes("bytes[]", 32, 2, 64, 64, 0, 0)).isFalse();
  }

  @Test
  void decodesThousandsOfNestedArraysWithoutOverflowingTheStack() {
    int depth = 4000;
    int[] words = new int[2 * depth];
    Arrays.setAll(words, i -> i % 2 == 0 ? 32 : 1);
    words[words.length - 1] = 0;

    assertThat(decodes("bool" + "[]".repeat(depth), words)).isTrue();
    assertThat(decodes("bool" + "[1]".repeat(depth), 1)).isTrue();
    assertThat(decodes("bool" + "[1]".repeat(depth), 2)).isFalse();
  }

  private static boolean decodes(String type, int... words) {
    ByteBuffer data = ByteBuffer.allocate(4 + 32 * words.length);
    for (int i = 0; i < words.length; i++) {
      data.putInt(32 * (i + 1), words[i]);
    }
    FunctionSignature function = SignatureParser.parse("function", "f(" + type + ")");
    return CallValue.decode(function.parameters(), data.array()).isPresent();
  }

  private static String tuple(Random random, int depth) {
    return Stream.generate(() -> type(random, depth))
        .limit(1 + random.nextInt(3))
        .collect(Collectors.joining(",", "(", ")"));
  }

  private static String type(Random random, int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(5)) {
      case 1 -> tuple(random, depth - 1);
      case 2 -> type(random, depth - 1) + "[]";
      case 3 -> type(random, depth - 1) + "[" + (1 + random.nextInt(2)) + "]";
      default -> ATOMS.get(random.nextInt(ATOMS.size()));
    };
  }

  /** Changes the length, one bit, or the low byte of a word, which holds offsets and lengths. */
  private static byte[] edited(byte[] encoding, Random random) {
    byte[] bytes = encoding.clone();
    int lowByte = 32 * random.nextInt(bytes.length / 32) + 31;
    switch (random.nextInt(4)) {
      case 0 -> bytes = Arrays.copyOf(bytes, Math.max(0, bytes.length - 40 + random.nextInt(80)));
      case 1 -> bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      case 2 -> bytes[lowByte] += (byte) (random.nextBoolean() ? 32 : -32);
      default -> bytes[lowByte] += (byte) (random.nextBoolean() ? 1 : -1);
    }
    return bytes;
  }
}
