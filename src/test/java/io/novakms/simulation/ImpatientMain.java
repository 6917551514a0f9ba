package io.novakms.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs {@link ImpatientRun} and {@link QuotaRun} for {@code -Dsim.seeds} seeds from {@code
 * -Dsim.first} on. Prints the violations, and exits with code 1 if there were any.
 */
public final class ImpatientMain {
  private ImpatientMain() {}

  /** Takes its settings from system properties. */
  public static void main(String[] arguments) {
    SimulationMain.quiet();
    long first = Long.getLong("sim.first", new Random().nextInt(1 << 30));
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      List<String> violations = new ArrayList<>();
      for (ImpatientRun.Episode episode : ImpatientRun.Episode.values()) {
        int count = episode == ImpatientRun.Episode.CROWD ? 1 : 3;
        new ImpatientRun(seed).run(episode, count).ifPresent(violations::add);
      }
      new QuotaRun(seed).run().ifPresent(violations::add);
      if (!violations.isEmpty()) {
        violating++;
        System.out.println("seed " + seed + ": " + violations);
      }
    }
    System.out.printf("%d seeds from %d, violating: %d%n", seeds, first, violating);
    System.exit(violating == 0 ? 0 : 1);
  }
}
