package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The policy of a Safe's owner, which can send every token to the recovery address. */
@Command(
    name = "safe-owner",
    description = {
      "Pay in one token from a Safe (1.3 or newer), as one of its owners.",
      "The key signs the Safe's transactions, and another account submits them."
    },
    footer = {
      "  nova-kms policy new safe-owner --chain 8453 --safe $SAFE --token $USDC \\",
      "    --decimals 6 --per-payment 100 --per-day 500 --recovery $MULTISIG > owner.json"
    })
final class SafeOwnerRecipe extends SafeTxRecipe {
  @Override
  void addRules(PolicyDraft draft) {
    addPayments(draft, PolicyDraft.any());
    addRejection(draft);
  }
}
