package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.key;
import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.retry;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.DataCalls.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Attempts of one call on both sides of a rotation, which encrypt its value differently. */
@Tag("ci")
class RetriesAcrossRotationTest {

  private final DataCalls calls = new DataCalls(3);
  private final RotatingCalls operator = new RotatingCalls(calls);

  @AfterEach
  void end() {
    calls.close();
  }

  @Test
  void retryGetsTheOutcomeFromBeforeTheRotationsAndDoesNotWriteAgain() {
    Map<ObjectNode, JsonNode> outcomes = new LinkedHashMap<>();
    for (int rotation = 0; rotation < 2; rotation++) {
      for (ObjectNode attempt : attempts("generation-" + rotation)) {
        outcomes.put(attempt, ok(calls.send(0, attempt)));
        ok(calls.send(1, value(attempt.path("key").asString(), "later")));
      }
      rotate();
    }

    outcomes.forEach(
        (attempt, first) -> {
          for (int node = 0; node < 3; node++) {
            JsonNode again = ok(calls.send(node, retry(attempt)));
            assertThat(again.path("version")).as("%s", attempt).isEqualTo(first.path("version"));
          }
          assertThat(text(calls.read(2, attempt.path("key").asString()))).isEqualTo("later");
        });
  }

  @Test
  void retryLeavesAValueThatIsStillThereUnchanged() {
    ObjectNode put = calls.once(value("k", "v"));
    JsonNode first = ok(calls.send(0, put));
    rotate();

    assertThat(ok(calls.send(1, retry(put))).path("version")).isEqualTo(first.path("version"));
    assertThat(ok(calls.read(2, "k")).path("version")).isEqualTo(first.path("version"));
  }

  @Test
  void delayedFirstAttemptDoesNotUndoWhatFollowedARetryBeforeTheRotation() {
    ObjectNode put = calls.once(value("k", "old"));
    ok(calls.send(1, retry(put)));
    ok(calls.send(1, value("k", "new")));
    rotate();

    calls.send(0, put);

    assertThat(text(calls.read(2, "k"))).isEqualTo("new");
  }

  @Test
  void callWhoseFirstAttemptMetAClosedGateSucceedsAfterTheRotation() {
    ObjectNode put = calls.once(value("k", "v"));
    rotate();

    ok(calls.send(1, retry(put)));

    assertThat(text(calls.read(2, "k"))).isEqualTo("v");
  }

  @Test
  void versionsAndDeletionsKeepTheirMeaning() {
    String version = ok(calls.send(0, value("k", "1"))).path("version").asString();
    ok(calls.send(0, value("gone", "1")));
    ObjectNode deletion = calls.once(key("gone"));
    ok(calls.send(0, deletion));
    rotate();
    ok(calls.send(1, value("gone", "back")));

    ok(calls.send(2, retry(deletion)));
    ok(calls.send(1, value("k", "2").put("if_version", version)));

    assertThat(calls.send(2, value("k", "3").put("if_version", version)).status()).isEqualTo(409);
    assertThat(text(calls.read(0, "gone"))).isEqualTo("back");
  }

  private void rotate() {
    operator.rotate();
    // Nodes tick every second after a commit, which leaves this seed's provider no calls to look
    // up a new caller.
    calls.nodes.pass(Duration.ofSeconds(15));
  }

  /** Returns a plain write, a retry, and a conditional write, each for a key of its own. */
  private List<ObjectNode> attempts(String prefix) {
    return List.of(
        calls.once(value(prefix + "-plain", "first")),
        retry(calls.once(value(prefix + "-claimed", "first"))),
        calls.once(value(prefix + "-created", "first").put("if_absent", true)));
  }
}
