package io.novakms.simulation;

import java.util.List;
import java.util.concurrent.Callable;

/** Deliberate faults that let an unrelated secret take over, found by {@link SameSecretRun}. */
public final class SameSecretMutants implements Callable<String> {
  private static final String RULE = "secret/GenerationRule.java";
  private static final String OBSTACLES = "return earlier.or(() -> tooFew(reports));";

  static List<Mutant> all() {
    return List.of(
        mutant(
            "same-secret: a node generates unless a peer reports a secret, as in release 1.1.0",
            OBSTACLES,
            "return Optional.empty();"),
        mutant("same-secret: a silent member counts as empty", OBSTACLES, "return earlier;"),
        mutant(
            "same-secret: files of an earlier secret are ignored",
            OBSTACLES,
            "return tooFew(reports);"));
  }

  private static Mutant mutant(String name, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(RULE, original, mutated)));
  }

  @Override
  public String call() {
    for (long seed = 1; seed <= (long) MutantRuns.Search.number("sim.seeds", 200); seed++) {
      List<String> violations = new SameSecretRun(seed).run();
      if (!violations.isEmpty()) {
        return "by seed " + seed + ", " + violations.get(0);
      }
    }
    return "";
  }
}
