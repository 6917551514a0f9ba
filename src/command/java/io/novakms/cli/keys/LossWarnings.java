package io.novakms.cli.keys;

import static io.novakms.cli.keys.KnownContracts.AMOUNTS;
import static io.novakms.cli.keys.KnownContracts.COUNTERPARTIES;
import static io.novakms.cli.keys.KnownContracts.SWAP_OUTPUTS;

import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import io.novakms.policy.ValueType;
import io.novakms.policy.ValueType.Atom;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the ways in which a compromised app could lose funds through one action. A value that can
 * hold an address or hide a request is reported unless it is known to be harmless.
 */
final class LossWarnings {
  /** A smaller amount is dust in every common token. */
  private static final BigInteger MEANINGFUL_OUTPUT = BigInteger.valueOf(1000);

  private static final int HASH_BYTES = 32;

  private final Action action;
  private final boolean isBudgeted;
  private final boolean paysOnlyListed;
  private final List<String> warnings = new ArrayList<>();

  /** The names of the slots that a check for a known contract has judged. */
  private final Set<String> judged = new HashSet<>();

  private LossWarnings(Action action) {
    this.action = action;
    this.isBudgeted = isBudgeted(action);
    this.paysOnlyListed = KnownContracts.paysOnlyListed(action);
  }

  /** Returns clauses that continue "the rule allows the action ...". */
  static List<String> of(Rule rule, Action action) {
    LossWarnings found = new LossWarnings(action);
    found.checkSafe();
    found.checkUserOperation();
    found.checkDeadlines(rule);
    found.checkHyperliquid();
    found.checkSwap(rule);
    action.slots().forEach(found::checkFreeValues);
    return found.warnings;
  }

  /** Returns whether budgets limit all that the action can send, whoever receives it. */
  private static boolean isBudgeted(Action action) {
    List<Slot> amounts = action.named(AMOUNTS);
    // With call data, the recipient is a contract that runs it, such as any token.
    return action.named(Set.of("data")).stream().allMatch(d -> d.listed().equals(List.of("0x")))
        && amounts.stream().anyMatch(Slot::isCharged)
        && amounts.stream().allMatch(amount -> amount.isCharged() || amount.isZero());
  }

  private void checkSafe() {
    if (!action.named(Set.of("data", "refundReceiver")).isEmpty()
        && action.has("operation", slot -> !slot.isZero())) {
      warnings.add(
          "with an 'operation' other than 0. A delegatecall can take over the Safe. Give it"
              + " {\"max\": 0}.");
    }
    if (!action.has("refundReceiver")) {
      return;
    }
    judged.addAll(List.of("gasToken", "refundReceiver"));
    if (action.has("gasPrice", slot -> !slot.isZero())) {
      warnings.add(
          "with a refund, which can pay any amount of any token to anyone. Give 'gasPrice'"
              + " {\"max\": 0}.");
    }
  }

  private void checkUserOperation() {
    if (!UserOperations.isOne(action)) {
      return;
    }
    judged.addAll(UserOperations.PACKED);
    UserOperations.warning(action).ifPresent(warnings::add);
    judged.add("paymasterAndData");
    if (action.has("paymasterAndData", Slot::isFree)) {
      warnings.add(
          "with any paymaster. One that the account has approved can take its tokens as a fee.");
    }
  }

  /** The holder of a signature chooses when to use it. A way out may wait for any time. */
  private void checkDeadlines(Rule rule) {
    if (!(rule instanceof TypedDataRule) || paysOnlyListed && rule.budgets().isEmpty()) {
      return;
    }
    for (Slot slot : action.named(KnownContracts.DEADLINES)) {
      if (!slot.limitsTime()) {
        warnings.add(
            "with any deadline, so its holder can collect signatures for years and use them at once."
                + (" Give " + slot.subject() + " a 'max_seconds_ahead'."));
      }
    }
  }

  private void checkHyperliquid() {
    if (action.name().equals("Agent") && action.has("connectionId", Slot::isFree)) {
      judged.add("connectionId");
      warnings.add(
          "with an opaque hash. On Hyperliquid it signs vault transfers as well as orders, and no"
              + " policy can tell them apart.");
    }
    if (action.name().equals("HyperliquidTransaction:ConvertToMultiSigUser")
        && action.has("signers", Slot::isFree)) {
      warnings.add("with any 'signers', who then control the account. List them in 'one_of'.");
    }
  }

