package io.novakms.simulation;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Mutants that do not notice an operator's accident. The search makes accidents frequent. */
public final class AccidentMutants implements Callable<String> {
  private static final Set<Faults.Kind> ACCIDENTS =
      EnumSet.range(Faults.Kind.CLONE, Faults.Kind.JOURNAL_MISSING);

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "a clone counts for its wallet",
            List.of(
                new Mutant.Edit(
                    "sync/process/Verdict.java",
                    "return this == REACHED || this == UNREACHED;",
                    "return true;"),
                new Mutant.Edit(
                    "sync/process/OwnProcess.java",
                    "return !parts.inEnclave() && url.target() == Target.ANOTHER_PROCESS;",
                    "return false;"))),
        new Mutant(
            "a journal that was removed is not noticed",
            List.of(
                new Mutant.Edit(
                    "journal/JournalMaintenance.java",
                    "if (journal.hasVanished()) {",
                    "if (journal == null) {"))),
        new Mutant(
            "a journal that is missing at the start is not noticed",
            List.of(
                new Mutant.Edit(
                    "trust/Transition.java", "found.covers(self, expected, limit())", "true"))));
  }

  /**
   * Returns the run of {@code seed} with frequent accidents, and its other faults a tenth as often.
   */
  static Plan plan(long seed) {
    Plan drawn = Plan.of(seed, Duration.ofMinutes(10), 0);
    Map<Faults.Kind, Double> rates = new EnumMap<>(Faults.Kind.class);
    drawn.rates().forEach((kind, rate) -> rates.put(kind, rate / 10));
    rates.remove(Faults.Kind.SLOW);
    ACCIDENTS.forEach(kind -> rates.put(kind, 20.0));
    // Two members tolerate no fault, so hardly any accident would strike them.
    return drawn.with(drawn.nodes() < 3 ? 1 : 3, drawn.time(), drawn.apps(), rates);
  }

  /** Returns those plans in which nodes keep journals. */
  static Stream<Plan> plans() {
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(AccidentMutants::plan)
        .filter(Plan::journal);
  }

  @Override
  public String call() {
    return MutantRuns.Search.among(plans());
  }
}
