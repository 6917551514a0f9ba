package io.novakms.registry;

import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * Explains a reading that failed on an empty answer. The usual cause is a provider of another
 * chain, a wrong address or a reset, but only the code at the address tells that from a provider's
 * fault.
 */
public final class MissingContract {
  /** Ends every message about a missing contract. */
  public static final String RESET_HINT =
      "If the contract was there before, the chain may have been reset: see"
          + " docs/guide/chain.md#if-the-chain-was-reset";

  private MissingContract() {}

  /** Returns a failure that names the chain and the address, or else {@code failure}. */
  static ChainException explain(
      ChainException failure, CallResults answers, MembershipPlan plan, List<JsonRpc> providers) {
    return find("KMS_REGISTRY_ADDRESS", plan.hash(), answers, providers)
        .or(() -> find("NOVA_APP_REGISTRY_ADDRESS", plan.activeInstances(), answers, providers))
        .map(message -> new ChainException(message, failure))
        .orElse(failure);
  }

  private static Optional<String> find(
      String setting, ContractRead read, CallResults answers, List<JsonRpc> providers) {
    if (!answers.mayLackContract(read)) {
      return Optional.empty();
    }
    return providers.stream().flatMap(rpc -> ask(rpc, setting, read).stream()).findFirst();
  }

  private static Optional<String> ask(JsonRpc rpc, String setting, ContractRead read) {
    RpcCall code = RpcCall.of("eth_getCode", read.contract().address(), "latest");
    try {
      List<RpcResponse> answers = rpc.call(List.of(code, RpcCall.of("eth_chainId"))).answers();
      if (!rpc.result(answers.get(0)).asString("").equals("0x")) {
        return Optional.empty();
      }
      BigInteger chain = rpc.quantity(answers.get(1));
      return Optional.of(
          ("%s has the chain id %s, and there is no contract at %s %s on that chain: correct"
                  + " NODE_URL or the address. %s")
              .formatted(rpc.name(), chain, setting, read.contract(), RESET_HINT));
    } catch (ChainException e) {
      // The cause stays unknown, and the reading's own failure is reported.
      return Optional.empty();
    }
  }
}
