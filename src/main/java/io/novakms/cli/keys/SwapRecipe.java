package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.any;
import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.nested;
import static io.novakms.cli.keys.PolicyDraft.oneOf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The policy of an agent that buys one token with another. */
@Command(
    name = "swap",
    description = "Sell one token for another through Uniswap's SwapRouter02, and keep the output.",
    footer = {
      "  nova-kms policy new swap --chain 8453 --router $ROUTER --token $USDC --decimals 6 \\",
      "    --buy $WETH --buy-decimals 18 --per-swap 100 --min-output 0.01 \\",
      "    --per-day 500 --recovery $MULTISIG > trader.json"
    })
final class SwapRecipe extends Recipe {
  private static final String SWAP =
      "exactInputSingle((address,address,uint24,address,uint256,uint256,uint160))";

  /** The router reads this recipient as its caller. Uniswap's SDK sends it by default. */
  private static final String CALLER = "0x0000000000000000000000000000000000000001";

  @Option(
      names = "--router",
      required = true,
      paramLabel = "ADDRESS",
      description = "The chain's SwapRouter02, which gets an unlimited approval.")
  private Wallet router;

  @Option(
      names = "--buy",
      required = true,
      paramLabel = "ADDRESS",
      description = "The ERC-20 token that the key buys.")
  private Wallet buy;

  @Option(
      names = "--buy-decimals",
      required = true,
      paramLabel = "N",
      description = "That token's decimals().")
  private int buyDecimals;

  @Option(
      names = "--per-swap",
      required = true,
      paramLabel = "TOKENS",
      description = "The most that one swap sells.")
  private String perSwap;

  @Option(
      names = "--min-output",
      required = true,
      paramLabel = "TOKENS",
      description = "The least that one swap buys. With --per-swap, it sets the worst price.")
  private String minOutput;

  @Override
  void addRules(PolicyDraft draft) {
    require(!buy.equals(token()), "--buy must differ from --token");
    require(
        !recovery().equals(buy) && !recovery().equals(router),
        "--recovery must be an address that you control, not a token or the router");
    ObjectNode parameters = Output.object();
    parameters
        .putArray("items")
        .add(oneOf(token()))
        .add(oneOf(buy))
        .add(any())
        .add(oneOf("self", CALLER))
        .add(chargedAmount("--per-swap", perSwap))
        .add(Output.object().put("min", units("--min-output", minOutput, buyDecimals).toString()))
        .add(any());
    ObjectNode swap = calling(SWAP, parameters);
    draft.transaction(router, swap);
    // Uniswap's SDK wraps a swap in this call, which adds a deadline.
    draft.transaction(
        router, calling("multicall(uint256,bytes[])", any(), nested("each", nested("call", swap))));
    draft.approval(token(), router);
    draft.tokenExit(buy, recovery());
  }
}
