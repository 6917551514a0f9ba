package io.novakms.cli.keys;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The meaning of parameters and members in common contracts: ERC-20, ERC-721, EIP-2612, EIP-3009,
 * Permit2, Uniswap's routers, Safe and ERC-4337. Meaning is attached to names, which typed data
 * carries itself and which this class supplies for function signatures.
 */
final class KnownContracts {
  /** The names of the party that receives or may spend the amount. */
  static final Set<String> COUNTERPARTIES =
      Set.of("to", "recipient", "receiver", "payee", "spender", "destination");

  /** The names of the amount that leaves the account. */
  static final Set<String> AMOUNTS =
      Set.of("amount", "value", "amountIn", "amountInMaximum", "sellAmount", "feeAmount");

  /** The names of the least that a swap must yield. */
  static final Set<String> SWAP_OUTPUTS = Set.of("amountOutMinimum", "amountOut", "buyAmount");

  /** The names of the time until which a signature can be used. */
  static final Set<String> DEADLINES = Set.of("deadline", "validBefore", "sigDeadline", "expiry");

  private static final Set<String> ALWAYS_HARMLESS =
      Set.of("nonce", "salt", "deadline", "validAfter", "validBefore");

  /** Values that only the signer's own address makes valid, or that move nothing. */
  private static final Map<String, Set<String>> HARMLESS =
      Map.of(
          "TransferWithAuthorization", Set.of("from"),
          "ReceiveWithAuthorization", Set.of("from"),
          "CancelAuthorization", Set.of("authorizer"),
          "Permit", Set.of("owner", "holder"),
          "PermitWitnessTransferFrom", Set.of("facilitator"),
          "transferFrom", Set.of("from"),
          "safeTransferFrom", Set.of("from"),
          "execTransaction", Set.of("signatures"),
          "PackedUserOperation", Set.of("sender", "initCode"),
          "SafeOp", Set.of("safe", "initCode"));

  private static final Set<String> TOKEN_MOVES =
      Set.of(
          "transfer",
          "transferFrom",
          "safeTransferFrom",
          "approve",
          "increaseAllowance",
          "setApprovalForAll");

  /** Each line has a signature, and then the names of its parameters or of its only tuple. */
  private static final String FUNCTIONS =
      """
      transfer(address,uint256) to amount
      transferFrom(address,address,uint256) from to amount
      safeTransferFrom(address,address,uint256) from to id
      approve(address,uint256) spender amount
      increaseAllowance(address,uint256) spender amount
      setApprovalForAll(address,bool) spender approved
      approve(address,address,uint160,uint48) token spender amount expiration
      swapExactTokensForTokens(uint256,uint256,address[],address,uint256) \
        amountIn amountOutMinimum path to deadline
      swapExactTokensForTokens(uint256,uint256,address[],address) amountIn amountOutMinimum path to
      swapTokensForExactTokens(uint256,uint256,address[],address) amountOut amountInMaximum path to
      exchange(int128,int128,uint256,uint256) i j amountIn amountOutMinimum
      swapExactTokensForETH(uint256,uint256,address[],address,uint256) \
        amountIn amountOutMinimum path to deadline
      swapTokensForExactTokens(uint256,uint256,address[],address,uint256) \
        amountOut amountInMaximum path to deadline
      swapExactETHForTokens(uint256,address[],address,uint256) amountOutMinimum path to deadline
      exactInputSingle((address,address,uint24,address,uint256,uint256,uint160)) \
        tokenIn tokenOut fee recipient amountIn amountOutMinimum priceLimit
      exactInputSingle((address,address,uint24,address,uint256,uint256,uint256,uint160)) \
        tokenIn tokenOut fee recipient deadline amountIn amountOutMinimum priceLimit
      exactOutputSingle((address,address,uint24,address,uint256,uint256,uint160)) \
        tokenIn tokenOut fee recipient amountOut amountInMaximum priceLimit
      exactOutputSingle((address,address,uint24,address,uint256,uint256,uint256,uint160)) \
        tokenIn tokenOut fee recipient deadline amountOut amountInMaximum priceLimit
      exactInput((bytes,address,uint256,uint256)) path recipient amountIn amountOutMinimum
      exactInput((bytes,address,uint256,uint256,uint256)) \
        path recipient deadline amountIn amountOutMinimum
      multicall(uint256,bytes[]) deadline calls
      withdrawDepositTo(address,uint256) to amount
      execute(address,uint256,bytes) to value data
      executeUserOp(address,uint256,bytes,uint8) to value data operation
      executeUserOpWithErrorString(address,uint256,bytes,uint8) to value data operation
      execTransactionFromModule(address,uint256,bytes,uint8) to value data operation
      execTransactionFromModuleReturnData(address,uint256,bytes,uint8) to value data operation
      executeBatch((address,uint256,bytes)[]) to value data
      execTransaction(address,uint256,bytes,uint8,uint256,uint256,uint256,address,address,bytes) \
        to value data operation safeTxGas baseGas gasPrice gasToken refundReceiver signatures
      """;

