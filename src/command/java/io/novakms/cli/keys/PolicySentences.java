package io.novakms.cli.keys;

import io.novakms.model.Plural;
import io.novakms.policy.AbiValue;
import io.novakms.policy.Attested;
import io.novakms.policy.Budget;
import io.novakms.policy.Callers;
import io.novakms.policy.Constraint;
import io.novakms.policy.MessageRule;
import io.novakms.policy.NonceLimit;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import io.novakms.policy.ValueType;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.node.StringNode;

/** Explains a policy in plain sentences. */
final class PolicySentences {
  /** No chain has this much of its currency. */
  static final int UNLIMITED_BITS = 128;

  private static final int MAX_DATE_BITS = 37;
  private static final String ANY_CALLER = "Every version of the app may use the key.";

  private PolicySentences() {}

  /**
   * Returns one paragraph on the callers, one per budget and rule, and one on everything else. It
   * states worst prices in whole units of {@code tokens}.
   */
  static List<String> of(Policy policy, TokenUnits tokens) {
    List<String> text = new ArrayList<>();
    text.add(policy.callers().map(PolicySentences::callers).orElse(ANY_CALLER));
    policy.budgets().forEach(budget -> text.add(budget(budget)));
    policy.rules().forEach(rule -> text.add(rule(rule)));
    text.add(
        policy.rules().isEmpty() ? "The key may sign anything." : "The key signs nothing else.");
    text.addAll(new WorstCases(policy, tokens).sentences());
    return text.stream().map(SignedText::shown).toList();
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
    callers.attested().ifPresent(images -> conditions.add(attested(images)));
    return "A version of the app may use the key only if " + String.join(" and ", conditions) + ".";
  }

  private static String attested(Attested images) {
    List<String> proofs = new ArrayList<>();
    if (!images.measurements().isEmpty()) {
      proofs.add("the measurement " + alternatives(images.measurements()));
    }
    if (!images.signers().isEmpty()) {
      proofs.add("the signer (PCR 8) " + alternatives(images.signers()));
    }
    return "an AWS Nitro attestation shows that its image has " + alternatives(proofs);
  }

  private static String budget(Budget budget) {
    return "The budget '%s' allows charges of at most %s in total within %s."
        .formatted(budget.name(), budget.max(), window(budget));
  }

  private static String rule(Rule rule) {
    return switch (rule) {
      case TransactionRule transaction -> transaction(transaction);
      case TypedDataRule typed -> typedData(typed);
      case MessageRule message ->
          "It may sign messages that start with "
              + StringNode.valueOf(message.prefix())
              + ", except those of exactly 32 bytes.";
    };
  }

  private static String transaction(TransactionRule rule) {
    String action =
        rule.call()
            .map(call -> "call " + call.function().text() + " at ")
            .orElse("send payments without call data to ");
    String charge =
        rule.charge().isEmpty()
            ? ""
            : " Its value and highest fee are charged, in wei, to " + names(rule.charge()) + ".";
    String count = rule.budgets().isEmpty() ? " The number of transactions is unlimited." : "";
    return "On %s, it may %s%s.%s Each transaction sends %s and pays at most %s for gas.%s%s"
        .formatted(
            rule.isAnyChain() ? "any chain" : "chain " + rule.chainId(),
            action,
            rule.isAnyContract() ? "any contract" : alternatives(rule.to()),
            Action.of(rule).map(call -> slots(call.slots())).orElse(""),
            value(rule),
            Currency.amount(rule.chainId(), rule.maxFee()),
            charge,
            rule.nonceLimit().map(limit -> " " + nonces(limit)).orElse(count));
  }

  private static String value(TransactionRule rule) {
    if (rule.maxValue().signum() == 0) {
      return "no " + Currency.name(rule.chainId());
    }
    return rule.maxValue().bitLength() > UNLIMITED_BITS
        ? "any amount of " + Currency.name(rule.chainId())
        : "at most " + Currency.amount(rule.chainId(), rule.maxValue());
  }

  private static String nonces(NonceLimit limit) {
    String start = "Its nonce may be at most " + limit.base();
    if (limit.growth().isEmpty()) {
      return start + ", and that limit never rises.";
    }
    String interval = duration(limit.growth().get().everySeconds()).replaceFirst("^1 ", "");
    return "%s, plus one every %s since %s; an unused allowance accumulates."
        .formatted(start, interval, date(limit.growth().get().since()));
  }

  private static String typedData(TypedDataRule rule) {
    return "On chain %s, it may sign %s%s for the contract %s.%s"
        .formatted(
            rule.chainId(),
            rule.budgets().isEmpty() ? "any number of " : "",
            rule.type().text(),
            rule.verifyingContract(),
            slots(Action.of(rule).orElseThrow().slots()));
  }

  private static String slots(List<Slot> slots) {
    return slots.stream().map(PolicySentences::slot).collect(Collectors.joining());
  }

  private static String slot(Slot slot) {
    String subject =
        " " + Character.toUpperCase(slot.subject().charAt(0)) + slot.subject().substring(1);
    return switch (slot.constraint()) {
      case Constraint.Any _ -> subject + " can be anything.";
      case Constraint.Range range -> subject + range(range) + ".";
      case Constraint.OneOf oneOf -> {
        List<String> values = oneOf.values().stream().map(one -> listed(one, slot.type())).toList();
        yield subject + " must be " + alternatives(values) + ".";
      }
      case Constraint.Call nested -> {
        String function = nested.call().function().text();
        yield subject + " must call " + function + "." + slots(slot.call().orElseThrow().slots());
      }
      case Constraint.Items _ when slot.type() instanceof ValueType.Array -> {
        String size = Plural.of(slot.parts().size(), "element");
        yield subject + " must have exactly " + size + "." + slots(slot.parts());
      }
      default -> slots(slot.parts());
    };
  }

  private static String range(Constraint.Range range) {
    List<String> conditions = new ArrayList<>();
    range.min().ifPresent(min -> conditions.add(" must be at least " + min));
    range.max().ifPresent(max -> conditions.add(" must be at most " + max));
    Optional<String> ahead = range.maxSecondsAhead().map(PolicySentences::duration);
    ahead.ifPresent(time -> conditions.add(" must be a time at most " + time + " ahead"));
    Optional<String> share =
        range.minRatio().map(min -> min.times() + "/" + min.per() + " of value " + (min.of() + 1));
    share.ifPresent(min -> conditions.add(" must be at least " + min + " in the same list"));
    if (!range.charge().isEmpty()) {
      conditions.add(" is charged to " + names(range.charge()));
    }
    return String.join(" and", conditions);
  }

  private static String listed(AbiValue value, ValueType type) {
    if (value instanceof AbiValue.Self) {
      return "the key's own address";
    }
    return type.is(ValueType.Atom.Kind.STRING)
        ? value.json().toString()
        : value.json().asString("");
  }

  private static String names(List<String> budgets) {
    return budgets.stream().collect(Collectors.joining("' and '", "'", "'"));
  }

  private static String alternatives(List<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(" or "));
  }

  private static String date(BigInteger unixSeconds) {
    return unixSeconds.bitLength() > MAX_DATE_BITS
        ? "Unix time " + unixSeconds + ", which is thousands of years away"
        : Instant.ofEpochSecond(unixSeconds.longValue()).toString();
  }

  /** Returns the time within which a budget counts, such as "1 day". */
  static String window(Budget budget) {
    return duration(BigInteger.valueOf(budget.window().toSeconds()));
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
