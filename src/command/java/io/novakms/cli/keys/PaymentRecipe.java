package io.novakms.cli.keys;

import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options of the recipes that pay other parties. */
abstract class PaymentRecipe extends Recipe {
  @Option(
      names = "--per-payment",
      paramLabel = "TOKENS",
      description = "The most that one payment sends. Default: the whole budget.")
  private String perPayment;

  @Option(
      names = "--payee",
      paramLabel = "ADDRESS",
      description = "Pay only this address. Repeat it for several. Default: anyone.")
  private List<Wallet> payees = new ArrayList<>();

  /** Returns the constraint on the amount of one payment. */
  final ObjectNode payment() {
    return chargedAmount("--per-payment", perPayment);
  }

  /** Returns the constraint on the recipient of a payment. */
  final ObjectNode payee() {
    payees.forEach(payee -> use("--payee", payee));
    return payees.isEmpty() ? PolicyDraft.any() : PolicyDraft.oneOf(payees.toArray());
  }
}