  private void checkSwap(Rule rule) {
    List<Slot> outputs = action.named(SWAP_OUTPUTS);
    String name = action.name().toLowerCase(Locale.ROOT);
    boolean hasMinimum;
    if (SwapTerms.ratioOf(action).isPresent()) {
      hasMinimum = true;
    } else if (!outputs.isEmpty()) {
      // A fixed minimum says nothing about the price of an unlimited input.
      hasMinimum =
          outputs.stream().allMatch(LossWarnings::isMeaningful)
              && action.named(AMOUNTS).stream().noneMatch(Slot::isUnlimited)
              && !(action.named(AMOUNTS).isEmpty() && sendsUnlimitedValue(rule));
    } else {
      boolean isSwap = name.matches(".*swap(?!owner).*|exact(in|out)put.*|exchange(_.*)?");
      // Among unknown parameters, only one with nothing but a lower bound looks like an output.
      Predicate<Slot> isOutput =
          one -> isMeaningful(one) && one.highest().isEmpty() && !one.isCharged();
      hasMinimum = !isSwap || action.all().anyMatch(isOutput);
    }
    if (!hasMinimum) {
      warnings.add(
          "without a meaningful minimum, so a swap can lose its whole input. Give the output a"
              + " 'min_ratio' of the input, at the worst price that you accept.");
    }
    if (!outputs.isEmpty() && action.has("fee", Slot::isFree)) {
      warnings.add(
          "in any pool, including a thin one that a thief has priced. List the pools' fees in"
              + " 'one_of'.");
    }
  }

  private void checkFreeValues(Slot slot) {
    if (!slot.isFree()) {
      slot.parts().forEach(this::checkFreeValues);
    } else if (!isExcused(slot)) {
      String risk = risk(slot);
      if (!risk.isEmpty()) {
        warnings.add(risk);
      }
    }
  }

  private boolean isExcused(Slot slot) {
    if (slot.type() instanceof Atom) {
      return judged.contains(slot.name())
          || KnownContracts.isHarmless(action, slot)
          || paysOnlyListed && slot.name().equals("to")
          || isBudgeted && COUNTERPARTIES.contains(slot.name());
    }
    return !slot.parts().isEmpty() && slot.parts().stream().allMatch(this::isExcused);
  }

  /** Returns the warning for a free value; empty if its type can't hide anything. */
  private static String risk(Slot slot) {
    String subject = slot.subject();
    if (!(slot.type() instanceof Atom atom)) {
      String member = slot.type() instanceof ValueType.Struct ? "'fields'" : "'items'";
      return "with any content in %s. Constrain it with %s%s."
          .formatted(subject, member, slot.type() instanceof ValueType.Array ? " or 'each'" : "");
    }
    boolean isAddress = atom.is(Atom.Kind.ADDRESS);
    if (COUNTERPARTIES.contains(slot.name()) && (isAddress || atom.is(Atom.Kind.STRING))) {
      return ("without a fixed %s, so funds can go to anyone. List the allowed values of %s in"
              + " 'one_of', or charge the amount to a budget.")
          .formatted(slot.name().equals("spender") ? "spender" : "recipient", subject);
    }
    if (isAddress || atom.is(Atom.Kind.FUNCTION)) {
      return "with any address in " + subject + ". List the allowed ones in 'one_of'.";
    }
    if (atom.is(Atom.Kind.BYTES)) {
      return "with any bytes in %s, which can encode any request. Use 'call' or 'one_of'."
          .formatted(subject);
    }
    return atom.is(Atom.Kind.FIXED_BYTES) && atom.bytes() == HASH_BYTES
        ? "with an opaque hash in %s, which can stand for any request.".formatted(subject)
        : "";
  }

  private static boolean sendsUnlimitedValue(Rule rule) {
    return rule instanceof TransactionRule transaction
        && transaction.charge().isEmpty()
        && Slot.isHuge(transaction.maxValue());
  }

  private static boolean isMeaningful(Slot output) {
    return output.type().is(Atom.Kind.UINT) && output.lowest().compareTo(MEANINGFUL_OUTPUT) >= 0;
  }
}
