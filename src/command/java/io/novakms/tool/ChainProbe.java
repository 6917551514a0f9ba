package io.novakms.tool;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.tx.PatientRpc;
import java.util.Map;

/**
 * Asks a provider whether its chain can hold the contracts. Only a definite answer counts as a
 * fault, because providers may refuse these calls.
 */
public record ChainProbe(PatientRpc rpc) {
  /** PUSH0, PUSH0, RETURN (EIP-3855). Block headers do not show the upgrade on every chain. */
  private static final String USES_PUSH0 = "0x5f5ff3";

  /** Returns whether the chain rejects the instruction {@code PUSH0}, which the contracts use. */
  public boolean predatesShanghai() {
    return ask("eth_call", Map.of("data", USES_PUSH0)) instanceof RpcResponse.Failure failure
        && failure.mentions("opcode", "instruction", "notactivated", "push0");
  }

  /** Returns whether the provider says that {@code address} has no code. */
  public boolean lacksCodeAt(Wallet address) {
    return ask("eth_getCode", address.address()) instanceof RpcResponse.Result code
        && code.value().asString("").equals("0x");
  }

  private RpcResponse ask(String method, Object subject) {
    try {
      return rpc.read(RpcCall.of(method, subject, "latest"));
    } catch (ChainException e) {
      return RpcResponse.Failure.MISSING;
    }
  }
}
