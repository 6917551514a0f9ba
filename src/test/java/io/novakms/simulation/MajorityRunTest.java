package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.WriteConcern;
import java.time.Duration;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Short runs of the whole simulation whose settings the promise {@code majority} covers. */
@Tag("ci")
class MajorityRunTest {
  private static final Duration TIME = Duration.ofSeconds(150);

  @Test
  void twoOfThreeServeEveryCallInEveryPause() {
    Cluster.Result result = run(Plan.of(10, TIME, 3));

    assertThat(result.owedCalls())
        .isGreaterThanOrEqualTo(3 * 2 * ServiceProbe.Call.values().length);
  }

  @Tag("long")
  @Test
  void twoOfThreeAlsoServeInPausesAfterWhichTheFaultsResume() {
    Plan plan = Plan.of(10, TIME.multipliedBy(4), 3);

    Cluster.Result result =
        new Cluster(plan, Promises.TODAY, new Trace(null)).pausingAfter(TIME.multipliedBy(2)).run();

    assertThat(result.violations()).isEmpty();
    assertThat(result.owedCalls())
        .isGreaterThanOrEqualTo(2 * 3 * 2 * ServiceProbe.Call.values().length);
  }

  @Tag("long")
  @Test
  void noPromiseIsBrokenIfTheOwnerResetsTheHashJustBeforeTheFaultsEnd() {
    // The rate only tells the checks that a reset can happen.
    Plan plan = Plan.of(10, TIME, 3).with(3, TIME, 1, Map.of(Faults.Kind.HASH_RESET, 0.001));

    Cluster.Result result =
        new Cluster(plan, Promises.TODAY, new Trace(null)).withLateReset().run();

    assertThat(result.faults()).containsEntry(Faults.Kind.HASH_RESET, 1L);
    assertThat(result.violations()).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("moreSeeds")
  void noPromiseIsBrokenUnderMoreSeeds(long seed) {
    run(plan(seed));
  }

  static Stream<Long> moreSeeds() {
    return LongStream.iterate(Long.getLong("sim.first", 1), seed -> seed + 1)
        .filter(seed -> isCovered(plan(seed)))
        .limit(Integer.getInteger("sim.seeds", 12))
        .boxed();
  }

  private static Plan plan(long seed) {
    return Plan.of(seed, TIME, seed % 4 == 0 ? 5 : 3);
  }

  private static boolean isCovered(Plan plan) {
    return plan.journal()
        && plan.writeConcern() == WriteConcern.MAJORITY
        && !plan.deployed()
        && !plan.hasLiar();
  }

  private static Cluster.Result run(Plan plan) {
    Cluster.Result result = new Cluster(plan, Promises.TODAY, new Trace(null)).run();
    assertThat(result.violations()).as("%s", plan).isEmpty();
    return result;
  }
}
