package io.novakms.cli.keys;

import io.novakms.policy.Rule;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds gas limits that are too low for the user operations of a SimpleAccount. Its sentences name
 * no rule, because an account's rules usually share their limits.
 */
final class OperationWarnings {
  private static final Limit DEPLOYMENT =
      new Limit(
          "verificationGasLimit",
          "--max-verification-gas",
          GasNeeds.DEPLOYMENT,
          "may be too low to deploy the account (error AA13 or AA26), which can lock its funds");
  private static final Limit VERIFICATION =
      new Limit(
          "verificationGasLimit",
          "--max-verification-gas",
          GasNeeds.VERIFICATION,
          "may be too low to verify an operation (error AA26)");
  private static final Limit CALL =
      new Limit(
          "callGasLimit",
          "--max-call-gas",
          GasNeeds.OPERATION_CALL,
          "may be too low to transfer a token or ether to new recipients");
  private static final Limit BUNDLING =
      new Limit(
          "preVerificationGas",
          "--max-pre-verification-gas",
          GasNeeds.BUNDLING,
          "may not cover a bundler's cost, so that none takes an operation");

  private OperationWarnings() {}

  /** A gas limit of an operation, with the recipe's option and the result of a low value. */
  private record Limit(String member, String option, GasNeeds.Need need, String result) {
    Optional<String> warning(Action operation, BigInteger needed) {
      String text = "A '%s' of %s %s. Allow at least %s (%s).";
      return below(operation, member, needed)
          .map(gas -> text.formatted(member, gas, result, need.afterFork(), option));
    }
  }

  /** Returns the warnings that apply even before the Glamsterdam fork. */
  static List<String> of(Rule rule) {
    return Stream.concat(
            lowLimits(rule, GasNeeds.Need::beforeFork),
            operation(rule).flatMap(one -> lowPrice(rule.chainId(), one).stream()))
        .toList();
  }

  /** Returns one warning for all limits that are too low after the Glamsterdam fork. */
  static Optional<String> afterFork(Rule rule) {
    return lowLimits(rule, GasNeeds.Need::afterFork)
        .reduce((first, second) -> first + " " + second)
        .map(
            limits ->
                ("After the Glamsterdam fork, user operations need more gas. %s For a new key, use"
                        + " the defaults of 'nova-kms policy new smart-account --gas-headroom'."
                        + " For a funded key, see %s.")
                    .formatted(limits, ForkEffects.GUIDE));
  }

  private static Stream<Action> operation(Rule rule) {
    return Action.of(rule).filter(action -> action.name().equals(UserOperations.TYPE)).stream();
  }

  private static Stream<String> lowLimits(Rule rule, Function<GasNeeds.Need, BigInteger> needed) {
    return operation(rule)
        .flatMap(
            operation ->
                Stream.of(deploys(operation) ? DEPLOYMENT : VERIFICATION, CALL, BUNDLING)
                    .map(limit -> limit.warning(operation, needed.apply(limit.need()))))
        .flatMap(Optional::stream);
  }

  private static boolean deploys(Action operation) {
    return !operation.named("initCode").map(Slot::listed).equals(Optional.of(List.of("0x")));
  }

  private static Optional<String> lowPrice(BigInteger chain, Action operation) {
    BigInteger usual = GasNeeds.lowestPrice(chain);
    return below(operation, "maxFeePerGas", usual)
        // A price of 0 is meant for a bundler that is paid in another way.
        .filter(price -> price.signum() > 0)
        .map(
            price ->
                ("A 'maxFeePerGas' of %s is below the usual %s on chain %s, so bundlers may take no"
                        + " operation. Raise --max-fee and --gas-per-day.")
                    .formatted(GasNeeds.gwei(price), GasNeeds.gwei(usual), chain));
  }

  /** Returns the highest value of a member, if it is less than {@code needed}. */
  private static Optional<BigInteger> below(Action operation, String member, BigInteger needed) {
    return operation.named(member).flatMap(Slot::highest).filter(max -> max.compareTo(needed) < 0);
  }
}
