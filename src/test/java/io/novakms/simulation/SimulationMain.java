package io.novakms.simulation;

import io.novakms.sync.claim.RegisterExploration;
import io.novakms.tool.ChannelUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/**
 * Starts the kind of run that {@code -Dsim.main} names (docs/design/simulation.md), for {@code
 * -Dsim.seeds} seeds from {@code -Dsim.first} on. Exits with 1 if a promise was broken.
 */
public final class SimulationMain {
  private SimulationMain() {}

  /** Takes its settings from system properties. */
  public static void main(String[] arguments) throws Exception {
    quiet();
    System.exit(holds(System.getProperty("sim.main", "Simulation")) ? 0 : 1);
  }

  /** Nodes log much when everything goes wrong, and a run's trace explains it better. */
  static void quiet() {
    LogManager.getLogManager().reset();
    Logger.getLogger("").setLevel(Level.OFF);
  }

  private static boolean holds(String name) throws Exception {
    return switch (name.replaceFirst("Main$", "")) {
      case "Simulation" -> ClusterRuns.hold();
      case "Mutant" -> MutantRuns.findAll();
      case "Exploration" -> explore();
      case "Register" -> seeds(seed -> new RegisterRun(seed).run(keys(40)));
      case "Retry" -> seeds(seed -> list(new RetryRun(seed).run(keys(20))));
      case "Impatient" -> seeds(SimulationMain::impatient);
      case "Membership" -> seeds(seed -> new MembershipRun(seed).run());
      case "Rotation" -> seeds(seed -> new RotationRun(seed).run());
      case "SameSecret" -> seeds(seed -> new SameSecretRun(seed).run());
      case "Damage" -> seeds(seed -> new DamageRun(seed).run());
      case "Recovery" -> seeds(seed -> new RecoveryRun(seed).run());
      case "SameProgram" -> seeds(seed -> new SameProgramRun(seed).run());
      case "Hostile" -> seeds(SimulationMain::hostile);
      default ->
          throw new IllegalArgumentException(
              "sim.main must be a run that docs/design/simulation.md lists, not " + name);
    };
  }

  private static boolean seeds(LongFunction<List<String>> run) {
    long first = firstSeed();
    int seeds = Integer.getInteger("sim.seeds", 20);
    int violating = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      List<String> violations = run.apply(seed);
      violating += violations.isEmpty() ? 0 : 1;
      System.out.println("seed " + seed + ": " + (violations.isEmpty() ? "ok" : violations));
    }
    System.out.println(seeds + " seeds from " + first + ", violating: " + violating);
    return violating == 0;
  }

  private static boolean explore() {
    int histories = Integer.getInteger("sim.seeds", 100_000);
    String found = RegisterExploration.search(firstSeed(), histories);
    System.out.println(
        found.isEmpty() ? "one order explains each of " + histories + " histories" : found);
    return found.isEmpty();
  }

  private static List<String> impatient(long seed) {
    List<String> violations = new ArrayList<>();
    for (ImpatientRun.Episode episode : ImpatientRun.Episode.values()) {
      int count = episode == ImpatientRun.Episode.CROWD ? 1 : 3;
      new ImpatientRun(seed).run(episode, count).ifPresent(violations::add);
    }
    new QuotaRun(seed).run().ifPresent(violations::add);
    return violations;
  }

  private static List<String> hostile(long seed) {
    ChannelUse use = Boolean.getBoolean("sim.channels") ? ChannelUse.REQUIRE : ChannelUse.OFF;
    return list(new HostileRun(seed, use).run(HostileRun.CALLS));
  }

  private static long firstSeed() {
    return Long.getLong("sim.first", new Random().nextInt(1 << 30));
  }

  private static int keys(int otherwise) {
    return Integer.getInteger("sim.keys", otherwise);
  }

  private static List<String> list(Optional<String> violation) {
    return violation.stream().toList();
  }
}
