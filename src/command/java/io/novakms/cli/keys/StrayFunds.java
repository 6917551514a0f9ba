package io.novakms.cli.keys;

import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the funds that anyone can send to a key's address, but that its policy can't send on. */
final class StrayFunds {
  private static final BigInteger GWEI = BigInteger.TEN.pow(9);
  private static final BigInteger HIGH_PRICE_GWEI = BigInteger.valueOf(1000);

  private StrayFunds() {}

  /** Returns the warnings for a policy whose rules {@code exits} move funds out. */
  static List<String> warnings(List<Rule> exits) {
    List<TransactionRule> transactions = HeldTokens.transactions(exits);
    List<TransactionRule> everyToken =
        transactions.stream().filter(StrayFunds::sendsEveryToken).toList();
    List<String> locked = new ArrayList<>();
    if (everyToken.isEmpty()) {
      SortedSet<String> tokens = new TreeSet<>();
      exits.forEach(rule -> tokens.addAll(HeldTokens.transferredBy(rule)));
      locked.add(
          tokens.isEmpty() ? "every token" : "every token but " + String.join(" and ", tokens));
    }
    boolean hasTokens = everyToken.stream().anyMatch(TransactionRule::isAnyChain);
    boolean hasEther =
        transactions.stream().anyMatch(rule -> rule.isAnyChain() && LockWarnings.sendsValue(rule));
    if (!hasTokens || !hasEther) {
      String what = hasTokens ? "the native currency" : hasEther ? "tokens" : "all funds";
      locked.add(what + " on chains that its rules do not name");
    }
    List<String> warnings = new ArrayList<>();
    if (!locked.isEmpty()) {
      warnings.add(
          "Funds that reach this address can be locked forever: "
              + String.join(", and ", locked)
              + "."
              + gasPriceLimit(transactions)
              + " See the way out of 'nova-kms policy new payer', which has \"any\" as 'to' and"
              + " 'chain_id'.");
    }
    if (locksAccount(exits)) {
      warnings.add(
          "Tokens that the rules do not name are locked in the smart account, unless it has another"
              + " owner. See 'nova-kms policy new smart-account'.");
    }
    return warnings;
  }

  /** Returns a sentence on the gas price that stops every token transfer, if it is realistic. */
  private static String gasPriceLimit(List<TransactionRule> exits) {
    Optional<BigInteger> fee =
        exits.stream()
            .filter(rule -> rule.call().isPresent())
            .map(TransactionRule::maxFee)
            .max(Comparator.naturalOrder());
    Optional<BigInteger> after = fee.map(max -> stoppingGwei(max, GasNeeds.TRANSFER.afterFork()));
    if (after.isEmpty() || after.get().compareTo(HIGH_PRICE_GWEI) > 0) {
      return "";
    }
    return (" Tokens also can't leave by a transaction once gas costs %s gwei, or %s gwei after the"
            + " Glamsterdam fork.")
        .formatted(stoppingGwei(fee.get(), GasNeeds.TRANSFER.beforeFork()), after.get());
  }

  private static BigInteger stoppingGwei(BigInteger fee, BigInteger gas) {
    return fee.divide(gas.multiply(GWEI)).add(BigInteger.ONE);
  }

  static boolean sendsEveryToken(TransactionRule rule) {
    return rule.isAnyContract()
        && Action.of(rule).filter(KnownContracts::transfersTokens).isPresent();
  }

  private static boolean locksAccount(List<Rule> exits) {
    List<Action> actions = exits.stream().flatMap(rule -> Action.allOf(rule).stream()).toList();
    return actions.stream().anyMatch(UserOperations::isOne)
        && actions.stream().noneMatch(one -> one.has("data") && one.has("to", Slot::isFree));
  }
}
