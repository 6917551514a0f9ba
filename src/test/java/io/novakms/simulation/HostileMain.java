package io.novakms.simulation;

import java.util.Optional;
import java.util.Random;

/**
 * Runs {@link HostileRun} for {@code -Dsim.seeds} seeds from {@code -Dsim.first} on. Prints the
 * violations, and exits with code 1 if there were any.
 */
public final class HostileMain {
  private HostileMain() {}

  /** Takes its settings from system properties. */
  public static void main(String[] arguments) {
    SimulationMain.quiet();
    long first = Long.getLong("sim.first", new Random().nextInt(1 << 30));
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    long results = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      HostileRun run = new HostileRun(seed);
      Optional<String> violation = run.run(HostileRun.CALLS);
      results += run.results();
      if (violation.isPresent()) {
        violating++;
        System.out.println("seed " + seed + ": " + violation.get());
      }
    }
    System.out.printf(
        "%d seeds from %d, %d results, violating: %d%n", seeds, first, results, violating);
    System.exit(violating == 0 ? 0 : 1);
  }
}
