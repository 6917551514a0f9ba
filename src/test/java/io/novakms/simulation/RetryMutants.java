package io.novakms.simulation;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Mutants that each remove a rule for retries or clocks, and the search that must find them. */
public final class RetryMutants implements Callable<String> {
  private static final String CHANGE = "sync/claim/ChangeFunction.java";
  private static final int KEYS = 20;

  static List<Mutant> all() {
    return List.of(
        mutant(
            "retries: a delayed first attempt is stamped like any other write",
            "sync/claim/Once.java",
            "new Stamping(earliestMs(), latestMs(), deletionMark)",
            "new Stamping(0, Long.MAX_VALUE, deletionMark)"),
        mutant(
            "retries: a ballot may be earlier than the first attempt's record",
            "sync/claim/Operation.java",
            "this.latestMs = change.afterMs();",
            ""),
        mutant(
            "retries: a first attempt that was replaced is written again",
            "sync/claim/WriteTraces.java",
            "replaced.timeOf(mark).orElse(0)",
            "0L"),
        mutant(
            "retries: a history that was cut short is taken for complete",
            "sync/claim/EarlierAttempts.java",
            "history.past().sinceMs() >= Math.max(Math.max(earliestMs, afterMs), 1)",
            "false"),
        mutant(
            "retries: a history that was lost in a restart is taken for complete",
            "sync/claim/Found.java",
            "found.updatedAtMs() < trace.memorySinceMs()",
            "false"),
        mutant(
            "retries: a refusal is not final", CHANGE, "if (recordsRefusal()) {", "if (false) {"),
        mutant(
            "retries: an id may name two requests",
            CHANGE,
            "return !effect.request().isEmpty()",
            "return false"),
        mutant(
            "retries: a lock that has expired is confirmed", CHANGE, "isLease && isGone", "false"),
        mutant(
            "clocks: a write counts at a member that had a later record",
            "sync/push/PendingWrite.java",
            "!heeds || ignoresObjections",
            "true"),
        mutant(
            "clocks: each node goes by its own clock",
            "peer/ClusterClock.java",
            "error > TOLERANCE_MS && error <= maxCorrectionMs",
            "false"));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant(name, List.of(new Mutant.Edit(file, original, mutated)));
  }

  /** Returns the first violation of any seed; empty if there is none. */
  @Override
  public String call() {
    for (long seed = 1; seed <= (long) MutantRuns.Search.number("sim.seeds", 200); seed++) {
      Optional<String> violation = new RetryRun(seed).run(KEYS);
      if (violation.isPresent()) {
        return "by seed " + seed + ", " + violation.get();
      }
    }
    return "";
  }
}
