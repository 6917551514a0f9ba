package io.novakms.cli.keys;

import com.fasterxml.jackson.databind.node.TextNode;
import io.novakms.policy.Callers;
import io.novakms.policy.Constraint;
import io.novakms.policy.ContractCall;
import io.novakms.policy.MessageRule;
import io.novakms.policy.NonceLimit;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Explains a policy in plain sentences. */
final class PolicySentences {
  private static final int ETHER_DECIMALS = 18;
  private static final int MAX_DATE_BITS = 37;

  private PolicySentences() {}

  /** Returns one paragraph on the callers, one per rule, and one on everything else. */
  static List<String> of(Policy policy) {
    List<String> text = new ArrayList<>();
    text.add(
        policy
            .callers()
            .map(PolicySentences::callers)
            .orElse("Every version of the app may use the key."));
    policy.rules().forEach(rule -> text.add(rule(rule)));
    text.add(
        policy.rules().isEmpty() ? "The key may sign anything." : "The key signs nothing else.");
    return text;
  }

  private static String callers(Callers callers) {
    List<String> conditions = new ArrayList<>();
    callers.minVersion().ifPresent(min -> conditions.add("its id is at least " + min));
    callers
        .minVersionAgeSeconds()
        .ifPresent(age -> conditions.add("it was enrolled at least " + duration(age) + " ago"));
    if (!callers.measurements().isEmpty()) {
      conditions.add("its code measurement is " + alternatives(callers.measurements()));
    }
    return "A version of the app may use the key only if " + String.join(" and ", conditions) + ".";
  }

  private static String rule(Rule rule) {
    if (rule instanceof TransactionRule transaction) {
      return transaction(transaction);
    }
    if (rule instanceof TypedDataRule typed) {
      return typedData(typed);
    }
    return "It may sign messages that start with "
        + TextNode.valueOf(((MessageRule) rule).prefix())
        + ", except those of exactly 32 bytes.";
  }

  private static String transaction(TransactionRule rule) {
    String action =
        rule.call()
            .map(call -> "call " + call.function().text() + " at ")
            .orElse("send payments without call data to ");
    return "On chain %s, it may %s%s.%s Each transaction sends %s and pays at most %s for gas. %s"
        .formatted(
            rule.chainId(),
            action,
            alternatives(rule.to()),
            rule.call().map(PolicySentences::arguments).orElse(""),
            rule.maxValue().signum() == 0 ? "no ether" : "at most " + ether(rule.maxValue()),
            ether(rule.maxFee()),
            rule.nonceLimit()
                .map(PolicySentences::budget)
                .orElse("The number of transactions is unlimited."));
  }

  private static String arguments(ContractCall call) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < call.function().parameters().components().size(); i++) {
      Constraint argument =
          call.arguments().isEmpty() ? new Constraint.Any() : call.arguments().get(i);
      text.append(constraint("Argument " + (i + 1), argument));
    }
    return text.toString();
  }

  private static String budget(NonceLimit limit) {
    String growth =
        limit
            .growth()
            .map(
                rising ->
                    ", plus one every %s since %s; an unused allowance accumulates"
                        .formatted(
                            duration(rising.everySeconds()).replaceFirst("^1 ", ""),
                            date(rising.since())))
            .orElse(", and that limit never rises");
    return "Its nonce may be at most " + limit.base() + growth + ".";
  }

  private static String typedData(TypedDataRule rule) {
    StringBuilder fields = new StringBuilder();
    for (String name : rule.primary().members().keySet()) {
      Constraint field = rule.fields().on(name);
      fields.append(constraint("'" + name + "'", field));
    }
    return "On chain %s, it may sign any number of %s for the contract %s.%s"
        .formatted(rule.chainId(), rule.type().text(), rule.verifyingContract(), fields);
  }

  private static String constraint(String subject, Constraint constraint) {
    if (constraint instanceof Constraint.Range range && !range.needsDecoding()) {
      return " " + subject + " must be at most " + range.max().orElseThrow() + ".";
    }
    if (constraint instanceof Constraint.OneOf oneOf) {
      List<String> values = oneOf.values().stream().map(value -> value.json().asText()).toList();
      return " " + subject + " must be " + alternatives(values) + ".";
    }
    return constraint instanceof Constraint.Any
        ? " " + subject + " can be anything."
        : " " + subject + " must satisfy " + constraint.json() + ".";
  }

  private static String alternatives(List<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(" or "));
  }

  private static String ether(BigInteger wei) {
    return new BigDecimal(wei, ETHER_DECIMALS).stripTrailingZeros().toPlainString() + " ether";
  }

  private static String date(BigInteger unixSeconds) {
    return unixSeconds.bitLength() > MAX_DATE_BITS
        ? "Unix time " + unixSeconds + ", which is thousands of years away"
        : Instant.ofEpochSecond(unixSeconds.longValue()).toString();
  }

  private static String duration(BigInteger seconds) {
    for (Unit unit :
        List.of(new Unit("day", 86_400), new Unit("hour", 3600), new Unit("minute", 60))) {
      BigInteger[] parts = seconds.divideAndRemainder(BigInteger.valueOf(unit.seconds()));
      if (parts[0].signum() > 0 && parts[1].signum() == 0) {
        return count(parts[0], unit.name());
      }
    }
    return count(seconds, "second");
  }

  private static String count(BigInteger number, String unit) {
    return number + " " + unit + (number.equals(BigInteger.ONE) ? "" : "s");
  }

  private record Unit(String name, long seconds) {}
}
