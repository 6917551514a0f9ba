package io.novakms.simulation;

import io.novakms.model.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/**
 * Mutants that break {@code noticed} for backups. The search takes short runs with busy apps and
 * frequent partitions.
 */
public final class BackupMutants implements Callable<String> {
  private static final String PREPARATION = "node/BackupPreparation.java";
  private static final Duration TIME = Duration.ofMinutes(8);

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "a backup counts as complete if its node has ever caught up",
            List.of(
                new Mutant.Edit(
                    PREPARATION,
                    "new Attempt(secret).missing()",
                    "Optional.of(\"behind\").filter(why -> !catchUp.status().isCaughtUp())"))));
  }

  @Override
  public String call() {
    return MutantRuns.Search.among(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, TIME, 3))
            .filter(
                plan -> BackupWork.isPartOf(plan) && plan.writeConcern() == WriteConcern.MAJORITY)
            .filter(plan -> !plan.deployed() && !plan.hasLiar() && plan.think().toSeconds() < 15)
            .map(plan -> plan.with(3, TIME, plan.apps(), Map.of(Faults.Kind.PARTITION, 40.0))));
  }
}
