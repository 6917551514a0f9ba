package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.value;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import io.novakms.store.DataRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Clusters whose apps reach the limits of the store. */
@Tag("ci")
class FullClusterTest {
  private static final String TEXT = "v".repeat(1000);

  @ParameterizedTest
  @CsvSource({"10000000, 50000", "50000, 100000"})
  void clusterThatWasFilledThroughAllNodesAtOnceCanBeBackedUpAndRestarted(int quota, int store) {
    // Without journals, each node admits its whole batch before the first push arrives.
    try (DataCalls calls = cluster(quota, store, NO_JOURNAL)) {
      List<CompletableFuture<Reply>> batches =
          IntStream.range(0, 3).mapToObj(node -> fill(calls, node)).toList();
      List<Integer> statuses =
          batches.stream()
              .flatMap(batch -> ok(calls.await(batch)).path("results").valueStream())
              .map(result -> result.path("status").asInt())
              .toList();
      assertThat(statuses).containsOnly(200, 507);
      int written = (int) statuses.stream().filter(status -> status == 200).count();
      assertThat(calls.node(0).node().store().totals().bytes()).isGreaterThan(store);

      Machine restarted = calls.node(2);
      restarted.kill();
      restarted.start();
      calls.awaitWell();
      BackupCalls.Backup backup =
          calls.nodes.within(restarted.process(), () -> BackupCalls.download(restarted.node()));

      assertThat(backup.missing()).isEmpty();
      assertThat(backup.records().keySet())
          .filteredOn(place -> place.startsWith("2/"))
          .hasSize(written);
    }
  }

  @Test
  void expiredValuesBlockNoWriteAndBecomeTheSameTombstonesAtAllNodes() {
    try (DataCalls calls = cluster(5_000, 1_000_000, Map.of())) {
      for (int i = 0; i < 30; i++) {
        ok(calls.send(i % 3, value("session/" + i, TEXT).put("ttl_ms", 1000)));
        calls.nodes.pass(Duration.ofSeconds(5));
      }
      calls.nodes.pass(Duration.ofMinutes(3));

      Map<String, DataRecord> records = History.contents(calls.node(0));
      assertThat(records.values()).hasSize(30).allMatch(DataRecord::isTombstone);
      assertThat(calls.nodes.machines()).map(History::contents).containsOnly(records);
    }
  }

  private static CompletableFuture<Reply> fill(DataCalls calls, int node) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode operations = body.putArray("operations");
    IntStream.range(0, 50)
        .forEach(i -> operations.add(value(node + "/" + i, TEXT).put("op", "put")));
    return calls.nodes.begin(
        calls.app.process(),
        Duration.ZERO,
        () -> calls.app.call(calls.node(node), "POST", "/kms/batch", body));
  }

  private static DataCalls cluster(int quota, int store, Map<String, String> relaxed) {
    Map<String, String> limits =
        Map.of(
            "MAX_APP_STORAGE_BYTES",
            Integer.toString(quota),
            "KMS_MAX_STORE_BYTES",
            Integer.toString(store),
            "MAX_KV_VALUE_SIZE_BYTES",
            "1000",
            "RATE_LIMIT_PER_MINUTE",
            "100000");
    return new DataCalls(3, 3, and(relaxed, limits));
  }
}
