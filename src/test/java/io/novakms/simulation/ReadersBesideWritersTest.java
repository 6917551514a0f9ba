package io.novakms.simulation;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import io.novakms.simulation.Regions.Distance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Readers of one key, 200 a second, beside writers that never pause. All times are simulated. */
@Tag("ci")
class ReadersBesideWritersTest {
  private static final String KEY = "key";
  private static final Duration BETWEEN_READS = Duration.ofMillis(5);

  @ParameterizedTest
  @CsvSource({
    "3, 0, 4, 1, false",
    "3, 0, 1, 200, true",
    "3, 0, 6, 200, false",
    "3, 1, 2, 80, false",
    "5, 1, 4, 80, false"
  })
  void noWriteOrReadFailsAndOneOrderExplainsThem(
      int members, int down, int writers, int roundTripMs, boolean isConditional) {
    play(1, members, down, writers, roundTripMs, isConditional);
  }

  @Tag("long")
  @Test
  void soItIsUnderMoreSeeds() {
    LongStream.rangeClosed(2, 25)
        .forEach(
            seed -> {
              Chance chance = new Chance(seed);
              boolean isConditional = chance.once(0.25);
              play(
                  seed,
                  chance.oneOf(List.of(3, 5)),
                  chance.below(2),
                  isConditional ? 1 : chance.between(1, 6),
                  chance.oneOf(List.of(1, 30, 200)),
                  isConditional);
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeWriteOnTheSlowestLinkSucceeds(boolean isConditional) {
    writeLargeValue(isConditional, Duration.ofMillis(100));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soItDoesAtTheFullRateOfReads(boolean isConditional) {
    writeLargeValue(isConditional, BETWEEN_READS);
  }

  private static void writeLargeValue(boolean isConditional, Duration betweenReads) {
    try (Regions regions = new Regions(Distance.SLOWEST)) {
      DataCalls calls = regions.calls;
      String version =
          DataCalls.ok(calls.send(0, DataCalls.value(KEY, "small"))).path("version").asString();
      regions.nodes.pass(Duration.ofSeconds(15));
      ObjectNode body = Regions.write(KEY, Regions.LARGE_BYTES, false);
      CompletableFuture<Regions.Timed> write =
          regions.begin(ZERO, isConditional ? body.put("if_version", version) : body);

      for (int i = 0; !write.isDone(); i++) {
        int node = i % 3;
        regions.begin(ZERO, () -> calls.getByDefault(node, KEY));
        regions.nodes.pass(betweenReads);
      }

      assertThat(regions.timeOf(write)).isGreaterThan(Duration.ofSeconds(3));
    }
  }

  private static void play(
      long seed, int members, int down, int writers, int roundTripMs, boolean isConditional) {
    try (Regions regions = new Regions(seed, members, Distance.NEAR)) {
      regions.nodes.network().spread(Duration.ofMillis(roundTripMs), 10);
      if (down > 0) {
        regions.calls.node(members - 1).kill();
      }
      regions.nodes.pass(Duration.ofSeconds(10));
      // Only 32 calls can wait for a node's first look-up of the wallet, which is not tested here.
      for (int node = 0; node < members - down; node++) {
        DataCalls.ok(regions.calls.send(node, DataCalls.value("other", "value")));
      }
      Load load = new Load(regions.calls, Duration.ofMillis(150 + 9L * roundTripMs));
      for (int writer = 0; writer < writers; writer++) {
        load.write(writer % (members - down), "writer " + writer, isConditional);
      }
      load.read(members - down);

      assertThat(load.failures).as("seed " + seed).isEmpty();
      assertThat(load.zones.conflict()).as("seed " + seed).isEmpty();
      assertThat(load.writes).as("seed " + seed).isGreaterThanOrEqualTo(2);
    }
  }

  /** The calls of one run. */
  private static final class Load {
    final ValueZones zones = new ValueZones();
    final List<String> failures = new ArrayList<>();
    int writes;

    private final DataCalls calls;
    private final List<CompletableFuture<?>> running = new ArrayList<>();
    private final long end;
    private String version;

    Load(DataCalls calls, Duration time) {
      this.calls = calls;
      long called = calls.nodes.now();
      version =
          DataCalls.ok(calls.send(0, DataCalls.value(KEY, "first"))).path("version").asString();
      zones.add("first", called, calls.nodes.now());
      end = calls.nodes.now() + time.toNanos();
    }

    void write(int node, String name, boolean isConditional) {
      start(
          () -> {
            for (int i = 0; calls.nodes.now() < end; i++) {
              String value = name + "/" + i;
              ObjectNode body = DataCalls.value(KEY, value);
              long called = calls.nodes.now();
              Reply reply =
                  calls.call(
                      node, calls.once(isConditional ? body.put("if_version", version) : body));
              zones.add(value, called, reply.isOk() ? calls.nodes.now() : Long.MAX_VALUE);
              if (succeeded("write", reply)) {
                version = reply.body().path("version").asString();
                writes++;
              }
            }
          });
    }

    void read(int nodes) {
      for (int i = 0; calls.nodes.now() < end; i++) {
        int node = i % nodes;
        start(
            () -> {
              long called = calls.nodes.now();
              Reply reply = calls.getByDefault(node, KEY);
              if (succeeded("read", reply)) {
                zones.add(DataCalls.text(reply), called, calls.nodes.now());
              }
            });
        calls.nodes.pass(BETWEEN_READS);
      }
      running.forEach(calls::await);
    }

    private boolean succeeded(String what, Reply reply) {
      if (!reply.isOk()) {
        failures.add(what + ": " + reply);
      }
      return reply.isOk();
    }

    private void start(Runnable work) {
      running.add(
          calls.nodes.begin(
              calls.app.process(),
              ZERO,
              () -> {
                work.run();
                return true;
              }));
    }
  }
}
