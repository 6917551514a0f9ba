package io.novakms.cli.keys;

import io.novakms.policy.Constraint;
import io.novakms.policy.MinRatio;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The worst terms on which an action swaps an exact input.
 *
 * @param input the amount that it sells
 * @param rate the least that it gets for one smallest unit of the input
 */
record SwapTerms(BigInteger chain, String sold, String bought, Slot input, BigDecimal rate) {
  /** Returns the terms for each pair that {@code action} lists; none if its price is unlimited. */
  static Stream<SwapTerms> of(BigInteger chain, Action action) {
    Optional<BigDecimal> rate = rateOf(action);
    if (rate.isEmpty()) {
      return Stream.empty();
    }
    Slot input = action.named("amountIn").orElseThrow();
    return tokens(action, true).stream()
        .flatMap(
            sold ->
                tokens(action, false).stream()
                    .map(bought -> new SwapTerms(chain, sold, bought, input, rate.get())));
  }

  /** Returns the ratio that ties the least output to the input, if the action has one. */
  static Optional<MinRatio> ratioOf(Action action) {
    return Stream.concat(Stream.of(action.slots()), action.all().map(Slot::parts))
        .flatMap(
            siblings ->
                siblings.stream()
                    .filter(slot -> KnownContracts.SWAP_OUTPUTS.contains(slot.name()))
                    .flatMap(output -> output.range().flatMap(Constraint.Range::minRatio).stream())
                    .filter(
                        ratio -> KnownContracts.AMOUNTS.contains(siblings.get(ratio.of()).name())))
        .findFirst();
  }

  private static Optional<BigDecimal> rateOf(Action action) {
    if (!action.has("amountIn") || !action.has("amountOutMinimum")) {
      return Optional.empty();
    }
    BigInteger output = action.named("amountOutMinimum").orElseThrow().lowest();
    Optional<BigInteger> input = action.named("amountIn").flatMap(Slot::highest);
    Optional<BigDecimal> fixed =
        input.filter(max -> max.signum() > 0).map(max -> quotient(output, max));
    Optional<BigDecimal> tied = ratioOf(action).map(ratio -> quotient(ratio.times(), ratio.per()));
    return Stream.concat(tied.stream(), fixed.stream())
        .filter(least -> least.signum() > 0)
        .max(Comparator.naturalOrder());
  }

  private static List<String> tokens(Action action, boolean isSold) {
    List<Slot> path = action.named("path").map(Slot::parts).orElse(List.of());
    return path.size() >= 2
        ? path.get(isSold ? 0 : path.size() - 1).listed()
        : action.named(isSold ? "tokenIn" : "tokenOut").map(Slot::listed).orElse(List.of());
  }

  private static BigDecimal quotient(BigInteger dividend, BigInteger divisor) {
    return new BigDecimal(dividend).divide(new BigDecimal(divisor), MathContext.DECIMAL128);
  }

  boolean reverses(SwapTerms other) {
    return chain.equals(other.chain) && sold.equals(other.bought) && bought.equals(other.sold);
  }
}
