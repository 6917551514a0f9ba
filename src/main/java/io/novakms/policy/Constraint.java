package io.novakms.policy;

import io.novakms.signing.SignedValue;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * A restriction on an argument of a call, on a member of typed data, or on a part of either. A
 * value of one word is compared as the whole word, so non-canonical padding never satisfies it.
 */
public sealed interface Constraint {
  /** Accepts anything. */
  record Any() implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      match.pass();
    }
  }

  /** Accepts the listed values. */
  record OneOf(List<AbiValue> values) implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      match.count(values.size());
      match.require(
          field,
          isListed(value, match),
          "the value is not listed",
          () -> AbiValue.contrast(value, values));
    }

    private boolean isListed(SignedValue value, Match match) {
      if (values.get(0) instanceof AbiValue.Content) {
        ByteBuffer bytes = ByteBuffer.wrap(value.content());
        return values.stream().anyMatch(one -> ((AbiValue.Content) one).bytes().equals(bytes));
      }
      BigInteger word = value.word();
      return values.stream()
          .anyMatch(one -> word.equals(one instanceof AbiValue.Word w ? w.word() : match.self()));
    }
  }

  /**
   * Accepts unsigned integers within inclusive bounds.
   *
   * @param maxSecondsAhead how far the value, as a Unix time, may be ahead of the newest block
   * @param charge the names of the budgets that the value is charged to
   */
  record Range(
      Optional<BigInteger> min,
      Optional<BigInteger> max,
      Optional<BigInteger> maxSecondsAhead,
      Optional<MinRatio> minRatio,
      List<String> charge)
      implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      BigInteger number = value.word();
      min.ifPresent(low -> match.atLeast(field, number, low, "the value is lower"));
      max.ifPresent(top -> match.atMost(field, number, top, "the value is higher"));
      maxSecondsAhead.ifPresent(seconds -> match.atMostAhead(field, number, seconds));
      match.charge(charge, number);
    }

    private void writeTo(ObjectNode json) {
      min.ifPresent(low -> json.put("min", low.toString()));
      max.ifPresent(top -> json.put("max", top.toString()));
      maxSecondsAhead.ifPresent(seconds -> json.put("max_seconds_ahead", seconds.toString()));
      minRatio.ifPresent(ratio -> json.set("min_ratio", ratio.json()));
      PolicyValues.putAll(json, Budget.CHARGE, charge);
    }
  }

  /** Accepts a {@code bytes32} whose first and last 16 bytes satisfy the two constraints. */
  record Halves(List<Constraint> children) implements Constraint {
    private static final BigInteger MODULUS = BigInteger.TWO.pow(128);

    @Override
    public void check(String field, SignedValue value, Match match) {
      BigInteger[] halves = value.word().divideAndRemainder(MODULUS);
      for (int i = 0; i < halves.length; i++) {
        children.get(i).check(field + ".halves[" + i + "]", SignedValue.of(halves[i]), match);
      }
    }
  }

  /** Accepts a struct whose listed members satisfy their constraints. */
  record Fields(List<Member> members) implements Constraint {
    /** A constraint on the member {@code name}, which has the position {@code index}. */
    public record Member(String name, int index, Constraint constraint) {}

    /** Returns the constraint on the member {@code name}, which is {@link Any} if it has none. */
    public Constraint on(String name) {
      return members.stream()
          .filter(member -> member.name().equals(name))
          .map(Member::constraint)
          .findFirst()
          .orElseGet(Any::new);
    }

    @Override
    public void check(String field, SignedValue value, Match match) {
      String prefix = field.isEmpty() ? "fields." : field + ".fields.";
      List<? extends SignedValue> parts = value.parts();
      for (Member member : members) {
        member.constraint().check(prefix + member.name(), parts.get(member.index()), match);
      }
    }

    /** Adds the normal form to {@code json}, unless there are no members. */
    void writeTo(ObjectNode json) {
      for (Member member : members) {
        json.withObjectProperty("fields").set(member.name(), member.constraint().json());
      }
    }
  }

  /** Accepts a tuple or an array with exactly one part for each constraint. */
  record Items(List<Constraint> children) implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      List<? extends SignedValue> parts = value.parts();
      match.require(field, parts.size() == children.size(), "the number of elements is different");
      for (int i = 0; i < children.size() && match.holds(); i++) {
        children.get(i).checkAmong(field + ".items[" + i + "]", parts, i, match);
      }
    }
  }

  /** Accepts an array whose elements all satisfy {@code element}. */
  record Each(Constraint element) implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      String each = field + ".each";
      List<? extends SignedValue> parts = value.parts();
      for (int i = 0; i < parts.size() && match.holds(); i++) {
        element.check(each, parts.get(i), match);
      }
    }
  }

  /** Accepts bytes that are canonical call data of {@code call}. */
  record Call(ContractCall call) implements Constraint {
    @Override
    public void check(String field, SignedValue value, Match match) {
      call.checkDecoded(field + ".call.", value.content(), match);
    }
  }

  /**
   * Records in {@code match} whether {@code value} satisfies this constraint, and what it costs.
   *
   * @param field the constraint's position in its rule, for messages
   * @param value a value of the type for which the constraint was parsed
   */
  void check(String field, SignedValue value, Match match);

  /** Checks the value at {@code index} of a list, whose other values it may depend on. */
  default void checkAmong(
      String field, List<? extends SignedValue> values, int index, Match match) {
    check(field, values.get(index), match);
    if (this instanceof Range range && range.minRatio().isPresent()) {
      MinRatio ratio = range.minRatio().get();
      BigInteger lowest = ratio.lowest(values.get(ratio.of()).word());
      match.atLeast(field, values.get(index).word(), lowest, "the value is below 'min_ratio'");
    }
  }

  /** Returns the normal form. */
  default ObjectNode json() {
    ObjectNode json = PolicyValues.object();
    switch (this) {
      case Any _ -> {}
      case OneOf oneOf -> json.set("one_of", PolicyValues.array(oneOf.values(), AbiValue::json));
      case Range range -> range.writeTo(json);
      case Halves _ -> json.set("halves", PolicyValues.array(children(), Constraint::json));
      case Fields fields -> fields.writeTo(json);
      case Items _ -> json.set("items", PolicyValues.array(children(), Constraint::json));
      case Each each -> json.set("each", each.element().json());
      case Call nested -> nested.call().writeTo(json.putObject("call"));
    }
    return json;
  }

  /** Returns the constraints on the value's parts. */
  default List<Constraint> children() {
    return switch (this) {
      case Fields fields -> fields.members().stream().map(Fields.Member::constraint).toList();
      case Each each -> List.of(each.element());
      case Call nested -> nested.call().arguments();
      default -> List.of();
    };
  }

  /**
   * Returns whether call data must be decoded completely. The constraints of release 1.1.0 read
   * only a head word, and must keep accepting what they accepted.
   */
  default boolean needsDecoding() {
    return switch (this) {
      case Any _ -> false;
      case OneOf oneOf -> !oneOf.values().stream().allMatch(AbiValue.Word.class::isInstance);
      case Range range ->
          range.min().isPresent()
              || !range.charge().isEmpty()
              || range.maxSecondsAhead().isPresent()
              || range.minRatio().isPresent();
      default -> true;
    };
  }

  /** Returns the names of the budgets that this constraint or a nested one charges. */
  default Stream<String> budgets() {
    return this instanceof Range range
        ? range.charge().stream()
        : children().stream().flatMap(Constraint::budgets);
  }
}
