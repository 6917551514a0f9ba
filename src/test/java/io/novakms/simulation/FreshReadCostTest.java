package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadRequest;
import io.novakms.simulation.Regions.Distance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The round trips and messages of fresh reads. All times are simulated. */
@Tag("ci")
@Tag("mutation")
class FreshReadCostTest {
  private static final Duration ROUND_TRIP = Distance.NEAR.roundTrip;
  private static final Duration ONE_ROUND_TRIP = ROUND_TRIP.multipliedBy(3).dividedBy(2);

  @AutoClose private final Regions regions = new Regions(Distance.NEAR);
  private final DataCalls calls = regions.calls;

  @BeforeEach
  void write() {
    ok(calls.await(regions.begin(ZERO, () -> batch("put"))).reply());
    // The probes then know the new distance.
    regions.nodes.pass(Duration.ofMinutes(5));
    for (int node = 0; node < 3; node++) {
      read(node);
    }
  }

  @Test
  void batchOfAHundredTakesOneRoundTripToOneMemberAndMovesNoValue() {
    long messages = messages();
    long bytes = regions.nodes.network().lines().bytes();

    Duration time = regions.timeOf(regions.begin(ZERO, () -> batch("get")));

    assertThat(time).isBetween(ROUND_TRIP, ONE_ROUND_TRIP);
    assertThat(messages() - messages).isEqualTo(1);
    assertThat(regions.nodes.network().lines().bytes() - bytes).isLessThan(50_000);
  }

  @Test
  void listTakesOneRoundTrip() {
    Duration time =
        regions.timeOf(regions.begin(ZERO, () -> calls.app.get(calls.node(0), "/kms/data")));

    assertThat(time).isBetween(ROUND_TRIP, ONE_ROUND_TRIP);
  }

  @Test
  void readsShareTheirMessages() {
    long messages = messages();

    List<CompletableFuture<Regions.Timed>> reads =
        IntStream.range(0, 20)
            .mapToObj(i -> regions.begin(ZERO, () -> calls.getByDefault(0, "key-" + i)))
            .toList();
    reads.forEach(regions::timeOf);

    assertThat(messages() - messages).isLessThanOrEqualTo(4);
  }

  @Test
  void lastReadsOfABurstAtANearMemberWaitOnlyToBeGathered() {
    regions.nodes.network().spread(Duration.ofMillis(2), 1_000);
    regions.nodes.pass(Duration.ofMinutes(5));
    read(0);
    Duration alone = read(0);

    List<CompletableFuture<Regions.Timed>> reads =
        IntStream.range(0, 16)
            .mapToObj(i -> Duration.ofNanos(i * 500_000L))
            .map(delay -> regions.begin(delay, () -> calls.getByDefault(0, "key-0")))
            .toList();

    assertThat(reads.stream().map(regions::timeOf))
        .allSatisfy(time -> assertThat(time).isLessThan(alone.plusMillis(12)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void memberThatHangsIsPassedOver(int hanging) {
    calls.node(hanging).process().pause(Duration.ofMinutes(1));

    assertThat(read(0)).isLessThan(ROUND_TRIP.multipliedBy(5));
    for (int i = 0; i < 20; i++) {
      assertThat(read(0)).isLessThan(ONE_ROUND_TRIP);
      regions.nodes.pass(Duration.ofMillis(200));
    }
  }

  @Test
  void nodeWhoseDiskHangsReadsWhatTheOthersWrite() {
    calls.node(0).delays().hang(".*");
    ok(calls.send(1, DataCalls.value("key-0", "first")));
    regions.nodes.pass(Duration.ofMinutes(1));
    ok(calls.send(1, DataCalls.value("key-0", "second")));
    regions.nodes.pass(Duration.ofSeconds(1));

    Regions.Timed read = calls.await(regions.begin(ZERO, () -> calls.getByDefault(0, "key-0")));

    assertThat(DataCalls.text(read.reply())).isEqualTo("second");
    assertThat(read.time()).isLessThan(ROUND_TRIP.multipliedBy(4));
  }

  @Test
  void refusedConditionDoesNotMakeReadersWaitOrWrite() {
    assertThat(calls.send(1, DataCalls.value("key-0", "v").put("if_absent", true)).status())
        .isEqualTo(409);
    long rounds = calls.node(0).node().claims().counts().rounds();

    assertThat(read(0)).isLessThan(ONE_ROUND_TRIP);
    assertThat(calls.node(0).node().claims().counts().rounds()).isEqualTo(rounds);
  }

  private Duration read(int node) {
    return regions.timeOf(regions.begin(ZERO, () -> calls.getByDefault(node, "key-0")));
  }

  private AppClient.Reply batch(String operation) {
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < 100; i++) {
      ObjectNode entry =
          operation.equals("put")
              ? Regions.write("key-" + i, 1_000, false)
              : DataCalls.key("key-" + i);
      batch.withArrayProperty("operations").add(entry.put("op", operation));
    }
    AppClient.Reply reply = calls.app.call(calls.node(0), "POST", "/kms/batch", batch);
    assertThat(ok(reply).findValuesAsString("status")).containsOnly("200");
    return reply;
  }

  private long messages() {
    return regions.nodes.machines().stream()
        .mapToLong(node -> node.node().sync().served().of(ReadRequest.TYPE))
        .sum();
  }
}
