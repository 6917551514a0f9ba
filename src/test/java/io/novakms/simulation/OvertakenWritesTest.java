package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A conditional write can be replaced before its own node has stored it. */
class OvertakenWritesTest {
  @Tag("ci")
  @Test
  void decidedWriteIsAcknowledgedEvenIfItsSuccessorReachedTheStoreFirst() {
    try (DataCalls calls = new DataCalls(3, 3, Map.of("KMS_DATA_DIR", "/data"))) {
      calls.awaitWell();
      // Only one peer can acknowledge, and the successor comes from that peer.
      calls.separate(0, 2);
      int overtaken = 0;
      for (int ms = 10; ms < 50; ms += 2) {
        String key = "k" + ms;
        CompletableFuture<Reply> first =
            calls.begin(0, value(key, "1").put("if_absent", true), Duration.ZERO);
        calls.nodes.pass(Duration.ofMillis(ms));
        calls.node(0).process().pause(Duration.ofMillis(300));
        Reply seen = calls.read(1, key);
        if (seen.status() == 200) {
          ok(calls.send(1, value(key, "2").set("if_version", seen.body().path("version"))));
          overtaken += first.isDone() ? 0 : 1;
        }

        ok(calls.await(first));
      }

      assertThat(overtaken).isPositive();
    }
  }
}
