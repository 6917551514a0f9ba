package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.policy.FunctionSignature.Parameter;
import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The call data that a {@link TransactionRule} allows.
 *
 * @param function the function that must be called
 * @param arguments one constraint per parameter; empty if the rule has no {@code arguments}
 */
public record ContractCall(FunctionSignature function, List<Constraint> arguments) {
  /** Parses a rule's {@code function} and {@code arguments}; empty if it has neither. */
  static Optional<ContractCall> parse(StrictFields rule) {
    if (!rule.has("function")) {
      if (rule.has("arguments")) {
        throw refused(rule.path("arguments"), "requires 'function'");
      }
      return Optional.empty();
    }
    FunctionSignature function =
        SignatureParser.parse(rule.path("function"), PolicyValues.text(rule, "function"));
    List<Constraint> arguments =
        rule.has("arguments")
            ? constraints(rule.path("arguments"), rule.get("arguments"), function.parameters())
            : List.of();
    return Optional.of(new ContractCall(function, arguments));
  }

  private static List<Constraint> constraints(
      String path, JsonNode array, List<Parameter> parameters) {
    if (!array.isArray() || array.isEmpty() || array.size() != parameters.size()) {
      throw refused(
          path,
          "must be a non-empty array with one constraint per parameter ({} allows any value)");
    }
    List<Constraint> constraints = new ArrayList<>();
    for (int i = 0; i < array.size(); i++) {
      constraints.add(
          Constraint.parse(path + "[" + i + "]", array.get(i), parameters.get(i).type()));
    }
    return List.copyOf(constraints);
  }

  /** Adds the normal form of both members to {@code rule}. */
  void writeTo(ObjectNode rule) {
    rule.put("function", function.text());
    if (!arguments.isEmpty()) {
      rule.set("arguments", PolicyValues.array(arguments, Constraint::json));
    }
  }

  void check(byte[] data, Match match) {
    match.require("function", function.isCalledBy(data), "the data calls another function");
    for (int i = 0; i < arguments.size(); i++) {
      boolean holds = arguments.get(i).accepts(word(data, function.parameters().get(i).offset()));
      match.require("arguments[" + i + "]", holds, "the argument is missing or not allowed");
    }
  }

  private static Optional<BigInteger> word(byte[] data, long offset) {
    return offset + PolicyValues.WORD_BYTES <= data.length
        ? Optional.of(new BigInteger(1, data, (int) offset, PolicyValues.WORD_BYTES))
        : Optional.empty();
  }
}
