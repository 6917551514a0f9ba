package io.novakms.simulation;

import java.util.List;
import java.util.concurrent.Callable;

/** Deliberate faults in rotation, and the search for them with {@link RotationRun}. */
public final class RotationMutants implements Callable<String> {
  static List<Mutant> all() {
    return List.of(
        mutant(
            "rotation: a candidate is offered whatever its state and recipients",
            "secret/rotation/RotationTicks.java",
            "    if (prepared.isEmpty()) {\n      return Optional.of(own);",
            "    if (prepared.isEmpty()) {\n"
                + "      return candidates.latest().map(one -> one.facts().hash())"
                + ".or(() -> Optional.of(own));"),
        mutant(
            "rotation: candidates are not kept over a restart",
            "secret/rotation/Candidates.java",
            "all.stream().map(KeptCandidate::sealed).toList()",
            "List.of()"),
        mutant(
            "rotation: old values are not tried with older data keys",
            "crypto/StoredValues.java",
            "key.previous().orElseThrow(() -> e)",
            "key.previous().filter(none -> false).orElseThrow(() -> e)"),
        mutant(
            "rotation: apps get the newest generation by default",
            "secret/VerifiedSecret.java",
            "return secret.keys(generation);",
            "return secret.keys();"),
        mutant(
            "rotation: the journal is marked complete without its records",
            "journal/JournalRewrite.java",
            "while (source == Source.STORE && walk.hasNext()) {",
            "while (source == null && walk.hasNext()) {"));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(file, original, mutated)));
  }

  @Override
  public String call() {
    for (long seed = 1; seed <= (long) MutantRuns.Search.number("sim.seeds", 200); seed++) {
      List<String> violations = new RotationRun(seed).run();
      if (!violations.isEmpty()) {
        return "by seed " + seed + ", " + violations.get(0);
      }
    }
    return "";
  }
}
