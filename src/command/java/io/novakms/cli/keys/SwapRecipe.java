package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.any;

import io.novakms.cli.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The first recipe for swaps. Its output determines funded addresses, and must never change. */
@Command(
    name = "swap",
    description = "Reproduce the policy of an existing key. For a new key, use 'trader'.",
    footer = {
      "  nova-kms policy new swap --chain 8453 --router $ROUTER --token $USDC --decimals 6 \\",
      "    --buy $WETH --buy-decimals 18 --per-swap 100 --min-output 0.01 \\",
      "    --per-day 500 --recovery $MULTISIG --accept-warnings > trader.json"
    })
final class SwapRecipe extends RouterRecipe {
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
    checkAddresses();
    ObjectNode input = chargedAmount("--per-swap", perSwap);
    ObjectNode output =
        Output.object().put("min", units("--min-output", minOutput, buyDecimals).toString());
    addSwap(draft, new Order(token, buy, any(), input, output), any(), true);
    draft.tokenExit(buy, recovery);
  }
}
