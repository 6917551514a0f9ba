package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs of the whole simulation in which disks are often slow, hang, fail or flip bits. */
@Tag("ci")
class FailingDisksRunTest {
  private static final Map<Faults.Kind, Double> RATES =
      new EnumMap<>(
          Map.of(
              Faults.Kind.DISK_FAILS, 60.0,
              Faults.Kind.DISK_SLOW, 60.0,
              Faults.Kind.DISK_HANGS, 60.0,
              Faults.Kind.DISK_ERRORS, 80.0,
              Faults.Kind.BIT_FLIPS, 180.0,
              Faults.Kind.POWER_CUT, 20.0,
              Faults.Kind.JOURNAL_REMOVED, 20.0));

  /** The first run has one node, and the second has three. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {7, 47})
  void everyKindOfFaultOccursAndBreaksNoPromise(long seed) {
    assertThat(run(seed).faults().keySet()).containsAll(DiskFaults.KINDS);
  }

  @Tag("long")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("moreSeeds")
  void noPromiseIsBrokenUnderMoreSeeds(long seed) {
    run(seed);
  }

  static Stream<Long> moreSeeds() {
    return seeds(Long.getLong("sim.first", 1)).limit(Integer.getInteger("sim.seeds", 20));
  }

  private static Stream<Long> seeds(long first) {
    return LongStream.iterate(first, seed -> seed + 1).boxed().filter(seed -> plan(seed).journal());
  }

  private static Plan plan(long seed) {
    Plan drawn = Plan.of(seed, Duration.ofMinutes(5), 0);
    return drawn.with(drawn.nodes() < 3 ? 1 : 3, drawn.time(), drawn.apps(), RATES);
  }

  private static Cluster.Result run(long seed) {
    Cluster.Result result = new Cluster(plan(seed), Promises.TODAY, new Trace(null)).run();
    assertThat(result.violations()).as("seed %d", seed).isEmpty();
    return result;
  }
}
