package io.novakms.cli.keys;

import io.novakms.policy.Budget;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Judges a policy by the gas costs of Ethereum's Glamsterdam fork. It does so for every chain,
 * because a chain can adopt those costs long after a policy was written.
 */
final class ForkEffects {
  static final String GUIDE = "docs/guide/gas.md";

  private static final String FORK = "Ethereum's Glamsterdam fork, which other chains may adopt, ";
  private static final Pattern GAS_MEMBER = Pattern.compile("gas(Limit)?|.*Gas(Limits?)?");

  private ForkEffects() {}

  /** Returns a statement on how the fork affects {@code policy}. */
  static String summary(Policy policy) {
    if (policy.rules().stream().anyMatch(rule -> warning(policy, rule).isPresent())) {
      return FORK + "affects this policy: its limits are too low afterwards. See " + GUIDE + ".";
    }
    List<String> unknown =
        policy.rules().stream().filter(ForkEffects::hasUnknownNeed).map(Rule::path).toList();
    if (!unknown.isEmpty()) {
      return FORK
          + "may affect this policy, because the gas that %s must allow is unknown. See %s."
              .formatted(String.join(" and ", unknown), GUIDE);
    }
    if (policy.rules().stream().anyMatch(TransactionRule.class::isInstance)) {
      return FORK + "only lowers the gas price that each 'max_fee' covers.";
    }
    return FORK + "does not affect this policy.";
  }

  /** Returns a warning if a limit of {@code rule} is too low after the fork. */
  static Optional<String> warning(Policy policy, Rule rule) {
    return rule instanceof TransactionRule transaction
        ? lowFee(policy, transaction)
        : OperationWarnings.afterFork(rule);
  }

  private static Optional<String> lowFee(Policy policy, TransactionRule rule) {
    BigInteger gas = GasNeeds.of(rule).afterFork();
    BigInteger price = GasNeeds.lowestPrice(rule.chainId());
    BigInteger allowed =
        policy.budgets().stream()
            .filter(budget -> rule.charge().contains(budget.name()))
            .map(Budget::max)
            .reduce(rule.maxFee(), BigInteger::min);
    if (allowed.compareTo(gas.multiply(price)) >= 0) {
      return Optional.empty();
    }
    return Optional.of(
        ("After the Glamsterdam fork, %s can need %s gas, which its %s does not cover at %s per"
                + " gas. Raise it for a new key. For a funded key, see %s.")
            .formatted(
                rule.path(),
                gas,
                allowed.equals(rule.maxFee()) ? "'max_fee' (--max-fee)" : "budget",
                GasNeeds.gwei(price),
                GUIDE));
  }

  /** Returns whether the rule limits the gas or the fee of something that was not measured. */
  private static boolean hasUnknownNeed(Rule rule) {
    boolean isUnknownCall =
        rule instanceof TransactionRule transaction
            && GasNeeds.known(transaction).isEmpty()
            && Action.of(rule).filter(call -> !KnownContracts.paysOnlyListed(call)).isPresent();
    return isUnknownCall || gasLimits(rule).findAny().isPresent() && !isMeasuredOperation(rule);
  }

  /** A limit of 0 does not count, because a Safe reads it as "all gas". */
  private static Stream<Slot> gasLimits(Rule rule) {
    return Action.allOf(rule).stream()
        .flatMap(Action::all)
        .filter(slot -> GAS_MEMBER.matcher(slot.name()).matches())
        .filter(slot -> !slot.isFree() && !slot.isZero());
  }

  /** Returns whether the rule's user operations only make payments, within separate limits. */
  private static boolean isMeasuredOperation(Rule rule) {
    List<Action> actions = Action.allOf(rule);
    Action innermost = actions.getLast();
    return actions.get(0).name().equals(UserOperations.TYPE)
        && UserOperations.highestGas(actions.get(0)).isPresent()
        && (KnownContracts.movesTokens(innermost) || KnownContracts.paysOnlyListed(innermost));
  }
}
