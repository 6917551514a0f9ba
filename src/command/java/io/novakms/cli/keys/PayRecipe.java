package io.novakms.cli.keys;

import java.util.Optional;
import picocli.CommandLine.Command;

/** The first recipe for payments. Its output determines funded addresses, and must never change. */
@Command(
    name = "pay",
    description = "Reproduce the policy of an existing key. For a new key, use 'payer'.",
    footer = {
      "  nova-kms policy new pay --chain 8453 --token $USDC --decimals 6 \\",
      "    --per-payment 1 --per-day 20 --recovery $MULTISIG --accept-warnings > agent.json"
    })
final class PayRecipe extends X402Recipe {
  @Override
  void addRules(PolicyDraft draft) {
    addPayments(draft, Optional.empty());
  }
}
