package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicySentences.window;

import io.novakms.policy.Budget;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** States the most that a compromised app can lose through payments, swaps and gas. */
record WorstCases(Policy policy, TokenUnits tokens) {
  private static final BigDecimal PERCENT = BigDecimal.valueOf(100);

  List<String> sentences() {
    List<SwapTerms> swaps = new ArrayList<>();
    for (Rule rule : policy.rules()) {
      Action.allOf(rule)
          .forEach(action -> SwapTerms.of(rule.chainId(), action).forEach(swaps::add));
    }
    Set<String> sentences = new LinkedHashSet<>();
    policy.budgets().forEach(budget -> payments(budget).ifPresent(sentences::add));
    swaps.forEach(swap -> sentences.add(price(swap) + " " + loss(swap)));
    for (SwapTerms swap : swaps) {
      swaps.stream()
          .filter(swap::reverses)
          .flatMap(back -> roundTrip(swap, back))
          .forEach(sentences::add);
    }
    policy.rules().forEach(rule -> gas(rule).ifPresent(sentences::add));
    policy.rules().forEach(rule -> gasPrice(rule).ifPresent(sentences::add));
    GasCosts.of(policy).forEach(sentences::add);
    sentences.add(ForkEffects.summary(policy));
    return List.copyOf(sentences);
  }

  /** States a budget in whole tokens, if only payments in one token of one chain charge it. */
  private Optional<String> payments(Budget budget) {
    List<Rule> charging =
        policy.rules().stream().filter(rule -> rule.budgets().contains(budget.name())).toList();
    List<String> charged =
        charging.stream()
            .flatMap(rule -> HeldTokens.chargedBy(rule, budget.name()).stream())
            .distinct()
            .toList();
    List<BigInteger> chains = charging.stream().map(Rule::chainId).distinct().toList();
    boolean swaps =
        charging.stream().flatMap(r -> Action.allOf(r).stream()).anyMatch(KnownContracts::isSwap);
    if (swaps || charged.size() != 1 || chains.size() != 1) {
      return Optional.empty();
    }
    String most =
        tokens.amount(chains.getFirst(), charged.getFirst(), new BigDecimal(budget.max()));
    return Optional.of(
        "Within %s, the payments that '%s' counts send at most %s."
            .formatted(window(budget), budget.name(), most));
  }

  /** Quotes the price for one of the more valuable token, as people do. */
  private String price(SwapTerms swap) {
    BigDecimal wholeSold = tokens.whole(swap.chain(), swap.sold());
    BigDecimal wholeBought = tokens.whole(swap.chain(), swap.bought());
    BigDecimal input = wholeSold.max(wholeBought.divide(swap.rate(), MathContext.DECIMAL128));
    return "Worst price: %s for %s.".formatted(sold(swap, input), bought(swap, input));
  }

  private String loss(SwapTerms swap) {
    Optional<Budget> budget = tightest(swap.input());
    if (budget.isEmpty()) {
      return "No budget limits how much it swaps at that price.";
    }
    BigDecimal input = new BigDecimal(budget.get().max());
    return "Largest loss within %s: %s, less the market value of %s."
        .formatted(window(budget.get()), sold(swap, input), bought(swap, input));
  }

  private String sold(SwapTerms swap, BigDecimal input) {
    return tokens.amount(swap.chain(), swap.sold(), input);
  }

  private String bought(SwapTerms swap, BigDecimal input) {
    return tokens.amount(swap.chain(), swap.bought(), input.multiply(swap.rate()));
  }

  private static Stream<String> roundTrip(SwapTerms there, SwapTerms back) {
    BigDecimal lost = BigDecimal.ONE.subtract(there.rate().multiply(back.rate()));
    return Stream.of(lost.multiply(PERCENT).setScale(1, RoundingMode.HALF_UP))
        .filter(percent -> percent.signum() > 0)
        .map(percent -> "Buying and selling back at the worst prices loses " + percent + "%.");
  }

  private Optional<String> gas(Rule rule) {
    Optional<Action> operation = Action.of(rule).filter(UserOperations::isOne);
    Optional<BigInteger> gas = operation.flatMap(UserOperations::highestGas);
    Optional<Budget> prices =
        operation.flatMap(one -> one.named("maxFeePerGas")).flatMap(this::tightest);
    if (gas.isEmpty() || prices.isEmpty()) {
      return Optional.empty();
    }
    String fees = Currency.amount(rule.chainId(), prices.get().max().multiply(gas.get()));
    Slot overhead = operation.get().named("preVerificationGas").orElseThrow();
    String count =
        tightest(overhead)
            .filter(any -> overhead.lowest().signum() > 0)
            .map(
                budget ->
                    " It signs at most %s of them within %s."
                        .formatted(budget.max().divide(overhead.lowest()), window(budget)))
            .orElse("");
    return Optional.of(
        "Within %s, its user operations pay at most %s for gas.%s"
            .formatted(window(prices.get()), fees, count));
  }

  private Optional<String> gasPrice(Rule rule) {
    Optional<Slot> slot =
        Action.of(rule).filter(UserOperations::isOne).flatMap(one -> one.named("maxFeePerGas"));
    BigInteger price = slot.flatMap(Slot::highest).orElse(BigInteger.ZERO);
    if (price.signum() <= 0 || Slot.isHuge(price)) {
      return Optional.empty();
    }
    String count =
        slot.flatMap(this::tightest)
            .map(
                one ->
                    " At that price, it signs %s within %s."
                        .formatted(one.max().divide(price), window(one)))
            .orElse("");
    return Optional.of(
        "It signs no user operation while the bundler asks for more than %s per gas.%s"
            .formatted(GasNeeds.gwei(price), count));
  }

  /** Returns the budget of {@code slot} that allows the least per second. */
  private Optional<Budget> tightest(Slot slot) {
    return policy.budgets().stream()
        .filter(budget -> slot.charges().contains(budget.name()))
        .min(Comparator.comparingDouble(one -> one.max().doubleValue() / one.window().toSeconds()));
  }
}
