package io.novakms.registry.rpc;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;

/**
 * How a chain makes its blocks, as one provider reports it.
 *
 * @param id the chain's id (EIP-155)
 * @param minesOnDemand whether it is a development chain that makes blocks only for transactions
 * @param interval the mean time between its recent blocks; empty if it has too few to tell
 */
public record ChainPace(BigInteger id, boolean minesOnDemand, Optional<Duration> interval) {
  /** Timestamps have whole seconds, so an interval of a quarter of a second needs many blocks. */
  private static final int SAMPLE_BLOCKS = 200;

  private static final Duration MAX_LIMITED = Duration.ofSeconds(16);

  /**
   * Measures the chain behind {@code rpc} from the timestamps of two blocks, without waiting for a
   * new one.
   *
   * @throws ChainException if the provider does not return the id or the blocks
   */
  public static ChainPace measure(JsonRpc rpc) {
    Provider provider = new Provider(rpc);
    BigInteger id = provider.chainId();
    if (minesOnDemand(provider)) {
      return new ChainPace(id, true, Optional.empty());
    }
    ChainBlock head = block(rpc, "latest");
    // The timestamp of the genesis block is arbitrary.
    long blocks = Math.min(SAMPLE_BLOCKS, head.number() - 1);
    if (blocks < 1) {
      return new ChainPace(id, false, Optional.empty());
    }
    ChainBlock earlier = block(rpc, Quantity.of(head.number() - blocks));
    Duration span = Duration.between(earlier.timestamp(), head.timestamp());
    return new ChainPace(
        id, false, Optional.of(span.dividedBy(blocks)).filter(mean -> mean.toMillis() > 0));
  }

  private static boolean minesOnDemand(Provider provider) {
    try {
      return provider.minesOnDemand();
    } catch (ChainException e) {
      // Some hosted providers refuse a whole request that names a development chain's method.
      return false;
    }
  }

  private static ChainBlock block(JsonRpc rpc, String number) {
    try {
      return ChainBlock.translate(
          rpc.result(
              RateLimitRetry.ask(
                  rpc, RpcCall.of("eth_getBlockByNumber", number, false), MAX_LIMITED)));
    } catch (UnreadableException e) {
      throw new ChainException(rpc.name() + " returned no usable block: " + e.getMessage(), e);
    }
  }
}
