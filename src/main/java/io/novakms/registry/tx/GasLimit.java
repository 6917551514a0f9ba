package io.novakms.registry.tx;

import io.novakms.registry.rpc.Quantity;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import java.math.BigInteger;
import java.util.Optional;

/**
 * Chooses a transaction's gas limit. After the Glamsterdam fork, deploying a contract can take most
 * of a block, and more than a provider allows for one transaction.
 */
public final class GasLimit {
  /** Smaller limits are assumed to fit into a block, which saves a call. */
  private static final BigInteger LARGE = BigInteger.valueOf(1_000_000);

  private GasLimit() {}

  /** Adds a quarter, because the state may change before the transaction is mined. */
  static BigInteger withMargin(BigInteger estimate) {
    return estimate.add(estimate.shiftRight(2));
  }

  /** Adds as much of the margin as fits into a block of {@code chain}. */
  public static BigInteger withinBlock(BigInteger estimate, PatientRpc chain) {
    BigInteger wanted = withMargin(estimate);
    if (wanted.compareTo(LARGE) <= 0) {
      return wanted;
    }
    RpcResponse block = chain.read(RpcCall.of("eth_getBlockByNumber", "latest", false));
    // Each block may lower the limit by 1/1024, so this lasts for 16 blocks.
    return Quantity.find(block.value().path("gasLimit"))
        .map(limit -> limit.subtract(limit.shiftRight(6)).min(wanted).max(estimate))
        .orElse(wanted);
  }

  /** Returns the cause and its remedy, if the failure is due to a limit on gas or on its cost. */
  public static Optional<String> explain(RpcResponse.Failure failure) {
    if (failure.mentions("exceeds the configured cap")) {
      return Optional.of(
          "the transaction's highest fee is above the provider's cap (geth: --rpc.txfeecap). Try"
              + " again when gas is cheaper, or with another provider");
    }
    return failure.mentions("exceeds allowance", "out of gas", "exceeds block gas limit")
        ? Optional.of(
            "the transaction needs more gas than a block or the provider allows. After the"
                + " Glamsterdam fork, deploying the contracts needs a limit of 20 million. Raise"
                + " the chain's gas limit (geth: gasLimit in the genesis, or --dev.gaslimit), or"
                + " use another provider")
        : Optional.empty();
  }
}
