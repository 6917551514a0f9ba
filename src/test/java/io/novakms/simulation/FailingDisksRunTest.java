package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs of the whole simulation in which journals must often heal, between losses of power. */
@Tag("long")
class FailingDisksRunTest {
  private static final Map<Faults.Kind, Double> RATES =
      Map.of(
          Faults.Kind.DISK_FAILS, 60.0,
          Faults.Kind.POWER_CUT, 15.0,
          Faults.Kind.JOURNAL_REMOVED, 15.0);

  @Test
  void disksThatFailBreakNoPromise() {
    LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> Plan.of(seed, Duration.ofMinutes(8), 0))
        .filter(Plan::journal)
        .map(plan -> plan.with(plan.nodes() < 3 ? 1 : 3, plan.time(), plan.apps(), RATES))
        .limit(Integer.getInteger("sim.seeds", 8))
        .forEach(
            plan ->
                assertThat(new Cluster(plan, Promises.TODAY, new Trace(null)).run().violations())
                    .as("seed %d", plan.seed())
                    .isEmpty());
  }
}
