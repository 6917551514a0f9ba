package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.key;
import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.retry;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.DataCalls.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Unconditional writes with {@code once}, whose attempts arrive in any order. */
@Tag("ci")
class RetriedWritesTest {
  private static final List<Duration> DELAYS = List.of(Duration.ZERO, Duration.ofSeconds(20));

  private final DataCalls calls = new DataCalls(3);

  @AfterEach
  void end() {
    calls.close();
  }

  @Test
  void firstAttemptsNeedNoClaim() {
    // The start of a cluster and an app's first request write key records, with claims.
    ok(calls.send(0, value("first", "1")));
    calls.nodes.pass(Duration.ofMinutes(1));
    long rounds = calls.node(0).node().claims().counts().rounds();

    ok(calls.send(0, calls.once(value("k", "1"))));
    ok(calls.send(0, calls.once(value("k", "2"))));
    ok(calls.send(0, calls.once(key("k"))));

    assertThat(calls.node(0).node().claims().counts().rounds()).isEqualTo(rounds);
  }

  @Test
  void delayedPutDoesNotUndoALaterOne() {
    for (Duration delay : DELAYS) {
      ObjectNode old = calls.once(value("k", "old"));
      ok(calls.send(1, retry(old)));
      ok(calls.send(1, calls.once(value("k", "new"))));
      calls.nodes.pass(delay);

      calls.send(0, old);

      assertThat(text(calls.read(2, "k"))).isEqualTo("new");
    }
  }

  @Test
  void delayedPutAtANodeThatMissedTheRetryDoesNotUndoALaterOne() {
    ObjectNode old = calls.once(value("k", "old"));
    calls.separate(0, 1);
    ok(calls.send(1, retry(old)));
    ok(calls.send(1, value("k", "new")));

    calls.send(0, old);

    assertThat(text(calls.read(2, "k"))).isEqualTo("new");
  }

  @Test
  void delayedDeletionDoesNotEraseALaterValue() {
    for (Duration delay : DELAYS) {
      ok(calls.send(1, value("k", "old")));
      ObjectNode deletion = calls.once(key("k"));
      ok(calls.send(1, retry(deletion)));
      ok(calls.send(1, value("k", "new")));
      calls.nodes.pass(delay);

      calls.send(0, deletion);

      assertThat(text(calls.read(2, "k"))).isEqualTo("new");
    }
  }

  @Test
  void deletionThatFoundNothingDoesNotEraseALaterValue() {
    ObjectNode deletion = calls.once(key("k"));
    assertThat(calls.send(1, retry(deletion)).status()).isEqualTo(404);
    ok(calls.send(1, value("k", "new").put("if_absent", true)));

    assertThat(calls.send(0, deletion).status()).isEqualTo(404);

    assertThat(text(calls.read(2, "k"))).isEqualTo("new");
  }

  @Test
  void retryAfterALostResponseDoesNotWriteAgain() {
    ObjectNode put = calls.once(value("k", "old"));
    JsonNode first = ok(calls.send(0, put));
    ok(calls.send(2, value("k", "other")));
    ObjectNode deletion = calls.once(key("k"));
    ok(calls.send(0, deletion));
    ok(calls.send(2, value("k", "new")));

    for (int node = 0; node < 3; node++) {
      JsonNode again = ok(calls.send(node, retry(put)));
      assertThat(again.path("version")).isEqualTo(first.path("version"));
      assertThat(again.path("updated_at_ms")).isEqualTo(first.path("updated_at_ms"));
      ok(calls.send(node, retry(deletion)));
    }

    assertThat(text(calls.read(1, "k"))).isEqualTo("new");
  }

  @Test
  void retryDoesNotShortenTheTtlOfThePresentValue() {
    // A node's first look-up of the app can take longer than the lease.
    List.of(0, 1, 2).forEach(node -> calls.read(node, "k"));
    ObjectNode put = calls.once(value("k", "old").put("write_concern", "all"));
    ok(calls.send(0, put));
    ok(calls.send(0, value("k", "lease").put("ttl_ms", 1_000)));

    ok(calls.send(1, retry(put)));

    assertThat(text(calls.read(2, "k"))).isEqualTo("lease");
  }

  @Test
  void clientWithAWrongClockCanWrite() {
    for (long errorMs : List.of(-60_000L, 60_000L)) {
      ObjectNode put = calls.once(value("k", "off by " + errorMs));
      put.withObjectProperty("once").put("sent_at_ms", calls.nowMs() + errorMs);

      ok(calls.send(0, put));

      assertThat(text(calls.read(1, "k"))).isEqualTo("off by " + errorMs);
    }
  }

  @Test
  void retryThatCannotBeOrderedChangesNothing() {
    ObjectNode ahead = calls.once(value("k", "1"));
    ahead.withObjectProperty("once").put("sent_at_ms", calls.nowMs() + 60_000);
    ObjectNode stale = calls.once(value("k", "2"));
    stale.withObjectProperty("once").put("sent_at_ms", calls.nowMs() - 600_000);

    Reply refused = calls.send(0, retry(ahead));

    assertThat(refused.code()).isEqualTo("undecided");
    assertThat(refused.message()).contains("client's clock");
    assertThat(calls.send(0, stale).code()).isEqualTo("undecided");
    assertThat(calls.read(1, "k").status()).isEqualTo(404);
  }

  @Test
  void rejectsMalformedOnce() {
    for (String once :
        List.of(
            "true",
            "{}",
            "{\"id\":\"a\"}",
            "{\"id\":\"\",\"sent_at_ms\":1}",
            "{\"id\":\"a\",\"sent_at_ms\":-1}",
            "{\"id\":\"a\",\"sent_at_ms\":1,\"retry\":1}")) {
      ObjectNode body = value("k", "1");
      body.set("once", StrictJson.object("{\"once\":" + once + "}").path("once"));

      assertThat(calls.send(0, body).status()).as(once).isEqualTo(400);
    }
  }
}