  private static final Map<String, List<String>> PARAMETERS =
      FUNCTIONS
          .lines()
          .map(line -> List.of(line.split(" +")))
          .collect(Collectors.toMap(List::getFirst, words -> words.subList(1, words.size())));

  private KnownContracts() {}

  /** Returns the names of a function's parameters, or of its only tuple; empty if unknown. */
  static List<String> parameterNames(String signature) {
    return PARAMETERS.getOrDefault(signature, List.of());
  }

  /** Returns the names of the halves of the {@code bytes32} member {@code name}; "" if unknown. */
  static List<String> halfNames(String name) {
    return switch (name) {
      case "accountGasLimits" -> List.of("verificationGasLimit", "callGasLimit");
      case "gasFees" -> List.of("maxPriorityFeePerGas", "maxFeePerGas");
      default -> List.of("", "");
    };
  }

  /** Returns whether any value of {@code slot} is safe in {@code action}. */
  static boolean isHarmless(Action action, Slot slot) {
    return ALWAYS_HARMLESS.contains(slot.name())
        || HARMLESS.getOrDefault(action.name(), Set.of()).contains(slot.name());
  }

  /** Returns whether the action transfers tokens or lets another party transfer them. */
  static boolean movesTokens(Action action) {
    String name = action.name();
    return TOKEN_MOVES.contains(name)
        || name.startsWith("Permit")
        || name.endsWith("WithAuthorization")
        || name.matches("HyperliquidTransaction:(Withdraw|UsdSend|SpotSend|SendAsset)");
  }

  /** Returns whether the action sends tokens of the contract that it is addressed to. */
  static boolean transfersTokens(Action action) {
    return action.name().matches("transfer|transferFrom|safeTransferFrom|.*WithAuthorization");
  }

  /**
   * Returns whether the action can only pay recipients that it lists, whatever contract gets it.
   */
  static boolean paysOnlyListed(Action action) {
    if (action.named(Set.of("to")).size() != 1) {
      return false;
    }
    boolean isListed = action.has("to", to -> !to.listed().isEmpty());
    Optional<Slot> data = action.named("data");
    if (data.isEmpty()) {
      return isListed && action.name().matches("transfer|withdrawDepositTo|.*WithAuthorization");
    }
    // The transaction of a smart account.
    return data.get().listed().equals(List.of("0x"))
        ? isListed
        : action.has("value", Slot::isZero)
            && data.get().call().filter(KnownContracts::paysOnlyListed).isPresent();
  }

  /** Returns whether the action is a swap whose least output is known. */
  static boolean isSwap(Action action) {
    return !action.named(SWAP_OUTPUTS).isEmpty();
  }

  /** Returns whether the action is an approval, whose amount of 0 revokes an earlier one. */
  static boolean isApproval(Action action) {
    return action.name().equals("approve") || action.name().equals("Permit");
  }
}
