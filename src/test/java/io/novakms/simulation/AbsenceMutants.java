package io.novakms.simulation;

import io.novakms.model.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * Mutants that return a wrong 404 only if a node is asked for a key whose first write it has
 * missed. First writes occur early in a run, so the search uses short runs with busy apps and many
 * lost messages.
 */
public final class AbsenceMutants implements Callable<String> {
  private static final Duration RUN = Duration.ofMinutes(2);
  private static final Duration LONGEST_THINK = Duration.ofSeconds(4);
  private static final double LEAST_LOSS = 0.05;

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "what is unknown is taken for absent",
            // With a stable membership, either of a lookup's two majority checks hides the fault.
            List.of(
                new Mutant.Edit(
                    "quorum/CrashConsistentQuorum.java",
                    "return catchUp >= askable.size() && catchUp + merged >= all.size();",
                    "return askable.size() > 0;"),
                new Mutant.Edit(
                    "sync/lookup/KeyLookup.java",
                    "&& quorum.isReached(CrashConsistentQuorum.members(views))",
                    ""),
                new Mutant.Edit(
                    "sync/read/Poll.java",
                    "return quorum.isReached(members, others.size() + 1);",
                    "return true;"))));
  }

  @Override
  public String call() {
    return MutantRuns.Search.among(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, RUN, 3))
            .filter(plan -> plan.writeConcern() == WriteConcern.MAJORITY && !plan.hasLiar())
            .filter(plan -> plan.think().compareTo(LONGEST_THINK) < 0)
            .filter(plan -> plan.rates().getOrDefault(Faults.Kind.MESSAGE_LOST, 0.0) > LEAST_LOSS));
  }
}
