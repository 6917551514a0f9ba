package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes and consistent reads at a node whose journal has no room. */
class FullDiskTest {
  private static final int FULL = 0;
  private static final int HEALTHY = 1;

  private final ChangingCluster cluster =
      new ChangingCluster(58, 3, Map.of("KMS_DATA_DIR", "/data"));

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void consistentReadReturnsTheLatestValue() {
    JsonNode latest = writeAValueThatTheFullNodeCannotStore();

    assertThat(read(FULL).path("version")).isEqualTo(latest.path("version"));
  }

  @Test
  void conflictNamesTheLatestVersion() {
    JsonNode latest = writeAValueThatTheFullNodeCannotStore();

    Reply reply = put(FULL, value("Mw==").put("if_absent", true));

    assertThat(reply.code()).isEqualTo("conflict");
    assertThat(reply.body().path("version")).isEqualTo(latest.path("version"));
  }

  /** Clients take 507 to mean that nothing was stored. */
  @Test
  void acceptedWriteIsUndecidedAndAnotherNodeConfirmsIt() {
    JsonNode latest = writeAValueThatTheFullNodeCannotStore();
    ObjectNode write = value("Mw==").put("id", "a").set("if_version", latest.path("version"));

    Reply reply = put(FULL, write);

    JsonNode stored = read(HEALTHY);
    assertThat(stored.path("value").asString()).isEqualTo("Mw==");
    assertThat(reply.code()).isEqualTo("undecided");
    assertThat(ok(put(HEALTHY, write)).path("version")).isEqualTo(stored.path("version"));
  }

  /** A node stores a write a second time, with a later time, if another write overtakes it. */
  @Test
  void writeThatFillsTheDiskAfterItWasPushedIsUndecided() {
    Machine full = cluster.machines().get(FULL);
    full.disk().setFull(true);
    CompletableFuture<Reply> overtaken = begin(full);
    while (History.contents(full).keySet().stream().noneMatch(place -> place.endsWith("/k"))) {
      assertThat(overtaken).isNotDone();
      cluster.pass(Duration.ofNanos(10_000));
    }
    full.process().pause(Duration.ofMillis(500));
    begin(cluster.machines().get(HEALTHY));

    cluster.nodes().becomes(overtaken::isDone);
    assertThat(overtaken.join().code()).isEqualTo("undecided");
  }

  private CompletableFuture<Reply> begin(Machine node) {
    return cluster
        .nodes()
        .begin(cluster.app().process(), Duration.ZERO, () -> cluster.sendPut(node, "k", "", false));
  }

  private JsonNode writeAValueThatTheFullNodeCannotStore() {
    cluster.machines().get(FULL).disk().setFull(true);
    ok(put(HEALTHY, value("MQ==")));
    cluster.pass(Duration.ofSeconds(1));
    JsonNode latest = ok(put(HEALTHY, value("Mg==")));
    cluster.pass(Duration.ofSeconds(1));
    assertThat(put(FULL, value("Mw==").put("key", "other")).code()).isEqualTo("storage_full");
    return latest;
  }

  private Reply put(int node, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster
        .nodes()
        .within(
            app.process(), () -> app.call(cluster.machines().get(node), "PUT", "/kms/data", body));
  }

  private JsonNode read(int node) {
    return ok(cluster.get(cluster.machines().get(node), "k", true));
  }

  private static ObjectNode value(String base64) {
    return JsonNodeFactory.instance.objectNode().put("key", "k").put("value", base64);
  }

  private static JsonNode ok(Reply reply) {
    assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
    return reply.body();
  }
}
