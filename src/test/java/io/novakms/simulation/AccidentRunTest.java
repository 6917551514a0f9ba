package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs of the whole simulation in which an operator's accidents are frequent. */
@Tag("long")
class AccidentRunTest {
  @Test
  void everyKindOfAccidentOccursAndBreaksNoPromise() {
    Set<Faults.Kind> struck = new HashSet<>();

    for (Plan plan : AccidentMutants.plans().limit(12).toList()) {
      Cluster.Result result = new Cluster(plan, Promises.TODAY, new Trace(null)).run();
      assertThat(result.violations()).as("seed %d", plan.seed()).isEmpty();
      struck.addAll(result.faults().keySet());
    }

    assertThat(struck)
        .contains(
            Faults.Kind.CLONE,
            Faults.Kind.OLD_COPY,
            Faults.Kind.JOURNAL_REMOVED,
            Faults.Kind.JOURNAL_MISSING);
  }
}
