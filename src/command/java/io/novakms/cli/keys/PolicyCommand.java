package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The group {@code nova-kms policy}. */
@Command(
    name = "policy",
    description = "Write and check key policies.",
    subcommands = {PolicyCommand.New.class, PolicyCheckCommand.class},
    footer = {"  nova-kms policy new payer --help", "  nova-kms policy check policy.json"})
public final class PolicyCommand {

  /** The group {@code nova-kms policy new}. */
  @Command(
      name = "new",
      description =
          "Write a policy with a daily or weekly budget and a way out for tokens and ether.",
      synopsisSubcommandLabel = "RECIPE",
      subcommands = {
        PayerRecipe.class,
        TraderRecipe.class,
        SafeOwnerRecipe.class,
        SmartAccountRecipe.class,
        PayRecipe.class,
        SwapRecipe.class,
        SafeRecipe.class
      },
      footer = {
        "  nova-kms policy new payer --chain 8453 --token $USDC --decimals 6 \\",
        "    --per-payment 1 --per-day 20 --recovery $MULTISIG > agent.json"
      })
  static final class New {}
}
