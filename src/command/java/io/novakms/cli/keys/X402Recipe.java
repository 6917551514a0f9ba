package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.oneOf;
import static io.novakms.tool.Checks.require;

import io.novakms.model.Wallet;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** The rules of an agent that pays invoices. The types and addresses are those of x402 2.25. */
abstract class X402Recipe extends PaymentRecipe {
  private static final Wallet PERMIT2 = Wallet.parse("0x000000000022D473030F116dDEE9F6B43aC78BA3");

  // x402's contracts for its schemes "exact" and "upto", which pay only the witness's address.
  private static final Wallet EXACT = Wallet.parse("0x402085c248EeA27D92E8b30b2C58ed07f9E20001");
  private static final Wallet UPTO = Wallet.parse("0x4020A4f3b7b90ccA423B9fabCc0CE57C6C240002");

  private static final String AUTHORIZATION =
      "TransferWithAuthorization(address from,address to,uint256 value,uint256 validAfter,"
          + "uint256 validBefore,bytes32 nonce)";
  private static final String PERMIT =
      "Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)";
  private static final String WITNESS_TRANSFER =
      "PermitWitnessTransferFrom(TokenPermissions permitted,address spender,uint256 nonce,"
          + "uint256 deadline,Witness witness)TokenPermissions(address token,uint256 amount)";

  /** Adds every way to pay, with a constraint on its deadline if there is one. */
  final void addPayments(PolicyDraft draft, Optional<ObjectNode> deadline) {
    require(
        !List.of(PERMIT2, EXACT, UPTO).contains(recovery),
        "--recovery must be an address that you control, not a contract of Permit2 or x402");
    ObjectNode amount = payment();
    draft.transaction(token, calling(PolicyDraft.TRANSFER, payee(), amount));
    ObjectNode authorization = draft.typedData(token, AUTHORIZATION);
    authorization.set("to", payee()).set("value", amount);
    ObjectNode exact = permit2(draft, EXACT, "Witness(address to,uint256 validAfter)", amount);
    ObjectNode upto =
        permit2(draft, UPTO, "Witness(address to,address facilitator,uint256 validAfter)", amount);
    // Permit2 moves approved tokens only with a signature of the two rules above.
    draft.approval(token, PERMIT2);
    ObjectNode permit = draft.typedData(token, PERMIT).set("spender", oneOf(PERMIT2));
    if (deadline.isPresent()) {
      authorization.set("validBefore", deadline.get());
      List.of(exact, upto, permit).forEach(fields -> fields.set("deadline", deadline.get()));
    }
    // A way out for an agent that has no ether.
    draft.typedData(token, AUTHORIZATION).set("to", oneOf(recovery));
  }

  private ObjectNode permit2(PolicyDraft draft, Wallet spender, String witness, ObjectNode amount) {
    ObjectNode fields = draft.typedData(PERMIT2, WITNESS_TRANSFER + witness);
    ObjectNode permitted = fields.putObject("permitted").putObject("fields");
    permitted.set("token", oneOf(token));
    permitted.set("amount", amount);
    fields.set("spender", oneOf(spender));
    fields.putObject("witness").putObject("fields").set("to", payee());
    return fields;
  }
}
