package io.novakms.simulation;

import java.util.Optional;
import java.util.Random;

/**
 * Runs {@link RetryRun} for {@code -Dsim.seeds} seeds from {@code -Dsim.first} on, with {@code
 * -Dsim.keys} keys each. Prints the violations, and exits with code 1 if there were any.
 */
public final class RetryMain {
  private RetryMain() {}

  /** Takes its settings from system properties. */
  public static void main(String[] arguments) {
    SimulationMain.quiet();
    long first = Long.getLong("sim.first", new Random().nextInt(1 << 30));
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    long outcomes = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      RetryRun run = new RetryRun(seed);
      Optional<String> violation = run.run(Integer.getInteger("sim.keys", 20));
      outcomes += run.outcomes();
      if (violation.isPresent()) {
        violating++;
        System.out.println("seed " + seed + ": " + violation.get());
      }
    }
    System.out.printf(
        "%d seeds from %d, %d outcomes, violating: %d%n", seeds, first, outcomes, violating);
    System.exit(violating == 0 ? 0 : 1);
  }
}
