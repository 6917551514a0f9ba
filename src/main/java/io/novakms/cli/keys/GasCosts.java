package io.novakms.cli.keys;

import io.novakms.policy.Policy;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** States the gas price at which a key's transactions stop, and what their fees can cost it. */
final class GasCosts {
  private GasCosts() {}

  static Stream<String> of(Policy policy) {
    List<TransactionRule> rules =
        policy.rules().stream()
            .filter(TransactionRule.class::isInstance)
            .map(TransactionRule.class::cast)
            .toList();
    return Stream.concat(priceLimits(rules), unbudgetedFees(rules).stream());
  }

  /** Returns a sentence for each chain, on the call that the lowest gas price stops. */
  private static Stream<String> priceLimits(List<TransactionRule> rules) {
    Map<BigInteger, TransactionRule> first = new TreeMap<>();
    for (TransactionRule rule : rules) {
      if (!rule.isAnyChain() && GasNeeds.known(rule).isPresent()) {
        first.merge(rule.chainId(), rule, (a, b) -> price(a).compareTo(price(b)) <= 0 ? a : b);
      }
    }
    return first.values().stream()
        .map(
            rule ->
                "On chain %s, 'max_fee' covers a %s of %s gas up to a price of %s."
                    .formatted(
                        rule.chainId(),
                        Action.allOf(rule).stream().anyMatch(KnownContracts::isSwap)
                            ? "swap"
                            : "token call",
                        GasNeeds.of(rule),
                        GasNeeds.gwei(price(rule))));
  }

  private static BigInteger price(TransactionRule rule) {
    return rule.maxFee().divide(GasNeeds.of(rule));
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
