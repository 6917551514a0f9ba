package io.novakms.testing;

import io.novakms.crypto.StrictJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Damaged copies of valid input, which every build tries. Jazzer runs only in its own profile. */
public final class Edits {
  private static final JsonNode ODD_VALUES =
      StrictJson.value(
          """
          [null, true, -1, 0, 0.5, 2147483648, 9223372036854775807, 99999999999999999999,
           "", "x", "0x", "-1", [], [null], [[]], [{}], {}, {"": null}]
          """);

  private Edits() {}

  /** Returns {@code count} copies with up to three changed bytes; some have another length. */
  public static Stream<byte[]> ofBytes(byte[] valid, int count) {
    Random random = new Random(1);
    return Stream.generate(() -> edited(valid, random)).limit(count);
  }

  /** Returns every copy in which one value, at any depth, is missing or replaced by an odd one. */
  public static List<JsonNode> ofJson(JsonNode valid) {
    List<JsonNode> copies = new ArrayList<>();
    if (valid instanceof ObjectNode object) {
      object
          .propertyNames()
          .forEach(
              name -> {
                copies.add(object.deepCopy().without(name));
                replacements(object.get(name))
                    .forEach(value -> copies.add(object.deepCopy().set(name, value)));
              });
    } else if (valid instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        ArrayNode shorter = array.deepCopy();
        for (JsonNode value : replacements(shorter.remove(i))) {
          copies.add(shorter.deepCopy().insert(i, value));
        }
        copies.add(shorter);
      }
    }
    return copies;
  }

  private static List<JsonNode> replacements(JsonNode value) {
    List<JsonNode> all = ofJson(value);
    ODD_VALUES.forEach(all::add);
    return all;
  }

  private static byte[] edited(byte[] valid, Random random) {
    int length = random.nextInt(8) == 0 ? 1 + random.nextInt(valid.length + 8) : valid.length;
    byte[] copy = Arrays.copyOf(valid, length);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      copy[random.nextInt(length)] = (byte) random.nextInt();
    }
    return copy;
  }
}
