package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.key;
import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.retry;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.DataCalls.value;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.RecentWrites;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A request with an {@code id} counts once, or its outcome is reported as unknown. */
@Tag("ci")
class RequestIdsTest {
  private DataCalls calls;

  @AfterEach
  void end() {
    calls.close();
  }

  @Test
  void repetitionIsRecognizedWhileTheHistoryLastsAndUndecidedAfterwards() {
    calls = new DataCalls(3, 3, and(NO_JOURNAL, Map.of("RATE_LIMIT_PER_MINUTE", "100000")));
    JsonNode zero = ok(calls.send(0, create("0", "zero")));
    ObjectNode mine = value("k", "1").put("id", "mine").set("if_version", zero.path("version"));
    JsonNode written = ok(calls.send(0, mine));

    JsonNode last = count(written, RecentWrites.MOST - 1);
    assertThat(ok(calls.send(1, mine)).path("version")).isEqualTo(written.path("version"));

    ok(calls.send(1, key("k").set("if_version", count(last, 1).path("version"))));
    assertThat(calls.send(2, mine).code()).isEqualTo("undecided");
    assertThat(calls.send(2, create("0", "zero")).code()).isEqualTo("undecided");

    // Members hand the ids over to one that restarts, and new ids keep working.
    for (Machine node : calls.nodes.machines()) {
      node.kill();
      node.start();
      calls.nodes.becomes(node::isOpen);
      calls.nodes.pass(Duration.ofSeconds(45));
    }
    Reply repeated = calls.send(2, create("0", "zero"));
    assertThat(repeated.code()).as(repeated.toString()).isEqualTo("undecided");
    ok(calls.send(2, create("new", "fresh")));
    assertThat(calls.send(0, create("other", "another")).code()).isEqualTo("conflict");
  }

  @Test
  void repetitionAfterARestartOfAllNodesIsNeitherRefusedNorAppliedAgain() {
    // Nodes that journal their claims keep the outcomes; see DurableClaimsTest.
    QuietNodes nodes = new QuietNodes(3, 3, Map.of());
    nodes.machines().forEach(node -> node.equipWith(tee -> tee.stating(2)));
    calls = new DataCalls(nodes);
    ObjectNode released = value("released", "mine").put("if_absent", true).put("id", "a");
    ObjectNode held = calls.once(value("held", "mine").put("if_absent", true));
    ok(calls.send(0, create("mine", "a")));
    ok(calls.send(0, released));
    ok(calls.send(0, key("released")));
    JsonNode granted = ok(calls.send(0, held));

    calls.restartAll();
    // The nodes share one provider, whose rate limit their starts have just used up.
    calls.nodes.pass(Duration.ofSeconds(15));

    Reply repeated = calls.send(1, create("mine", "a"));
    assertThat(repeated.code()).as(repeated.toString()).isEqualTo("undecided");
    assertThat(calls.send(1, released).code()).isEqualTo("undecided");
    assertThat(ok(calls.send(1, retry(held))).path("version")).isEqualTo(granted.path("version"));
    ok(calls.send(2, calls.once(value("released", "next").put("if_absent", true))));
    ok(calls.send(2, value("unused", "1").put("if_absent", true).put("id", "a")));
  }

  @Test
  void conflictIsFinal() {
    calls = new DataCalls(3);
    JsonNode other = ok(calls.send(0, create("other", "other")));
    ObjectNode withOnce = calls.once(value("k", "mine").put("if_absent", true));
    assertThat(calls.send(1, create("mine", "late")).code()).isEqualTo("conflict");
    assertThat(calls.send(1, retry(withOnce)).code()).isEqualTo("conflict");
    ok(calls.send(1, key("k").set("if_version", other.path("version"))));

    Reply delayed = calls.send(0, create("mine", "late"));

    assertThat(delayed.code()).isEqualTo("conflict");
    assertThat(delayed.body().path("version")).isEqualTo(other.path("version"));
    assertThat(calls.send(0, withOnce).code()).isEqualTo("conflict");
    assertThat(calls.read(2, "k").status()).isEqualTo(404);
  }

  @Test
  void rejectsAnIdThatNamedADifferentRequest() {
    calls = new DataCalls(3);
    ok(calls.send(0, value("k", "1").put("id", "a")));

    for (ObjectNode other :
        new ObjectNode[] {
          value("k", "2"),
          value("k", "1").put("ttl_ms", 5),
          value("k", "1").put("if_absent", true),
          key("k")
        }) {
      Reply reply = calls.send(1, other.put("id", "a"));
      assertThat(reply.status()).as(other.toString()).isEqualTo(400);
      assertThat(reply.code()).isEqualTo("id_reused");
    }

    assertThat(text(calls.read(2, "k"))).isEqualTo("1");
  }

  @Test
  void repeatedLockRequestLearnsThatItsValueIsGone() {
    calls = new DataCalls(3);
    ObjectNode lock = create("mine", "a").put("ttl_ms", 2_000);
    JsonNode first = ok(calls.send(0, lock));
    ok(calls.send(1, lock));
    calls.nodes.pass(Duration.ofSeconds(3));
    assertThat(calls.send(1, lock).code()).isEqualTo("expired");
    JsonNode second = ok(calls.send(2, create("other", "b").put("ttl_ms", 2_000)));

    Reply repeated = calls.send(1, lock);

    assertThat(repeated.status()).isEqualTo(409);
    assertThat(repeated.code()).isEqualTo("expired");
    assertThat(repeated.body().path("version")).isEqualTo(second.path("version"));
    assertThat(second.path("updated_at_ms").asLong())
        .isGreaterThan(first.path("updated_at_ms").asLong());
  }

  /** The recipe in docs/reference/routes.md. */
  @Test
  void newLockHolderFencesOutTheFormerOneByRewritingTheData() {
    calls = new DataCalls(3);
    ok(calls.send(0, value("data", "10")));
    JsonNode tokenOfFirst = acquire(0);
    calls.nodes.pass(Duration.ofSeconds(3));
    JsonNode tokenOfSecond = acquire(1);

    Reply stale = calls.send(0, calls.once(value("data", "0").set("if_version", tokenOfFirst)));

    assertThat(stale.code()).isEqualTo("conflict");
    ok(calls.send(2, calls.once(value("data", "11").set("if_version", tokenOfSecond))));
  }

  private JsonNode acquire(int node) {
    ObjectNode lock = value("lock", "").put("if_absent", true).put("ttl_ms", 2_000);
    JsonNode granted = ok(calls.send(node, calls.once(lock)));
    Reply data = calls.read(node, "data");
    assertThat(ok(calls.read(node, "lock")).path("version")).isEqualTo(granted.path("version"));
    ObjectNode same = value("data", text(data)).set("if_version", data.body().path("version"));
    return ok(calls.send(node, calls.once(same))).path("version");
  }

  /** Replaces the value {@code times} times, as clients of release 1.0.0 do. */
  private JsonNode count(JsonNode from, int times) {
    JsonNode last = from;
    for (int i = 0; i < times; i++) {
      String version = last.path("version").stringValue(null);
      last = ok(calls.send(1, value("k", "n").put("if_version", version).put("id", version)));
    }
    return last;
  }

  private static ObjectNode create(String text, String id) {
    return value("k", text).put("if_absent", true).put("id", id);
  }
}
