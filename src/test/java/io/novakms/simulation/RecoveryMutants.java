package io.novakms.simulation;

import java.util.List;
import java.util.concurrent.Callable;

/** Deliberate faults that let a recovery lose data, found by {@link RecoveryRun}. */
public final class RecoveryMutants implements Callable<String> {
  private static final String LOSS = "trust/Transition.java";

  static List<Mutant> all() {
    return List.of(
        mutant(
            "recovery: an empty store counts as the cluster's data",
            "debt/TrustDuties.java",
            "local.isNew().test(secret)",
            "true"),
        mutant(
            "recovery: an incomplete backup ends a loss",
            "node/ClusterRestore.java",
            "!backup.replacesLostData()",
            "false"),
        mutant(
            "recovery: old copies vouch for each other",
            LOSS,
            "!found.covers(self, seen, Debt.ANY_JOURNAL)",
            "false"),
        mutant(
            "recovery: a restore ends the loss at one node only",
            LOSS,
            "backup.loss() == before.currentLoss()",
            "backup.at().isEmpty()"));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(file, original, mutated)));
  }

  @Override
  public String call() {
    for (long seed = 1; seed <= (long) MutantRuns.Search.number("sim.seeds", 200); seed++) {
      List<String> violations = new RecoveryRun(seed).run();
      if (!violations.isEmpty()) {
        return "by seed " + seed + ", " + violations.get(0);
      }
    }
    return "";
  }
}
