package io.novakms.cli.keys;

import static io.novakms.cli.keys.KnownContracts.AMOUNTS;
import static io.novakms.cli.keys.KnownContracts.COUNTERPARTIES;
import static io.novakms.cli.keys.KnownContracts.SWAP_OUTPUTS;

import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.ValueType;
import io.novakms.policy.ValueType.Atom;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Finds the ways in which a compromised app could lose funds through one action. A value that can
 * hold an address or hide a request is reported unless it is known to be harmless.
 */
final class LossWarnings {
  /** A smaller amount is dust in every common token. */
  private static final BigInteger MEANINGFUL_OUTPUT = BigInteger.valueOf(1000);

  private static final Set<String> PACKED_GAS = Set.of("accountGasLimits", "gasFees");
  private static final Set<String> PLAIN_GAS =
      Set.of("verificationGasLimit", "callGasLimit", "preVerificationGas", "maxFeePerGas");
  private static final String FREE_GAS =
      "with free gas fields, so a bundler can collect the account's balance as a fee. ";
  private static final int HASH_BYTES = 32;

  private final Action action;
  private final boolean isBudgeted;
  private final List<String> warnings = new ArrayList<>();

  /** The names of the slots that a check for a known contract has judged. */
  private final Set<String> judged = new HashSet<>();

  private LossWarnings(Action action) {
    this.action = action;
    this.isBudgeted = isBudgeted(action);
  }

  /** Returns clauses that continue "the rule allows the action ...". */
  static List<String> of(Rule rule, Action action) {
    LossWarnings found = new LossWarnings(action);
    found.checkSafe();
    found.checkUserOperation();
    found.checkPackedUserOperation();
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
    if (!action.named(Set.of("data", "refundReceiver")).isEmpty() && canBeAboveZero("operation")) {
      warnings.add(
          "with an 'operation' other than 0. A delegatecall can take over the Safe. Give it"
              + " {\"max\": 0}.");
    }
    if (action.named("refundReceiver").isEmpty()) {
      return;
    }
    judged.addAll(List.of("gasToken", "refundReceiver"));
    if (canBeAboveZero("gasPrice")) {
      warnings.add(
          "with a refund, which can pay any amount of any token to anyone. Give 'gasPrice'"
              + " {\"max\": 0}.");
    }
  }

  private void checkUserOperation() {
    List<Slot> gas = action.named(PLAIN_GAS);
    if (gas.size() == PLAIN_GAS.size()
        && gas.stream().anyMatch(LossWarnings::isUnlimited)
        && canBeAboveZero("maxFeePerGas")) {
      warnings.add(FREE_GAS + "Give the three gas limits and 'maxFeePerGas' a 'max'.");
    }
  }

  private void checkPackedUserOperation() {
    if (!action.name().equals("PackedUserOperation")) {
      return;
    }
    judged.addAll(PACKED_GAS);
    boolean isFree =
        action.named(PACKED_GAS).stream().anyMatch(Slot::isFree)
            || action.named("preVerificationGas").filter(LossWarnings::isUnlimited).isPresent();
    if (isFree && canBeAboveZero("gasFees")) {
      warnings.add(
          FREE_GAS
              + "List 'accountGasLimits' and 'gasFees' in 'one_of', and give 'preVerificationGas' a"
              + " 'max'.");
    }
  }

  private void checkHyperliquid() {
    if (action.name().equals("Agent")
        && action.named("connectionId").filter(Slot::isFree).isPresent()) {
      judged.add("connectionId");
      warnings.add(
          "with an opaque hash. On Hyperliquid it signs vault transfers as well as orders, and no"
              + " policy can tell them apart.");
    }
    if (action.name().equals("HyperliquidTransaction:ConvertToMultiSigUser")
        && action.named("signers").filter(Slot::isFree).isPresent()) {
      warnings.add("with any 'signers', who then control the account. List them in 'one_of'.");
    }
  }

  private void checkSwap(Rule rule) {
    List<Slot> outputs = action.named(SWAP_OUTPUTS);
    String name = action.name().toLowerCase(Locale.ROOT);
    boolean hasMinimum;
    if (!outputs.isEmpty()) {
      // A fixed minimum says nothing about the price of an unlimited input.
      hasMinimum =
          outputs.stream().allMatch(LossWarnings::isMeaningful)
              && action.named(AMOUNTS).stream().noneMatch(LossWarnings::isUnlimited)
              && !(action.named(AMOUNTS).isEmpty() && sendsUnlimitedValue(rule));
    } else {
      boolean isSwap = name.matches(".*swap(?!owner).*|exact(in|out)put.*|exchange(_.*)?");
      // Among unknown parameters, only one with nothing but a lower bound looks like an output.
      hasMinimum =
          !isSwap
              || action
                  .all()
                  .anyMatch(
                      one -> isMeaningful(one) && one.highest().isEmpty() && !one.isCharged());
    }
    if (!hasMinimum) {
      warnings.add(
          "without a meaningful minimum, so a swap can lose its whole input. Give the input a"
              + " 'max', and the output a 'min' that is a fair price for it.");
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

  private boolean canBeAboveZero(String name) {
    return action.named(name).filter(slot -> !slot.isZero()).isPresent();
  }

  private static boolean isUnlimited(Slot slot) {
    return slot.highest().filter(max -> !isHuge(max)).isEmpty() && !slot.isCharged();
  }

  private static boolean sendsUnlimitedValue(Rule rule) {
    return rule instanceof TransactionRule transaction
        && transaction.charge().isEmpty()
        && isHuge(transaction.maxValue());
  }

  /** Includes the largest uint128, which is the type of most gas fields. */
  private static boolean isHuge(BigInteger max) {
    return max.bitLength() >= PolicySentences.UNLIMITED_BITS;
  }

  private static boolean isMeaningful(Slot output) {
    return output.type().is(Atom.Kind.UINT) && output.lowest().compareTo(MEANINGFUL_OUTPUT) >= 0;
  }
}
