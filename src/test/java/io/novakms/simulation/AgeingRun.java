package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.key;
import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.PeerHttp;
import io.novakms.testing.Payments;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Ages three nodes with journals under a constant mix of sessions, locks, rewrites and payments.
 * Every request must succeed. In three retention periods of five, a node restarts with a new wallet
 * as an enclave does, and in one of ten the master secret is rotated. The first node never
 * restarts, so that whatever a process accumulates shows.
 */
final class AgeingRun implements AutoCloseable {
  private static final Duration ROUND = Duration.ofMinutes(1);
  private static final int ROUNDS_PER_PERIOD = 15;
  private static final int SESSIONS = 10;
  private static final int REWRITTEN = 20;
  private static final String SESSION = "s".repeat(2000);
  private static final Payments PAYMENTS = new Payments("ageing", 1000, 600);

  private final DataCalls calls =
      new DataCalls(
          5,
          3,
          Map.of(
              "KMS_DATA_DIR",
              "/data",
              "SYNC_INTERVAL_SECONDS",
              "90",
              "KMS_NODE_TICK_SECONDS",
              "30",
              "TOMBSTONE_RETENTION_MS",
              Long.toString(ROUND.toMillis() * ROUNDS_PER_PERIOD),
              // The live values take most of the quota, and the history more than all of it.
              "MAX_APP_STORAGE_BYTES",
              "110000",
              "KMS_MAX_STORE_BYTES",
              "110000",
              "KMS_MAX_HISTORY_BYTES",
              "800000",
              "MAX_KV_VALUE_SIZE_BYTES",
              "2000",
              "RATE_LIMIT_PER_MINUTE",
              "100000"));
  private int period;
  private int round;
  private int wallets;
  private long traffic;

  /**
   * The state at the end of a retention period, in bytes.
   *
   * @param store the records of the node that has the most
   * @param journal the largest journal
   * @param traffic the bodies that nodes exchanged during the period
   */
  record Sample(int period, long store, long journal, long traffic) {}

  AgeingRun() {
    calls.nodes.machines().forEach(node -> calls.nodes.network().intercept(node, metered(node)));
  }

  /** Runs one retention period. */
  Sample next() {
    period++;
    traffic = 0;
    for (int i = 0; i < ROUNDS_PER_PERIOD; i++) {
      long end = calls.nodes.now() + ROUND.toNanos();
      calls.nodes.within(calls.app.process(), this::work);
      if (i == 0 && List.of(0, 1, 3).contains(period % 5)) {
        replaceWallet(calls.node(1 + wallets++ % 2));
      } else if (i == 0 && period % 10 == 2) {
        new RotatingCalls(calls).rotate();
      }
      calls.nodes.pass(Duration.ofNanos(Math.max(0, end - calls.nodes.now())));
    }
    return new Sample(
        period,
        largest(node -> node.node().store().totals().bytes()),
        largest(node -> RotatingCalls.journal(node).status().orElseThrow().bytes()),
        traffic);
  }

  private JsonNode work() {
    int node = round % 3;
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    ArrayNode operations = batch.putArray("operations");
    for (int i = 0; i < SESSIONS; i++) {
      operations.add(
          value("expires/" + round + "/" + i, SESSION).put("op", "put").put("ttl_ms", 90_000));
      operations.add(value("ends/" + round + "/" + i, SESSION).put("op", "put"));
      if (round > 0) {
        operations.add(key("ends/" + (round - 1) + "/" + i).put("op", "delete"));
      }
    }
    for (int i = 0; i < REWRITTEN; i++) {
      operations.add(value("users/" + round % 4 + "/" + i, "round " + round).put("op", "put"));
    }
    assertThat(post(node, "/kms/batch", batch).path("results"))
        .as("round %d", round)
        .filteredOn(result -> result.path("status").asInt() != 200)
        .isEmpty();

    String version = lock(node, "locks/released").path("version").asString();
    ok(calls.call(node, calls.once(key("locks/released").put("if_version", version))));
    lock(node, "locks/abandoned/" + round);
    return post(node, "/kms/sign", PAYMENTS.pay(round++, 1));
  }

  private JsonNode lock(int node, String name) {
    return ok(
        calls.call(
            node, calls.once(value(name, "owner").put("if_absent", true).put("ttl_ms", 30_000))));
  }

  private JsonNode post(int node, String route, ObjectNode body) {
    return ok(calls.app.call(calls.node(node), "POST", route, body));
  }

  private void replaceWallet(Machine machine) {
    machine.kill();
    calls.nodes.chain().leave(machine.wallet());
    machine.renewKeys();
    machine.forgetSecrets();
    calls.nodes.register(machine);
    machine.start();
    calls.awaitWell();
    // Drops the simulation's own copy of the former journal, which would count as heap.
    machine.opensFirst();
  }

  private Network.Front metered(Machine node) {
    return (from, request, answer) -> {
      int sent = request.body().map(body -> body.length).orElse(0);
      Consumer<PeerHttp.Answer> count = response -> traffic += sent + response.body().length;
      node.answer(from, request, from.startsWith("node-") ? count.andThen(answer) : answer);
    };
  }

  private long largest(ToLongFunction<Machine> measure) {
    return calls.nodes.machines().stream().mapToLong(measure).max().orElseThrow();
  }

  /** Returns the live heap of the whole JVM, without the simulated disks. */
  long liveHeap() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    // The serial collector removes all garbage only in every fourth full collection.
    for (int i = 0; i < 4; i++) {
      memory.gc();
    }
    return memory.getHeapMemoryUsage().getUsed()
        - calls.nodes.machines().stream().mapToLong(node -> node.disk().heapBytes()).sum();
  }

  @Override
  public void close() {
    calls.close();
  }
}
