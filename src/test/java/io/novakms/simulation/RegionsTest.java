package io.novakms.simulation;

import static io.novakms.simulation.Regions.LARGE_BYTES;
import static io.novakms.simulation.Regions.write;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.Regions.Distance;
import io.novakms.simulation.Regions.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The bytes and round trips of calls on links with a bandwidth. All times are simulated. */
@Tag("ci")
class RegionsTest {
  /** One copy of a large value in Base64, with the headers and the idle traffic beside it. */
  private static final long COPY_BYTES = 1_250_000;

  /** The forty or so small exchanges of a restart, which are far less than one copy. */
  private static final long RESTART_BYTES = 400_000;

  @ParameterizedTest
  @CsvSource({
    "NEAR, false, 1",
    "NEAR, true, 1",
    "FAR, false, 5",
    "SLOWEST, false, 12",
    "SLOWEST, true, 12"
  })
  void largeValueTravelsOnceToEachMember(Distance distance, boolean isCreate, int maxSeconds) {
    try (Regions regions = new Regions(distance)) {
      CompletableFuture<Timed> put = regions.begin(ZERO, write("large", LARGE_BYTES, isCreate));

      assertThat(regions.bytesOf(() -> regions.timeOf(put))).isLessThan(2 * COPY_BYTES);
      assertThat(put.join().time()).isLessThan(Duration.ofSeconds(maxSeconds));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallWritesDoNotWaitBehindLargeOnes(boolean isCreate) {
    try (Regions regions = new Regions(Distance.SLOWEST)) {
      List<CompletableFuture<Timed>> large = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        large.add(
            regions.begin(Duration.ofMillis(50L * i), write("large-" + i, 200_000, isCreate)));
      }

      for (int i = 0; i < 5; i++) {
        assertThat(
                regions.timeOf(
                    regions.begin(Duration.ofSeconds(1), write("small-" + i, 10, isCreate))))
            .isLessThan(Duration.ofMillis(isCreate ? 2_000 : 1_000));
      }
      assertThat(large).anyMatch(put -> !put.isDone());
      large.forEach(regions::timeOf);
    }
  }

  @Test
  void largeValuesWaitBehindTransfersThatAreBarelyLong() {
    try (Regions regions = new Regions(Distance.NEAR)) {
      regions.nodes.network().spread(Distance.NEAR.roundTrip, 38);
      List<CompletableFuture<Timed>> puts = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        puts.add(regions.begin(ZERO, write("large-" + i, LARGE_BYTES, false)));
      }

      assertThat(puts.stream().map(regions::timeOf))
          .anyMatch(time -> time.compareTo(Duration.ofSeconds(3)) > 0);
    }
  }

