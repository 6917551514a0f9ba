package io.novakms.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/** Mutants that break {@code noticed} for backups. The search takes runs with partitions. */
public final class BackupMutants implements Callable<String> {
  private static final String PREPARATION = "node/BackupPreparation.java";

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
    return MutantMain.Search.among(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, Duration.ofMinutes(30), 0))
            .filter(BackupWork::isPartOf)
            .filter(plan -> plan.nodes() == 3 && plan.rates().containsKey(Faults.Kind.PARTITION)));
  }
}
