package io.novakms.cli.keys;

import static java.util.function.Predicate.not;

import io.novakms.model.Wallet;
import io.novakms.policy.MessageRule;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Infers from a policy's rules which tokens its key holds and spends. Tokens are addresses. */
final class HeldTokens {
  private HeldTokens() {}

  /** Returns the tokens that the rules buy, transfer, or approve to a contract that they call. */
  static SortedSet<String> of(List<Rule> rules) {
    List<String> called =
        rules.stream()
            .filter(rule -> Action.of(rule).filter(not(KnownContracts::movesTokens)).isPresent())
            .flatMap(rule -> contracts(rule).stream())
            .toList();
    SortedSet<String> tokens = new TreeSet<>();
    for (Rule rule : rules) {
      Action.allOf(rule).forEach(action -> tokens.addAll(bought(action)));
      tokens.addAll(transferredBy(rule));
      Action.of(rule)
          .filter(action -> action.name().equals("approve") && !action.has("token"))
          .filter(action -> action.listed("spender").stream().anyMatch(called::contains))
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

  /** Returns those of {@code rules} that allow transactions. */
  static List<TransactionRule> transactions(List<Rule> rules) {
    return rules.stream()
        .filter(TransactionRule.class::isInstance)
        .map(TransactionRule.class::cast)
        .toList();
  }

  private static void addCharged(
      Action action, List<String> targets, String budget, List<String> tokens) {
    if (action.all().anyMatch(slot -> slot.charges().contains(budget))) {
      if (action.has("token") || action.has("tokenIn")) {
        tokens.addAll(action.listed("token", "tokenIn"));
      } else if (KnownContracts.movesTokens(action)) {
        tokens.addAll(targets);
      }
    }
    action
        .nested()
        .forEach(call -> addCharged(call, action.nestedTargets(targets), budget, tokens));
  }

  private static List<String> bought(Action swap) {
    if (!swap.listed("recipient", "to").contains("self")) {
      return List.of();
    }
    List<Slot> path = swap.named("path").map(Slot::parts).orElse(List.of());
    return path.size() < 2 || swap.name().endsWith("ForETH")
        ? swap.listed("tokenOut")
        : path.getLast().listed();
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
