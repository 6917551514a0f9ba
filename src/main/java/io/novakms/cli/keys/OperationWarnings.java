package io.novakms.cli.keys;

import io.novakms.policy.Rule;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds gas limits that are too low for the user operations of a SimpleAccount. {@code .ci/recipes}
 * runs an account at exactly these minimums.
 */
final class OperationWarnings {
  /** Deploying the account and checking a signature takes about 215,000 with EntryPoint 0.8. */
  private static final int DEPLOYMENT = 250_000;

  /** A transfer of a plain token takes about 37,000, and one behind a proxy takes more. */
  private static final int CALL = 70_000;

  /** A bundle of one operation costs its bundler about 45,000 that the EntryPoint doesn't meter. */
  private static final int OVERHEAD = 50_000;

  private static final String LOCKED =
      " An account that was not deployed locks the funds that reach it forever.";

  private OperationWarnings() {}

  /** Returns sentences that name no rule, because an account's rules usually share their limits. */
  static List<String> of(Rule rule) {
    return Action.of(rule).filter(action -> action.name().equals(UserOperations.TYPE)).stream()
        .flatMap(operation -> warnings(HeldTokens.chain(rule), operation))
        .toList();
  }

  private static Stream<String> warnings(BigInteger chain, Action operation) {
    boolean deploys =
        !operation.named("initCode").map(Slot::listed).equals(Optional.of(List.of("0x")));
    BigInteger lowestPrice = GasNeeds.lowestPrice(chain);
    return Stream.of(
            below(operation, "verificationGasLimit", BigInteger.valueOf(DEPLOYMENT))
                .filter(any -> deploys)
                .map(
                    gas ->
                        ("A 'verificationGasLimit' of %s may be too low to deploy the account (error"
                                + " AA13 or AA26).%s Allow at least %s (--max-verification-gas).")
                            .formatted(gas, LOCKED, DEPLOYMENT)),
            below(operation, "callGasLimit", BigInteger.valueOf(CALL))
                .map(
                    gas ->
                        ("A 'callGasLimit' of %s may be too low to transfer a token. Allow at least"
                                + " %s (--max-call-gas).")
                            .formatted(gas, CALL)),
            below(operation, "preVerificationGas", BigInteger.valueOf(OVERHEAD))
                .map(
                    gas ->
                        ("A 'preVerificationGas' of %s may not cover a bundler's cost, so that none"
                                + " takes an operation.%s Allow at least %s"
                                + " (--max-pre-verification-gas).")
                            .formatted(gas, LOCKED, OVERHEAD)),
            // A price of 0 is meant for a bundler that is paid in another way.
            below(operation, "maxFeePerGas", lowestPrice)
                .filter(price -> price.signum() > 0)
                .map(
                    price ->
                        ("A 'maxFeePerGas' of %s is below the usual %s on chain %s, so bundlers may"
                                + " take no operation.%s Raise --max-fee and --gas-per-day, or"
                                + " lower the gas limits.")
                            .formatted(
                                GasNeeds.gwei(price), GasNeeds.gwei(lowestPrice), chain, LOCKED)))
        .flatMap(Optional::stream);
  }

  /** Returns the highest value of a member, if it is less than {@code needed}. */
  private static Optional<BigInteger> below(Action operation, String member, BigInteger needed) {
    return operation.named(member).flatMap(Slot::highest).filter(max -> max.compareTo(needed) < 0);
  }
}
