package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AgeingRun.Sample;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks {@code steady}: a constant workload needs no more in an old cluster than in a new one. */
class AgeingTest {
  /**
   * For three nodes together: 3 MiB for the replay guards, and 6 MiB for the other tables that fill
   * slowly. The run is too short to reach their bounds in {@code docs/design/replication.md}.
   */
  private static final long MAX_HEAP_GROWTH = 9 << 20;

  @Test
  @Tag("ci")
  @Tag("subset")
  void restartWithForgottenDeletionsInTheJournalLeavesNoTrace() {
    try (AgeingRun run = new AgeingRun()) {
      List<Sample> samples = periods(run, 4);
      assertSteady(samples.subList(1, 2), samples.subList(3, 4), 1.5);
    }
  }

  @Test
  @Tag("long")
  void fiftyRetentionPeriodsAndThirtyWalletsLeaveNoTrace() {
    try (AgeingRun run = new AgeingRun()) {
      periods(run, 4);
      List<Sample> fifth = periods(run, 1);
      long earlyHeap = run.liveHeap();
      List<Sample> later = periods(run, 45);
      long lateHeap = run.liveHeap();
      System.out.println(fifth + " " + later + ", heap from " + earlyHeap + " to " + lateHeap);

      // Any ten periods in a row have the same number of restarts and rotations.
      List<Sample> early = Stream.concat(fifth.stream(), later.stream()).limit(10).toList();
      assertSteady(early, later.subList(35, 45), 1.2);
      assertThat(lateHeap - earlyHeap).isLessThan(MAX_HEAP_GROWTH);
    }
  }

  private static List<Sample> periods(AgeingRun run, int count) {
    return Stream.generate(run::next).limit(count).toList();
  }

  private static void assertSteady(List<Sample> early, List<Sample> late, double maxRatio) {
    for (ToLongFunction<Sample> measure :
        List.<ToLongFunction<Sample>>of(Sample::store, Sample::journal, Sample::traffic)) {
      assertThat(late.stream().mapToLong(measure).sum())
          .as("%s, and later %s", early, late)
          .isLessThan((long) (maxRatio * early.stream().mapToLong(measure).sum()));
    }
  }
}
