package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.TRANSFER;
import static io.novakms.cli.keys.PolicyDraft.any;
import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.nested;
import static io.novakms.cli.keys.PolicyDraft.oneOf;
import static io.novakms.cli.keys.PolicyDraft.transferTo;
import static io.novakms.cli.keys.PolicyDraft.zero;
import static io.novakms.tool.Checks.require;

import io.novakms.model.Wallet;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * The rules of an agent that owns a Safe. It does not allow {@code execTransaction}, because a Safe
 * takes a call from an owner as that owner's approval, which would bypass the budget.
 */
abstract class SafeTxRecipe extends PaymentRecipe {
  private static final String SAFE_TX =
      "SafeTx(address to,uint256 value,bytes data,uint8 operation,uint256 safeTxGas,"
          + "uint256 baseGas,uint256 gasPrice,address gasToken,address refundReceiver,"
          + "uint256 nonce)";

  @Option(names = "--safe", required = true, paramLabel = "ADDRESS", description = "The Safe.")
  private Wallet safe;

  /** Allows payments, and a way out of the Safe for ether and the tokens in {@code recoverable}. */
  final void addPayments(PolicyDraft draft, ObjectNode recoverable) {
    require(!recovery.equals(safe), "--recovery must not be the Safe that the funds should leave");
    use("--safe", safe);
    allow(draft, oneOf(token), zero(), nested("call", calling(TRANSFER, payee(), payment())));
    allow(draft, recoverable, zero(), nested("call", transferTo(recovery)));
    allow(draft, oneOf(recovery), any(), oneOf("0x"));
  }

  /** Allows the empty transaction with which owners cancel a signed one. */
  final void addRejection(PolicyDraft draft) {
    allow(draft, oneOf(safe), zero(), oneOf("0x"));
  }

  private void allow(PolicyDraft draft, ObjectNode to, ObjectNode value, ObjectNode data) {
    ObjectNode fields = draft.typedData(safe, SAFE_TX);
    fields.set("to", to).set("value", value).set("data", data);
    // A delegatecall or a refund could move anything.
    fields.set("operation", zero()).set("gasPrice", zero());
  }
}
