package io.novakms.cli.keys;

import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The policy of an agent that pays invoices with signatures that expire. */
@Command(
    name = "payer",
    description = "Pay in one token: x402 invoices by EIP-3009 or Permit2, and plain transfers.",
    footer = {
      "  nova-kms policy new payer --chain 8453 --token $USDC --decimals 6 \\",
      "    --per-payment 1 --per-day 20 --recovery $MULTISIG > agent.json"
    })
final class PayerRecipe extends X402Recipe {
  @Mixin private final ValidityOption validity = new ValidityOption();

  @Override
  void addRules(PolicyDraft draft) {
    addPayments(draft, Optional.of(validity.deadline()));
  }
}
