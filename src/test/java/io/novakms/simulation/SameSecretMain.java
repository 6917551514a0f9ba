package io.novakms.simulation;

import java.util.List;

/** Runs {@link SameSecretRun} for {@code -Dsim.seeds} seeds from {@code -Dsim.first} on. */
public final class SameSecretMain {
  private SameSecretMain() {}

  /** Exits with 1 if a seed breaks a promise. */
  public static void main(String[] arguments) {
    SimulationMain.quiet();
    long first = Long.getLong("sim.first", 1);
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      SameSecretRun run = new SameSecretRun(seed);
      List<String> violations = run.run();
      violating += violations.isEmpty() ? 0 : 1;
      System.out.println(
          "seed " + seed + " " + run.steps() + ": " + (violations.isEmpty() ? "ok" : violations));
    }
    System.out.println(seeds + " seeds from " + first + ", violating: " + violating);
    System.exit(violating == 0 ? 0 : 1);
  }
}
