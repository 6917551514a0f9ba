package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.TestApp;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A node on Payara Micro whose output is a pipe that nobody reads, or that has been closed. */
@Tag("ci")
class BlockedOutputIT {
  /** Their audit lines are more than twice the 64 KiB that a pipe holds on Linux. */
  private static final int REQUESTS = 400;

  private final LogCollector collector = new LogCollector();
  private SingleNode node;
  private TestApp app;

  @AfterEach
  void stop() {
    collector.leave();
    if (node != null) {
      node.close();
    }
  }

  @Test
  void nodeKeepsServingAndReportsItsLog() {
    start("blocked-output", Map.of());

    collector.stall();
    for (int i = 0; i < REQUESTS; i++) {
      assertThat(derive("stalled/" + i)).isEqualTo(200);
    }
    assertThat(auditStatus().path("failing").booleanValue(false)).isTrue();
    assertThat(node.health("ready")).isEqualTo(200);
    assertThat(derivationsLogged()).isLessThan(REQUESTS);

    collector.resume();
    await().atMost(SingleNode.SOON).until(() -> derivationsLogged() == REQUESTS);
    await().atMost(SingleNode.SOON).until(() -> !auditStatus().path("failing").booleanValue(false));
    assertThat(auditStatus().path("lost_lines").asLong(-1)).isZero();

    collector.leave();
    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () -> {
              assertThat(derive("closed")).isEqualTo(200);
              assertThat(auditStatus().path("lost_lines").asLong()).isPositive();
            });
  }

  @Test
  @Tag("long")
  void nodeThatRequiresAuditRefusesRequestsUntilItsOutputIsRead() {
    start("blocked-output-required", Map.of("KMS_AUDIT_REQUIRED", "true"));

    collector.stall();
    int answered = 0;
    while (answered < REQUESTS && derive("stalled/" + answered) == 200) {
      answered++;
    }
    assertThat(answered).isLessThan(REQUESTS);
    assertThat(derive("refused")).isEqualTo(503);
    assertThat(node.health("live")).isEqualTo(200);

    collector.resume();
    await().atMost(SingleNode.SOON).until(() -> derive("resumed") == 200);
  }

  private void start(String name, Map<String, String> settings) {
    node =
        SingleNode.prepare(
            name,
            Jdks.ofThisTest(),
            plan -> PayaraMicro.prepared(plan).writingTo(collector),
            settings);
    node.server().start();
    node.register();
    node.awaitServing();
    app = node.newApp("logged");
  }

  private int derive(String path) {
    return app.send("POST", DERIVE, object().put("path", path)).answer().status();
  }

  private JsonNode auditStatus() {
    return node.json("/status").at("/log/audit");
  }

  private long derivationsLogged() {
    return node.server().auditLines().stream()
        .filter(line -> line.contains("\"event\":\"derive\""))
        .count();
  }
}
