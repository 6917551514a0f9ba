package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.any;
import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.listOf;
import static io.novakms.cli.keys.PolicyDraft.nested;
import static io.novakms.cli.keys.PolicyDraft.oneOf;
import static io.novakms.tool.Checks.require;

import io.novakms.model.Wallet;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options and rules of the recipes that swap through Uniswap's SwapRouter02. */
abstract class RouterRecipe extends Recipe {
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
  Wallet buy;

  @Option(
      names = "--buy-decimals",
      required = true,
      paramLabel = "N",
      description = "That token's decimals().")
  int buyDecimals;

  /** The constraints on a swap of {@code sold} for {@code bought}. */
  record Order(Wallet sold, Wallet bought, ObjectNode fee, ObjectNode input, ObjectNode output) {}

  final void checkAddresses() {
    require(!buy.equals(token), "--buy must differ from --token");
    require(
        !recovery.equals(buy) && !recovery.equals(router),
        "--recovery must be an address that you control, not a token or the router");
    use("--buy", buy);
    use("--router", router);
  }

  /**
   * Allows {@code order} with the output going to the key, and the approval that it needs.
   *
   * @param allowsPlain whether it may also be sent without the multicall that gives it a deadline
   */
  final void addSwap(PolicyDraft draft, Order order, ObjectNode deadline, boolean allowsPlain) {
    ObjectNode parameters =
        listOf(
            "items",
            oneOf(order.sold()),
            oneOf(order.bought()),
            order.fee(),
            oneOf("self", CALLER),
            order.input(),
            order.output(),
            any());
    ObjectNode swap = calling(SWAP, parameters);
    if (allowsPlain) {
      draft.transaction(router, swap);
    }
    // Uniswap's SDK wraps a swap in this call, which adds a deadline.
    draft.transaction(
        router,
        calling("multicall(uint256,bytes[])", deadline, nested("each", nested("call", swap))));
    draft.approval(order.sold(), router);
  }
}
