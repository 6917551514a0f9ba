package io.novakms.cli.keys;

import io.novakms.policy.TransactionRule;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;

/** The gas that common transactions need, and the lowest prices at which chains include them. */
final class GasNeeds {
  /** The gas limit for a transfer or an approval of a common token. */
  static final BigInteger TRANSFER = BigInteger.valueOf(65_000);

  private static final BigInteger PAYMENT = BigInteger.valueOf(21_000);
  private static final BigInteger UNKNOWN_CALL = BigInteger.valueOf(42_000);
  private static final BigInteger SWAP = BigInteger.valueOf(200_000);

  private static final int GWEI_DECIMALS = 9;
  private static final MathContext SHOWN = new MathContext(3, RoundingMode.DOWN);

  /** 0.01 gwei, a usual price on rollups. */
  private static final long LOWEST_PRICE = 10_000_000L;

  /** Gas costs more on Ethereum, and Polygon has a minimum tip. */
  private static final Map<String, Long> HIGHER_PRICES =
      Map.of("1", 1_000_000_000L, "137", 25_000_000_000L);

  private GasNeeds() {}

  /** Returns the price in wei below which a limit on gas prices is useless on {@code chain}. */
  static BigInteger lowestPrice(BigInteger chain) {
    return BigInteger.valueOf(HIGHER_PRICES.getOrDefault(chain.toString(), LOWEST_PRICE));
  }

  /** Returns the gas limit that the rule's transactions need, or a lower bound if it is unknown. */
  static BigInteger of(TransactionRule rule) {
    return known(rule).orElse(rule.call().isPresent() ? UNKNOWN_CALL : PAYMENT);
  }

  /** Returns the gas limit if the rule swaps, transfers or approves tokens. */
  static Optional<BigInteger> known(TransactionRule rule) {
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
