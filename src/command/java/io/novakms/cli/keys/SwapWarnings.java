package io.novakms.cli.keys;

import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds swaps through Uniswap's routers that can't succeed, or that never expire. */
final class SwapWarnings {
  /** The fees of Uniswap v3's pools, in millionths. */
  private static final Set<String> POOL_FEES = Set.of("100", "500", "3000", "10000");

  private static final String USUAL_FEES = "Fees are in millionths: 100, 500, 3000 or 10000.";
  private static final Set<String> FEES_ON_BASE = Set.of("200", "300", "400");
  private static final BigInteger BASE = BigInteger.valueOf(8453);

  /** PancakeSwap's router has the same functions, and this further fee. */
  private static final String FEE_OF_FORKS = "2500";

  /** Pools round to whole units, which changes the price of a smaller amount by over 1%. */
  private static final BigDecimal FEWEST_UNITS = BigDecimal.valueOf(100);

  private SwapWarnings() {}

  /**
   * Returns sentences, which name the rule only if they do not apply to its twin in a multicall.
   */
  static List<String> of(Rule rule) {
    List<String> warnings = new ArrayList<>();
    for (Action action : Action.allOf(rule)) {
      missingPools(rule, action).forEach(warnings::add);
      SwapTerms.of(rule.chainId(), action)
          .forEach(swap -> inverted(swap).or(() -> dust(swap, action)).ifPresent(warnings::add));
    }
    deadline(rule).ifPresent(warnings::add);
    return warnings;
  }

  private static Optional<String> deadline(Rule rule) {
    List<Action> actions = Action.allOf(rule);
    boolean expires = actions.stream().anyMatch(action -> action.has("deadline", Slot::limitsTime));
    if (expires || !(rule instanceof TransactionRule)) {
      return Optional.empty();
    }
    return actions.stream()
        .filter(KnownContracts::isSwap)
        .filter(swap -> swap.name().matches("exact(In|Out)put.*|swap.*For.*"))
        .findFirst()
        .map(
            swap ->
                ("%s allows %s without a limit on its deadline, so signed swaps can be held back"
                        + " for years and mined at once. Allow it only in a call whose deadline has"
                        + " a 'max_seconds_ahead', as 'nova-kms policy new trader"
                        + " --require-deadline' does.")
                    .formatted(rule.path(), swap.name()));
  }

  private static Stream<String> missingPools(Rule rule, Action action) {
    boolean isUniswap =
        HeldTokens.contracts(rule).stream().anyMatch(at -> WellKnownAddresses.find(at).isPresent());
    boolean isBase = rule.chainId().equals(BASE);
    return action.listed("fee").stream()
        .filter(fee -> action.has("tokenIn") && !POOL_FEES.contains(fee))
        .filter(fee -> !(isBase && FEES_ON_BASE.contains(fee)))
        .filter(fee -> isUniswap || !fee.equals(FEE_OF_FORKS))
        .map(fee -> "Uniswap has no pools with the fee " + fee + ". " + USUAL_FEES);
  }

  /** Only for this pair is it known which token is worth more. */
  private static Optional<String> inverted(SwapTerms swap) {
    TokenUnits known = TokenUnits.WELL_KNOWN;
    Optional<String> sold = known.symbol(swap.chain(), swap.sold());
    Optional<String> bought = known.symbol(swap.chain(), swap.bought());
    if (sold.isEmpty() || bought.isEmpty() || sold.equals(bought)) {
      return Optional.empty();
    }
    BigDecimal input = known.whole(swap.chain(), swap.sold());
    BigDecimal output = input.multiply(swap.rate());
    boolean sellsEther = sold.get().equals("WETH");
    boolean getsMore = output.compareTo(known.whole(swap.chain(), swap.bought())) > 0;
    return sellsEther == getsMore
        ? Optional.empty()
        : Optional.of(
            ("A price looks inverted: a swap of 1 %s %s %s. In 'policy new trader', a price is the"
                    + " amount of --token for one --buy token.")
                .formatted(
                    sold.get(),
                    sellsEther ? "may yield as little as" : "fails unless it yields",
                    known.amount(swap.chain(), swap.bought(), output)));
  }

  private static Optional<String> dust(SwapTerms swap, Action action) {
    Optional<BigDecimal> input = swap.input().highest().map(BigDecimal::new);
    if (input.isEmpty()
        || SwapTerms.ratioOf(action).isEmpty()
        || input.get().min(input.get().multiply(swap.rate())).compareTo(FEWEST_UNITS) >= 0) {
      return Optional.empty();
    }
    return Optional.of(
        ("The largest swap of %s sells or yields fewer than %s of a token's smallest units, so"
                + " rounding can make it fail. Check the amounts, the price and the decimals.")
            .formatted(swap.sold(), FEWEST_UNITS));
  }
}
