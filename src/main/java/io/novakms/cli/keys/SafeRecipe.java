package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.TRANSFER;
import static io.novakms.cli.keys.PolicyDraft.any;
import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.nested;
import static io.novakms.cli.keys.PolicyDraft.oneOf;
import static io.novakms.cli.keys.PolicyDraft.zero;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.Wallet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The policy of an agent that owns a Safe. It does not allow {@code execTransaction}, because a
 * Safe takes a call from an owner as that owner's approval, which would bypass the budget.
 */
@Command(
    name = "safe",
    description = {
      "Pay in one token from a Safe (1.3 or newer), as one of its owners.",
      "The key signs the Safe's transactions, and another account submits them."
    },
    footer = {
      "  nova-kms policy new safe --chain 8453 --safe $SAFE --token $USDC --decimals 6 \\",
      "    --per-payment 100 --per-day 500 --recovery $MULTISIG > owner.json"
    })
final class SafeRecipe extends PaymentRecipe {
  private static final String SAFE_TX =
      "SafeTx(address to,uint256 value,bytes data,uint8 operation,uint256 safeTxGas,"
          + "uint256 baseGas,uint256 gasPrice,address gasToken,address refundReceiver,"
          + "uint256 nonce)";

  @Option(names = "--safe", required = true, paramLabel = "ADDRESS", description = "The Safe.")
  private Wallet safe;

  @Override
  void addRules(PolicyDraft draft) {
    require(
        !recovery().equals(safe), "--recovery must not be the Safe that the funds should leave");
    ObjectNode amount = payment();
    allow(draft, token(), zero(), nested("call", calling(TRANSFER, payee(), amount)));
    allow(draft, token(), zero(), nested("call", calling(TRANSFER, oneOf(recovery()), any())));
    allow(draft, recovery(), any(), oneOf("0x"));
  }

  private void allow(PolicyDraft draft, Wallet to, ObjectNode value, ObjectNode data) {
    ObjectNode fields = draft.typedData(safe, SAFE_TX);
    fields.set("to", oneOf(to));
    fields.set("value", value);
    fields.set("data", data);
    // A delegatecall or a refund could move anything.
    fields.set("operation", zero());
    fields.set("gasPrice", zero());
  }
}
