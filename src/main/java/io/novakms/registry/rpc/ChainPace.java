package io.novakms.registry.rpc;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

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

  /**
   * Measures the chain behind {@code rpc} from the timestamps of two blocks, without waiting for a
   * new one.
   *
   * @param id the id that the provider has reported
   * @param reader makes a call to {@code rpc}, and repeats it after a failure
   * @throws ChainException if the provider does not return the blocks
   */
  public static ChainPace measure(
      JsonRpc rpc, BigInteger id, Function<RpcCall, RpcResponse> reader) {
    if (minesOnDemand(reader)) {
      return new ChainPace(id, true, Optional.empty());
    }
    ChainBlock head = block(rpc, reader, "latest");
    // The timestamp of the genesis block is arbitrary.
    long blocks = Math.min(SAMPLE_BLOCKS, head.number() - 1);
    if (blocks < 1) {
      return new ChainPace(id, false, Optional.empty());
    }
    ChainBlock earlier = block(rpc, reader, Quantity.of(head.number() - blocks));
    Duration span = Duration.between(earlier.timestamp(), head.timestamp());
    return new ChainPace(
        id, false, Optional.of(span.dividedBy(blocks)).filter(mean -> mean.toMillis() > 0));
  }

  private static boolean minesOnDemand(Function<RpcCall, RpcResponse> reader) {
    try {
      return Provider.AUTOMINE.stream().map(reader).anyMatch(Provider::isTrue);
    } catch (ChainException e) {
      // Some hosted providers refuse a whole request that names a development chain's method.
      return false;
    }
  }

  private static ChainBlock block(
      JsonRpc rpc, Function<RpcCall, RpcResponse> reader, String number) {
    try {
      return ChainBlock.translate(
          rpc.result(reader.apply(RpcCall.of("eth_getBlockByNumber", number, false))));
    } catch (UnreadableException e) {
      throw new ChainException(rpc.name() + " returned no usable block: " + e.getMessage(), e);
    }
  }
}
