package io.novakms.cli.keys;

import io.novakms.policy.Policy;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** States the gas price at which a key's transactions stop, and what their fees can cost it. */
final class GasCosts {
  private GasCosts() {}

  static Stream<String> of(Policy policy) {
    List<TransactionRule> rules = HeldTokens.transactions(policy.rules());
    Stream<String> limits =
        Stream.concat(
            priceLimits(rules, rule -> GasNeeds.known(rule).isPresent()),
            priceLimits(rules, LockWarnings::sendsValue));
    return Stream.concat(limits, unbudgetedFees(rules).stream());
  }

  /** Returns a sentence for each chain, on the rule of a kind that the lowest gas price stops. */
  private static Stream<String> priceLimits(
      List<TransactionRule> rules, Predicate<TransactionRule> kind) {
    Map<BigInteger, TransactionRule> first = new TreeMap<>();
    for (TransactionRule rule : rules) {
      if (!rule.isAnyChain() && kind.test(rule)) {
        first.merge(rule.chainId(), rule, (a, b) -> price(a).compareTo(price(b)) <= 0 ? a : b);
      }
    }
    return first.values().stream().map(GasCosts::priceLimit);
  }

  private static String priceLimit(TransactionRule rule) {
    GasNeeds.Need gas = GasNeeds.of(rule);
    String call =
        Action.allOf(rule).stream().anyMatch(KnownContracts::isSwap) ? "swap" : "token call";
    return ("On chain %s, 'max_fee' covers a %s of %s gas up to a price of %s. After the"
            + " Glamsterdam fork, that takes %s gas, so the highest price is %s.")
        .formatted(
            rule.chainId(),
            rule.call().isPresent() ? call : "payment to an unused address",
            gas.beforeFork(),
            GasNeeds.gwei(price(rule)),
            gas.afterFork(),
            GasNeeds.gwei(rule.maxFee().divide(gas.afterFork())));
  }

  private static BigInteger price(TransactionRule rule) {
    return rule.maxFee().divide(GasNeeds.of(rule).beforeFork());
  }

  /** The sender chooses the tip, so every transaction can pay its whole maximum to a builder. */
  private static Optional<String> unbudgetedFees(List<TransactionRule> rules) {
    List<TransactionRule> free =
        rules.stream().filter(r -> r.charge().isEmpty() && r.maxFee().signum() > 0).toList();
    boolean isUnlimited = free.stream().anyMatch(rule -> rule.nonceLimit().isEmpty());
    return free.stream()
        .max(Comparator.comparing(TransactionRule::maxFee))
        .map(
            rule ->
                ("A compromised app can burn %s as fees that no budget counts, up to %s in each"
                        + " transaction%s. Keep only as much there as gas needs.")
                    .formatted(
                        (isUnlimited ? "all the " : "the ")
                            + (rule.isAnyChain() ? "ether" : Currency.name(rule.chainId()))
                            + " at the key's address",
                        Currency.amount(rule.chainId(), rule.maxFee()),
                        isUnlimited ? "" : " that the nonce limit allows"));
  }
}