  @Test
  void batchesOfSmallValuesWaitBehindEachOther() {
    try (Regions regions = new Regions(Distance.SLOWEST)) {
      DataCalls calls = regions.calls;
      List<CompletableFuture<Timed>> batches = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        ObjectNode batch = JsonNodeFactory.instance.objectNode();
        for (int k = 0; k < 20; k++) {
          batch
              .withArrayProperty("operations")
              .add(write(i + "-" + k, 10_000, false).put("op", "put"));
        }
        batches.add(
            regions.begin(
                Duration.ofMillis(300L * i),
                () -> calls.app.call(calls.node(0), "POST", "/kms/batch", batch)));
      }

      for (CompletableFuture<Timed> batch : batches) {
        assertThat(DataCalls.ok(calls.await(batch).reply()).findValuesAsString("status"))
            .containsOnly("200");
      }
    }
  }

  @Test
  void readersDoNotFailALargeCreateOfADeletedKey() {
    try (Regions regions = new Regions(Distance.SLOWEST)) {
      DataCalls calls = regions.calls;
      DataCalls.ok(calls.send(0, DataCalls.value("key", "v")));
      DataCalls.ok(calls.send(0, DataCalls.key("key")));
      regions.nodes.pass(Duration.ofSeconds(5));
      CompletableFuture<Timed> create = regions.begin(ZERO, write("key", LARGE_BYTES, true));
      for (int second = 2; second < 8; second++) {
        regions.begin(Duration.ofSeconds(second), () -> calls.get(1, "key"));
      }

      assertThat(regions.timeOf(create)).isGreaterThan(Duration.ofSeconds(9));
    }
  }

  @Test
  void consistentReadMovesNoValueThatTheNodeHas() {
    try (Regions regions = new Regions(Distance.FAR)) {
      regions.bytesOf(
          () -> regions.timeOf(regions.begin(ZERO, write("large", LARGE_BYTES, false))));
      // By then only the stores have the value.
      regions.nodes.pass(Duration.ofMinutes(3));

      long bytes =
          regions.bytesOf(
              () ->
                  assertThat(DataCalls.text(regions.calls.read(1, "large"))).hasSize(LARGE_BYTES));

      assertThat(bytes).isLessThan(100_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readersOfAValueInFlightDoNotFetchFurtherCopies(boolean isCreate) {
    try (Regions regions = new Regions(Distance.SLOWEST)) {
      CompletableFuture<Timed> put = regions.begin(ZERO, write("large", LARGE_BYTES, isCreate));
      for (int second = 2; second < 8; second++) {
        regions.begin(Duration.ofSeconds(second), () -> regions.calls.get(1, "large"));
        regions.begin(
            Duration.ofSeconds(second),
            () -> regions.calls.app.get(regions.calls.node(2), "/kms/data?key=large"));
      }

      assertThat(regions.bytesOf(() -> regions.timeOf(put))).isLessThan(5 * COPY_BYTES / 2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&consistent=true"})
  void nodeThatMissedALargeValueFetchesItForARead(String option) {
    try (Regions regions = new Regions(Distance.NEAR)) {
      DataCalls calls = regions.calls;
      calls.separate(0, 2);
      regions.timeOf(regions.begin(ZERO, write("large", LARGE_BYTES, false)));
      regions.nodes.network().spread(Distance.SLOWEST.roundTrip, Distance.SLOWEST.megabits);

      Timed read =
          calls.await(
              regions.begin(
                  ZERO, () -> calls.app.get(calls.node(2), "/kms/data?key=large" + option)));

      assertThat(DataCalls.text(read.reply())).hasSize(LARGE_BYTES);
      assertThat(read.time())
          .as("longer than the write time-out")
          .isGreaterThan(Duration.ofSeconds(3));
    }
  }

  @ParameterizedTest
  @CsvSource({"NEAR, false, 1.3", "FAR, false, 1.3", "FAR, true, 3.5"})
  void writesUnderLoadHardlyWaitForEachOther(
      Distance distance, boolean isCreate, double maxRoundTrips) {
    try (Regions regions = Regions.startedApart(distance)) {
      Chance chance = new Chance(1);
      int spanMs = (int) (20 * distance.roundTrip.toMillis());
      List<CompletableFuture<Timed>> puts = new ArrayList<>();
      for (int i = 0; i < (isCreate ? 60 : 200); i++) {
        puts.add(
            regions.begin(
                Duration.ofMillis(chance.below(spanMs)), write("key-" + i, 10, isCreate)));
      }

      Duration median = puts.stream().map(regions::timeOf).sorted().toList().get(puts.size() / 2);

      assertThat((double) median.toNanos() / distance.roundTrip.toNanos())
          .isLessThan(maxRoundTrips);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restartFetchesNoFurtherCopiesOfRecentlyClaimedValues(boolean keepsJournal) {
    try (Regions regions = new Regions(Distance.FAR)) {
      regions.bytesOf(() -> regions.timeOf(regions.begin(ZERO, write("large", LARGE_BYTES, true))));
      Machine restarted = regions.calls.node(2);
      restarted.kill();
      if (!keepsJournal) {
        restarted.disk().removeAll();
      }
      restarted.start();

      long bytes = regions.bytesOf(regions.calls::awaitWell);

      assertThat(bytes).isLessThan(RESTART_BYTES + (keepsJournal ? 0 : COPY_BYTES));
    }
  }

  @Test
  void trafficComesToRestAfterFaultsOnSlowLines() {
    runWithFaults(1);
  }

  @Tag("long")
  @Test
  void trafficComesToRestUnderMoreSeeds() {
    LongStream.rangeClosed(2, 25).forEach(RegionsTest::runWithFaults);
  }

  /** Two nodes create each key at once, while links are cut and nodes are killed. */
  private static void runWithFaults(long seed) {
    Chance chance = new Chance(seed).of("faults");
    int members = chance.oneOf(List.of(3, 3, 5));
    try (Regions regions = new Regions(seed, members, Distance.SLOWEST)) {
      Map<String, Integer> acknowledged = new TreeMap<>();
      for (int i = 0; i < 4; i++) {
        String key = "key-" + i;
        boolean isCreate = chance.once(0.6);
        Map<Integer, CompletableFuture<Timed>> bySize = new TreeMap<>();
        for (int writer = 0; writer < (isCreate ? 2 : 1); writer++) {
          int bytes = (int) chance.spread(20_000, LARGE_BYTES);
          int node = chance.below(members);
          bySize.put(
              bytes,
              regions.begin(
                  ZERO,
                  () -> regions.calls.call(node, regions.calls.once(write(key, bytes, isCreate)))));
        }
        disturb(regions, chance, members);
        bySize.forEach(
            (bytes, put) -> {
              if (regions.calls.await(put).reply().isOk()) {
                assertThat(acknowledged.put(key, bytes))
                    .as("a second winner, seed " + seed)
                    .isNull();
              }
            });
      }

      regions.nodes.becomes(regions::holdTheSame);
      regions.assertIdleWithin(Duration.ofMinutes(3));
      assertThat(acknowledged).as("seed " + seed).isNotEmpty();
      acknowledged.forEach(
          (key, bytes) ->
              assertThat(DataCalls.text(regions.calls.read(0, key)).length())
                  .as("seed " + seed)
                  .isEqualTo(bytes));
    }
  }

  private static void disturb(Regions regions, Chance chance, int members) {
    int victim = chance.below(members);
    regions.nodes.pass(Duration.ofMillis(chance.below(4_000)));
    if (chance.once(0.5)) {
      regions.calls.separate(victim, (victim + 1) % members);
      regions.nodes.pass(Duration.ofSeconds(chance.between(1, 20)));
      regions.nodes.network().mendAll();
    } else {
      regions.calls.node(victim).kill();
      regions.nodes.pass(Duration.ofSeconds(5));
      regions.calls.node(victim).start();
    }
    regions.calls.awaitWell();
  }
}
