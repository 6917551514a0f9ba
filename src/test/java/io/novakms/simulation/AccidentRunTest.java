package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs of the whole simulation in which an operator's accidents are frequent. */
@Tag("long")
class AccidentRunTest {
  private static final int MIN_RUNS = 12;
  private static final int MAX_RUNS = 60;
  private static final Set<Faults.Kind> ACCIDENTS =
      Set.of(
          Faults.Kind.CLONE,
          Faults.Kind.OLD_COPY,
          Faults.Kind.JOURNAL_REMOVED,
          Faults.Kind.JOURNAL_MISSING);

  @Test
  void everyKindOfAccidentOccursAndBreaksNoPromise() {
    Set<Faults.Kind> struck = new HashSet<>();
    List<Plan> plans = AccidentMutants.plans().limit(MAX_RUNS).toList();

    // Any change of the nodes' timing changes which accidents a seed has.
    for (int run = 0; run < MAX_RUNS && (run < MIN_RUNS || !struck.containsAll(ACCIDENTS)); run++) {
      Plan plan = plans.get(run);
      Cluster.Result result = new Cluster(plan, Promises.TODAY, new Trace(null)).run();
      assertThat(result.violations()).as("seed %d", plan.seed()).isEmpty();
      struck.addAll(result.faults().keySet());
    }

    assertThat(struck).containsAll(ACCIDENTS);
  }
}
