package io.novakms.simulation;

import io.novakms.model.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * Mutants that lose a write only if its sole holder loses power right after the response. Few seeds
 * plan such a run, so the search skips all others.
 */
public final class DurabilityMutants implements Callable<String> {
  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "a write is answered before it is on the disk",
            List.of(
                new Mutant.Edit(
                    "sync/push/WriteRounds.java", "      node.log.await(durable);\n", ""))));
  }

  @Override
  public String call() {
    return MutantRuns.Search.among(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, Duration.ofMinutes(30), 0))
            .filter(
                plan -> plan.journal() && plan.rates().containsKey(Faults.Kind.POWER_CUT_AT_ANSWER))
            .filter(plan -> plan.nodes() == 1 || plan.writeConcern() == WriteConcern.LOCAL));
  }
}
