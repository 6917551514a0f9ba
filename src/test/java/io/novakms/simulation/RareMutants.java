package io.novakms.simulation;

import io.novakms.model.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Mutants that few runs can reveal. Their searches skip the seeds that plan other runs. */
final class RareMutants {
  private static final double FREQUENT_LOSS = 0.03;

  private RareMutants() {}

  static List<Mutant> ofDurability() {
    return mutant(
        "a write is answered before it is on the disk",
        "sync/push/ReplicatedWrites.java",
        "      log.await(durable);\n",
        "");
  }

  static List<Mutant> ofAbsence() {
    return mutant(
        "what is unknown is taken for absent",
        "quorum/CrashConsistentQuorum.java",
        "return catchUp >= askable.size() && catchUp + merged >= all.size();",
        "return askable.size() > 0;");
  }

  /** Searches runs in which a write's only holder can lose power right after its response. */
  public static final class PowerCuts implements Callable<String> {
    @Override
    public String call() {
      return search(
          Duration.ofMinutes(30),
          plan ->
              plan.journal()
                  && plan.rates().containsKey(Faults.Kind.POWER_CUT_AT_ANSWER)
                  && (plan.nodes() == 1 || plan.writeConcern() == WriteConcern.LOCAL));
    }
  }

  /** Searches short runs, whose keys are still new, in which a node often misses a push. */
  public static final class LostPushes implements Callable<String> {
    @Override
    public String call() {
      return search(
          Duration.ofMinutes(5),
          plan ->
              plan.nodes() == 3
                  && plan.writeConcern() == WriteConcern.MAJORITY
                  && !plan.hasLiar()
                  && plan.think().toSeconds() < 10
                  && plan.rates().getOrDefault(Faults.Kind.MESSAGE_LOST, 0.0) > FREQUENT_LOSS);
    }
  }

  private static String search(Duration time, Predicate<Plan> isPromising) {
    return MutantMain.Search.among(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.of(seed, time, 0))
            .filter(isPromising));
  }

  private static List<Mutant> mutant(String name, String file, String original, String mutated) {
    return List.of(new Mutant(name, List.of(new Mutant.Edit(file, original, mutated))));
  }
}
