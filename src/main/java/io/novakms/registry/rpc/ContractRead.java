package io.novakms.registry.rpc;

import io.novakms.model.Wallet;
import java.util.List;
import java.util.Map;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.Type;

/**
 * A question to a contract, without the block that it is asked at.
 *
 * @param contract the contract
 * @param data the call data: {@code 0x}, selector and arguments in hex
 */
public record ContractRead(Wallet contract, String data) {
  /** The question to {@code contract} that calls {@code function}. */
  public static ContractRead of(Wallet contract, String function, Type<?>... arguments) {
    return new ContractRead(contract, callData(function, arguments));
  }

  /** What calls {@code function}, in a question or a transaction: {@code 0x} and hex. */
  public static String callData(String function, Type<?>... arguments) {
    return FunctionEncoder.encode(new Function(function, List.of(arguments), List.of()));
  }

  /**
   * The call that asks at {@code block}: {@code latest}, a number in hex, or a map with a {@code
   * blockHash} (EIP-1898).
   */
  public RpcCall at(Object block) {
    return RpcCall.of("eth_call", Map.of("to", contract.address(), "data", data), block);
  }
}
