package io.novakms.cli.keys;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;

/** Names amounts of a chain's native currency, which is ether only on some chains. */
final class Currency {
  /** The number of decimals of ether. */
  static final int DECIMALS = 18;

  /** Ethereum, its test networks, well-known rollups that pay gas in ether, and local chains. */
  private static final Set<String> ETHER_CHAINS =
      Set.of(
          ("1 10 130 324 480 1337 8453 17000 31337 42161 42170 57073 59144 81457 84532 421614"
                  + " 534352 560048 7777777 11155111 11155420")
              .split(" "));

  private Currency() {}

  static boolean isEther(BigInteger chainId) {
    return ETHER_CHAINS.contains(chainId.toString());
  }

  static String name(BigInteger chainId) {
    return isEther(chainId) ? "ether" : "native currency";
  }

  /**
   * Returns text such as "0.001 ether", or the amount in wei if the currency is unknown. Chain 0 is
   * any chain.
   */
  static String amount(BigInteger chainId, BigInteger wei) {
    String whole = new BigDecimal(wei, DECIMALS).stripTrailingZeros().toPlainString();
    if (chainId.signum() == 0) {
      return whole + " ether (or other native currency)";
    }
    return isEther(chainId) ? whole + " ether" : wei + " wei of the native currency";
  }
}
