package io.novakms.cli.keys;

import io.novakms.policy.TransactionRule;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;

/**
 * The gas that common transactions need, and the lowest prices at which chains include them. {@code
 * .ci/recipes} runs each with exactly these limits on geth, before and after the Glamsterdam fork.
 */
final class GasNeeds {
  /** A transfer of a common token to a new holder, or a first approval. */
  static final Need TRANSFER = new Need(65_000, 160_000);

  /** The verification of a SimpleAccount's first user operation, which deploys the account. */
  static final Need DEPLOYMENT = new Need(250_000, 1_000_000);

  /** The verification of a later operation, with a new nonce key as viem uses by default. */
  static final Need VERIFICATION = new Need(100_000, 200_000);

  /** An operation's call that sends a token or ether to an unused address. */
  static final Need OPERATION_CALL = new Need(70_000, 250_000);

  /** The cost of a bundle of one operation that the EntryPoint does not meter. */
  static final Need BUNDLING = new Need(50_000, 160_000);

  /** Ether for an unused address. */
  private static final Need PAYMENT = new Need(21_000, 210_000);

  private static final Need SWAP = new Need(200_000, 420_000);

  /** Only a lower bound. */
  private static final Need UNKNOWN_CALL = new Need(42_000, 42_000);

  private static final int GWEI_DECIMALS = 9;
  private static final MathContext SHOWN = new MathContext(3, RoundingMode.DOWN);

  /** 0.01 gwei, a usual price on rollups. */
  private static final long LOWEST_PRICE = 10_000_000L;

  /** Gas costs more on Ethereum, and Polygon has a minimum tip. */
  private static final Map<String, Long> HIGHER_PRICES =
      Map.of("1", 1_000_000_000L, "137", 25_000_000_000L);

  private GasNeeds() {}

  /** A sufficient gas limit before and after the Glamsterdam fork. */
  record Need(BigInteger beforeFork, BigInteger afterFork) {
    Need(long beforeFork, long afterFork) {
      this(BigInteger.valueOf(beforeFork), BigInteger.valueOf(afterFork));
    }
  }

  /** Returns the price in wei below which a limit on gas prices is useless on {@code chain}. */
  static BigInteger lowestPrice(BigInteger chain) {
    return BigInteger.valueOf(HIGHER_PRICES.getOrDefault(chain.toString(), LOWEST_PRICE));
  }

  /** Returns the gas limit that the rule's transactions need, or a lower bound if it is unknown. */
  static Need of(TransactionRule rule) {
    return known(rule).orElse(rule.call().isPresent() ? UNKNOWN_CALL : PAYMENT);
  }

  /** Returns the gas limit if the rule swaps, transfers or approves tokens. */
  static Optional<Need> known(TransactionRule rule) {
    if (Action.allOf(rule).stream().anyMatch(KnownContracts::isSwap)) {
      return Optional.of(SWAP);
    }
    return Action.of(rule).filter(KnownContracts::movesTokens).map(any -> TRANSFER);
  }

  /** Returns text such as "15.3 gwei", rounded down to three digits. */
  static String gwei(BigInteger wei) {
    return new BigDecimal(wei, GWEI_DECIMALS).round(SHOWN).stripTrailingZeros().toPlainString()
        + " gwei";
  }
}
