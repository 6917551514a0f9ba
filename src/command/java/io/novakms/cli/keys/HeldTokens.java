package io.novakms.cli.keys;

import io.novakms.model.Wallet;
import io.novakms.policy.MessageRule;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Infers from a policy's rules which tokens its key holds and spends. Tokens are addresses. */
final class HeldTokens {
  private HeldTokens() {}

  /** Returns the tokens that the rules buy, transfer, or approve to a contract that they call. */
  static SortedSet<String> of(List<Rule> rules) {
    List<String> called =
        rules.stream()
            .filter(
                rule -> Action.of(rule).filter(one -> !KnownContracts.movesTokens(one)).isPresent())
            .flatMap(rule -> contracts(rule).stream())
            .toList();
    SortedSet<String> tokens = new TreeSet<>();
    for (Rule rule : rules) {
      Action.allOf(rule).forEach(action -> tokens.addAll(bought(action)));
      tokens.addAll(transferredBy(rule));
      Action.of(rule)
          .filter(action -> action.name().equals("approve") && action.named("token").isEmpty())
          .filter(action -> listed(action, Set.of("spender")).anyMatch(called::contains))
          .ifPresent(approval -> tokens.addAll(contracts(rule)));
    }
    return tokens;
  }

  /** Returns the tokens that {@code rule} itself sends. An approval sends none. */
  static List<String> transferredBy(Rule rule) {
    return Action.of(rule).filter(KnownContracts::transfersTokens).isPresent()
        ? contracts(rule)
        : List.of();
  }

  /** Returns the tokens whose amounts {@code rule} charges to {@code budget}, as far as known. */
  static List<String> chargedBy(Rule rule, String budget) {
    List<String> tokens = new ArrayList<>();
    List<String> targets = contracts(rule);
    Action.of(rule).ifPresent(action -> addCharged(action, targets, budget, tokens));
    return tokens;
  }

  /** Returns the chain of a transaction or of typed data; 0 for a message. */
  static BigInteger chain(Rule rule) {
    return switch (rule) {
      case TransactionRule transaction -> transaction.chainId();
      case TypedDataRule typed -> typed.chainId();
      case MessageRule _ -> BigInteger.ZERO;
    };
  }

  private static void addCharged(
      Action action, List<String> targets, String budget, List<String> tokens) {
    if (action.all().anyMatch(slot -> slot.charges().contains(budget))) {
      Set<String> names = Set.of("token", "tokenIn");
      if (!action.named(names).isEmpty()) {
        listed(action, names).forEach(tokens::add);
      } else if (KnownContracts.movesTokens(action)) {
        tokens.addAll(targets);
      }
    }
    // A smart account sends its nested call to the contract in 'to'.
    List<String> next =
        action.named("to").isPresent() ? listed(action, Set.of("to")).toList() : targets;
    action
        .all()
        .flatMap(slot -> slot.call().stream())
        .forEach(nested -> addCharged(nested, next, budget, tokens));
  }

  private static List<String> bought(Action swap) {
    if (listed(swap, Set.of("recipient", "to")).noneMatch("self"::equals)) {
      return List.of();
    }
    List<Slot> path = swap.named("path").map(Slot::parts).orElse(List.of());
    return path.size() < 2 || swap.name().endsWith("ForETH")
        ? listed(swap, Set.of("tokenOut")).toList()
        : path.get(path.size() - 1).listed();
  }

  /** Returns the values that the slots with these names list. */
  static Stream<String> listed(Action action, Set<String> names) {
    return action.named(names).stream().flatMap(slot -> slot.listed().stream());
  }

  /** Returns the contracts that {@code rule} names. */
  static List<String> contracts(Rule rule) {
    return switch (rule) {
      case TransactionRule transaction -> transaction.to().stream().map(Wallet::address).toList();
      case TypedDataRule typed -> List.of(typed.verifyingContract().address());
      case MessageRule _ -> List.of();
    };
  }
}
