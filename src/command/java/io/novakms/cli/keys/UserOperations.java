package io.novakms.cli.keys;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges the gas of ERC-4337 user operations, which the account pays to any bundler. */
final class UserOperations {
  /** The name of the struct that EntryPoint 0.8 has its accounts sign. */
  static final String TYPE = "PackedUserOperation";

  /** The members that hold two gas values each. */
  static final Set<String> PACKED = Set.of("accountGasLimits", "gasFees");

  private static final Set<String> LIMITS =
      Set.of("verificationGasLimit", "callGasLimit", "preVerificationGas");
  private static final String PRICE = "maxFeePerGas";
  private static final String FREE_GAS =
      "with free gas fields, so a bundler can collect the account's balance as a fee. ";

  private UserOperations() {}

  static boolean isOne(Action action) {
    return action.has("preVerificationGas") && !action.named(Set.of(PRICE, "gasFees")).isEmpty();
  }

  /** Returns the sum of the three gas limits; empty unless each has a maximum. */
  static Optional<BigInteger> highestGas(Action action) {
    List<BigInteger> limits =
        action.named(LIMITS).stream().flatMap(slot -> slot.highest().stream()).toList();
    return limits.size() == LIMITS.size()
        ? limits.stream().reduce(BigInteger::add)
        : Optional.empty();
  }

  /** Returns a clause that continues "the rule allows the action ...", if gas can drain it. */
  static Optional<String> warning(Action action) {
    if (action.named(Set.of(PRICE, "gasFees")).stream().anyMatch(Slot::isZero)) {
      return Optional.empty();
    }
    List<Slot> packed = action.named(PACKED);
    if (packed.stream().anyMatch(Slot::isFree)
        || Stream.concat(action.named(LIMITS).stream(), action.named(PRICE).stream())
            .anyMatch(Slot::isUnlimited)) {
      return Optional.of(
          FREE_GAS
              + "Give the three gas limits and 'maxFeePerGas' a 'max'"
              + (packed.isEmpty() ? "." : ", with 'halves' for 'accountGasLimits' and 'gasFees'."));
    }
    boolean isCounted =
        action.has(PRICE, Slot::isCharged)
            || action.named(LIMITS).stream()
                .anyMatch(gas -> gas.isCharged() && gas.lowest().signum() > 0)
            || action.named("nonce").filter(Slot::isUnlimited).isEmpty();
    return isCounted
        ? Optional.empty()
        : Optional.of(
            "any number of times, so a bundler can collect the account's balance as fees. Charge"
                + " 'maxFeePerGas' to a budget.");
  }
}
