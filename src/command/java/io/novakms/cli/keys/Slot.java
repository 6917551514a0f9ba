package io.novakms.cli.keys;

import io.novakms.policy.AbiValue;
import io.novakms.policy.Constraint;
import io.novakms.policy.ValueType;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A value that the app chooses in an {@link Action}, with the constraint on it.
 *
 * @param subject how a sentence names it, such as "item 4 (recipient) of argument 1"
 * @param name the name of the member or parameter; empty if it is unknown
 * @param parts its members, components or elements, as far as they are known
 * @param call the action that its bytes must encode
 */
record Slot(
    String subject,
    String name,
    ValueType type,
    Constraint constraint,
    List<Slot> parts,
    Optional<Action> call) {

  /** Returns this slot and all its parts, without those of nested calls. */
  Stream<Slot> withParts() {
    return Stream.concat(Stream.of(this), parts.stream().flatMap(Slot::withParts));
  }

  boolean isFree() {
    return constraint instanceof Constraint.Any;
  }

  /** Returns the constraint, if it bounds a number. */
  Optional<Constraint.Range> range() {
    return constraint instanceof Constraint.Range range ? Optional.of(range) : Optional.empty();
  }

  /** Returns whether neither a realistic maximum nor a budget limits the number. */
  boolean isUnlimited() {
    return highest().filter(max -> !isHuge(max)).isEmpty() && !isCharged();
  }

  /** Returns whether the value, as a deadline, can't lie arbitrarily far ahead. */
  boolean limitsTime() {
    return !isUnlimited() || range().flatMap(Constraint.Range::maxSecondsAhead).isPresent();
  }

  /** Includes the largest uint128, which is the type of most gas fields. */
  static boolean isHuge(BigInteger max) {
    return max.bitLength() >= PolicySentences.UNLIMITED_BITS;
  }

  boolean isCharged() {
    return !charges().isEmpty();
  }

  /** Returns the budgets to which the value is charged. */
  List<String> charges() {
    return constraint instanceof Constraint.Range range ? range.charge() : List.of();
  }

  /** Returns whether 0 is the only allowed value. */
  boolean isZero() {
    return highest().equals(Optional.of(BigInteger.ZERO));
  }

  /** Returns the lowest allowed number. */
  BigInteger lowest() {
    Optional<BigInteger> min =
        constraint instanceof Constraint.Range range
            ? range.min()
            : words().min(Comparator.naturalOrder());
    return min.orElse(BigInteger.ZERO);
  }

  /** Returns the highest allowed number; empty if only the type limits it. */
  Optional<BigInteger> highest() {
    return constraint instanceof Constraint.Range range
        ? range.max()
        : words().max(Comparator.naturalOrder());
  }

  /** Returns the normal forms of the listed values; empty if the constraint is not a list. */
  List<String> listed() {
    return values().map(value -> value.json().asString("")).toList();
  }

  private Stream<BigInteger> words() {
    return values().filter(AbiValue.Word.class::isInstance).map(v -> ((AbiValue.Word) v).word());
  }

  private Stream<AbiValue> values() {
    return constraint instanceof Constraint.OneOf oneOf ? oneOf.values().stream() : Stream.of();
  }
}
