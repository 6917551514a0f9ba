package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.StrictFields;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * The call data that a {@link TransactionRule} or a {@link Constraint.Call} allows.
 *
 * @param function the function that must be called
 * @param arguments one constraint per parameter; empty if there are no {@code arguments}
 */
public record ContractCall(FunctionSignature function, List<Constraint> arguments) {
  /** Parses a rule's {@code function} and {@code arguments}; empty if it has neither. */
  static Optional<ContractCall> parse(StrictFields rule) {
    if (rule.has("function")) {
      return Optional.of(ConstraintParser.call(rule, 1));
    }
    if (rule.has("arguments")) {
      throw refused(rule.path("arguments"), "requires 'function'");
    }
    return Optional.empty();
  }

  /** Returns the constraint on the parameter {@code index}, also without {@code arguments}. */
  public Constraint argument(int index) {
    return arguments.isEmpty() ? new Constraint.Any() : arguments.get(index);
  }

  /** Adds the normal form of both members to {@code json}. */
  void writeTo(ObjectNode json) {
    json.put("function", function.text());
    if (!arguments.isEmpty()) {
      json.set("arguments", PolicyValues.array(arguments, Constraint::json));
    }
  }

  /** Checks the data of a transaction. */
  void check(byte[] data, Match match) {
    if (arguments.stream().anyMatch(Constraint::needsDecoding)) {
      checkDecoded("", data, match);
      return;
    }
    checkSelector("", data, match);
    for (int i = 0; i < arguments.size() && match.holds(); i++) {
      String field = "arguments[" + i + "]";
      Constraint argument = arguments.get(i);
      Optional<CallValue> head = CallValue.head(function.parameters(), i, data);
      if (head.isPresent()) {
        argument.check(field, head.get(), match);
      } else {
        match.require(field, argument instanceof Constraint.Any, "the argument is missing");
      }
    }
  }

  /** Checks data that must be canonical. Field names in messages start with {@code prefix}. */
  void checkDecoded(String prefix, byte[] data, Match match) {
    checkSelector(prefix, data, match);
    if (!match.holds()) {
      return;
    }
    match.count(data.length / PolicyValues.WORD_BYTES);
    Optional<List<CallValue>> values = CallValue.decode(function.parameters(), data);
    match.require(prefix + "arguments", values.isPresent(), "the encoding is not canonical");
    for (int i = 0; i < arguments.size() && values.isPresent() && match.holds(); i++) {
      arguments.get(i).checkAmong(prefix + "arguments[" + i + "]", values.get(), i, match);
    }
  }

  private void checkSelector(String prefix, byte[] data, Match match) {
    match.require(
        prefix + "function", function.isCalledBy(data), "the data calls another function");
  }
}
