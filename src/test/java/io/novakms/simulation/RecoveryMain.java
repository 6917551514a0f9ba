package io.novakms.simulation;

import java.util.List;

/** Runs {@link RecoveryRun} for {@code -Dsim.seeds} seeds from {@code -Dsim.first} on. */
public final class RecoveryMain {
  private RecoveryMain() {}

  /** Exits with 1 if a seed breaks a promise. */
  public static void main(String[] arguments) {
    SimulationMain.quiet();
    long first = Long.getLong("sim.first", 1);
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      List<String> violations = new RecoveryRun(seed).run();
      violating += violations.isEmpty() ? 0 : 1;
      System.out.println("seed " + seed + ": " + (violations.isEmpty() ? "ok" : violations));
    }
    System.out.println(seeds + " seeds from " + first + ", violating: " + violating);
    System.exit(violating == 0 ? 0 : 1);
  }
}
