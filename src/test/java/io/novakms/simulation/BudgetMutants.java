package io.novakms.simulation;

import java.util.List;

/** Mutants that break {@code within-budget}. The search is that of the whole simulation. */
final class BudgetMutants {
  private BudgetMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant(
            "budgets: a signature is released before a majority holds its charge",
            "sync/claim/Operation.java",
            "if (!asked.quorum.isReached(counted, asked.members.size())) {",
            "if (!(recordKey.isLedger() && asked.proposal.isPresent())"
                + " && !asked.quorum.isReached(counted, asked.members.size())) {"),
        mutant(
            "budgets: a replacement with a higher amount is free",
            "budget/Ledger.java",
            "return charge.amount().subtract(earlier).max(BigInteger.ZERO);",
            "return earlier.signum() > 0 ? BigInteger.ZERO : charge.amount();"));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(file, original, mutated)));
  }
}
