package io.novakms.tool;

import io.novakms.registry.rpc.BundledReads;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.RetryDeadline;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.tx.PatientRpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;

/**
 * Makes many reads of contracts for a tool, in the bundles that nodes use. A read that its bundle
 * left unanswered is repeated alone, so it waits and fails as any {@link PatientRpc#read} does.
 */
final class BulkReads {
  /** Ten full bundles, which a tool sends in one HTTP request. */
  public static final int PAGE = 240;

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private BulkReads() {}

  /**
   * Returns the decoded response to each of {@code reads}, in their order.
   *
   * @param decode also gets the provider's errors, and ends the reading by throwing
   * @throws ChainException if the provider does not respond
   */
  public static <T> List<T> read(
      PatientRpc rpc, List<ContractRead> reads, BiFunction<ContractRead, RpcResponse, T> decode) {
    // The size that fits depends on the kind of record, so it is learned anew for each list.
    BundledReads bundles = new BundledReads(rpc.provider());
    List<T> results = new ArrayList<>();
    for (List<ContractRead> page : reads.stream().gather(Gatherers.windowFixed(PAGE)).toList()) {
      Map<ContractRead, RpcResponse> known = page.size() > 1 ? ask(rpc, bundles, page) : Map.of();
      for (ContractRead read : page) {
        RpcResponse response =
            known.containsKey(read) ? known.get(read) : rpc.read(read.at("latest"));
        results.add(decode.apply(read, response));
      }
    }
    return results;
  }

  private static Map<ContractRead, RpcResponse> ask(
      PatientRpc rpc, BundledReads bundles, List<ContractRead> page) {
    RetryDeadline deadline = RetryDeadline.of(rpc.provider().ticker(), PATIENCE);
    try {
      return bundles.responses(new LinkedHashSet<>(page), rpc.block(), deadline);
    } catch (ChainException e) {
      // The first single read reports the failure if it lasts.
      return Map.of();
    }
  }
}
