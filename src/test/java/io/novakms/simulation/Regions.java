package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.DataRecord;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** Nodes with journals in separate regions, and an app that is beside the node that it calls. */
final class Regions implements AutoCloseable {
  /** The largest value that fits into an app's request with the default settings, roughly. */
  static final int LARGE_BYTES = 780_000;

  final DataCalls calls;
  final QuietNodes nodes;

  /** The round-trip time between the regions, and the bandwidth of each node's line. */
  enum Distance {
    NEAR(80, 100),
    FAR(200, 10),
    SLOWEST(200, 2);

    final Duration roundTrip;
    final double megabits;

    Distance(int roundTripMs, double megabits) {
      this.roundTrip = Duration.ofMillis(roundTripMs);
      this.megabits = megabits;
    }
  }

  /** A response, and how long the app waited for it. */
  record Timed(AppClient.Reply reply, Duration time) {}

  Regions(long seed, int members, Distance distance) {
    this(seed, members, distance, false);
  }

  private Regions(long seed, int members, Distance distance, boolean startsApart) {
    nodes =
        new QuietNodes(
            seed,
            members,
            Map.of(
                "KMS_DATA_DIR",
                "/data",
                "KMS_NODE_TICK_SECONDS",
                "5",
                "CHAIN_TIMEOUT_SECONDS",
                "5",
                "SYNC_INTERVAL_SECONDS",
                "10",
                "RATE_LIMIT_PER_MINUTE",
                "100000",
                "NONCE_RATE_LIMIT_PER_MINUTE",
                "600"));
    if (startsApart) {
      nodes.network().spread(distance.roundTrip, distance.megabits);
    }
    calls = new DataCalls(nodes);
    calls.awaitWell();
    calls.app.waitFor(Duration.ofMinutes(1));
    nodes.network().spread(distance.roundTrip, distance.megabits);
  }

  Regions(Distance distance) {
    this(1, 3, distance);
  }

  /** Returns nodes that were already apart for their first pushes, which set their pace. */
  static Regions startedApart(Distance distance) {
    return new Regions(1, 3, distance, true);
  }

  /** Returns the body of a write of {@code bytes}, which is conditional if {@code isCreate}. */
  static ObjectNode write(String key, int bytes, boolean isCreate) {
    ObjectNode body = DataCalls.value(key, "v".repeat(bytes));
    return isCreate ? body.put("if_absent", true) : body;
  }

  /** Starts a call after {@code delay}, without letting time pass. */
  CompletableFuture<Timed> begin(Duration delay, Supplier<AppClient.Reply> call) {
    return nodes.begin(
        calls.app.process(),
        delay,
        () -> {
          long begun = nodes.now();
          return new Timed(call.get(), Duration.ofNanos(nodes.now() - begun));
        });
  }

  /** Starts a write at the first node after {@code delay}. */
  CompletableFuture<Timed> begin(Duration delay, ObjectNode body) {
    return begin(delay, () -> calls.call(0, calls.once(body)));
  }

  /** Waits for a call that must succeed, and returns its duration. */
  Duration timeOf(CompletableFuture<Timed> call) {
    Timed ended = calls.await(call);
    DataCalls.ok(ended.reply());
    return ended.time();
  }

  /** Returns the bytes between the nodes from the start of {@code work} until they are idle. */
  long bytesOf(Runnable work) {
    Lines lines = nodes.network().lines();
    long before = lines.bytes();
    work.run();
    nodes.becomes(this::holdTheSame);
    nodes.pass(Duration.ofSeconds(2));
    long bytes = lines.bytes() - before;
    assertIdleWithin(Duration.ofSeconds(30));
    return bytes;
  }

  void assertIdleWithin(Duration time) {
    assertThat(
            IdleTraffic.isReached(
                nodes.network().lines(), nodes.machines().size(), nodes::pass, time))
        .as("the traffic comes to rest")
        .isTrue();
  }

  boolean holdTheSame() {
    Map<String, DataRecord> first = History.contents(calls.node(0));
    return nodes.machines().stream()
        .filter(Machine::isRunning)
        .map(History::contents)
        .allMatch(first::equals);
  }

  @Override
  public void close() {
    calls.close();
  }
}
