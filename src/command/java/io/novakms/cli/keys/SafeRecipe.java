package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The first recipe for a Safe. Its output determines funded addresses, and must never change. */
@Command(
    name = "safe",
    description = "Reproduce the policy of an existing key. For a new key, use 'safe-owner'.",
    footer = {
      "  nova-kms policy new safe --chain 8453 --safe $SAFE --token $USDC --decimals 6 \\",
      "    --per-payment 100 --per-day 500 --recovery $MULTISIG --accept-warnings > owner.json"
    })
final class SafeRecipe extends SafeTxRecipe {
  @Override
  void addRules(PolicyDraft draft) {
    addPayments(draft, PolicyDraft.oneOf(token));
  }
}
