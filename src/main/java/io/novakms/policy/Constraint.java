package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * A restriction on one argument of a call or one member of typed data. It is compared with the
 * whole 32-byte word that is signed, so a word with non-canonical padding never satisfies it.
 */
public sealed interface Constraint {
  /** Accepts anything, including a missing word. */
  record Any() implements Constraint {
    @Override
    public boolean accepts(Optional<BigInteger> word) {
      return true;
    }

    @Override
    public ObjectNode json() {
      return PolicyValues.object();
    }
  }

  /** Accepts the listed values. */
  record OneOf(List<AbiValue> values) implements Constraint {
    @Override
    public boolean accepts(Optional<BigInteger> word) {
      return word.isPresent() && values.stream().anyMatch(one -> one.word().equals(word.get()));
    }

    @Override
    public ObjectNode json() {
      return PolicyValues.object().set("one_of", PolicyValues.array(values, AbiValue::json));
    }
  }

  /** Accepts unsigned integers up to and including {@code max}. */
  record Max(BigInteger max) implements Constraint {
    @Override
    public boolean accepts(Optional<BigInteger> word) {
      return word.isPresent() && word.get().compareTo(max) <= 0;
    }

    @Override
    public ObjectNode json() {
      return PolicyValues.object().put("max", max.toString());
    }
  }

  /** Returns whether the constraint holds for a word, which is empty if the call data lacks it. */
  boolean accepts(Optional<BigInteger> word);

  /** Returns the normal form. */
  ObjectNode json();

  /** Parses a constraint on a value of the ABI or EIP-712 type {@code type}. */
  static Constraint parse(String path, JsonNode json, String type) {
    StrictFields fields = new StrictFields(path, json).only(List.of("one_of", "max"));
    if (json.size() > 1) {
      throw refused(path, "must have either 'one_of' or 'max', not both");
    }
    if (fields.has("max")) {
      int bits =
          AbiValue.unsignedBits(type)
              .orElseThrow(() -> refused(fields.path("max"), "applies only to uintN types"));
      return new Max(PolicyValues.integer(fields.path("max"), fields.get("max"), bits));
    }
    if (fields.has("one_of")) {
      return new OneOf(
          PolicyValues.set(
              fields, "one_of", (at, value) -> AbiValue.parse(at, value, type), AbiValue::json));
    }
    return new Any();
  }
}
