package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** How many members hold a write before its app is answered. */
class WriteConcernRouteTest extends ServedApp {
  WriteConcernRouteTest() {
    super(demanding("majority"));
  }

  @Test
  void soleMemberAnswersAloneAndSaysSo() {
    members(0);

    assertThat(replicas("all")).isEqualTo(1);
    ObjectNode deletion = object().put("key", "k").put("write_concern", "all");
    assertThat(app.call("DELETE", DATA, deletion).path("replicas").intValue()).isEqualTo(1);
  }

  @Test
  void writeThatTooFewHoldIsRefusedAndStaysWhereItIs() {
    members(1);

    assertRefused(put(value("k", "v")), 503, "not_replicated", "1 of the 2");
    assertThat(read("k?consistent=false")).isEqualTo("v");
    assertRefused(app.get(DATA + "/k"), 503, "undecided", "consistent=false");
    assertRefused(app.send("DELETE", DATA, object().put("key", "k")), 503, "not_replicated");
  }

  @Test
  void requestAsksForMoreThanTheNodeDemandsAndNeverForLess() {
    members(2);
    assertRefused(put(value("k", "v").put("write_concern", "local")), 503, "not_replicated");

    restart(demanding("local"));
    members(2);
    assertThat(replicas("local")).isEqualTo(1);
    assertThat(app.call("PUT", DATA, value("k", "v").putNull("write_concern")).path("replicas"))
        .hasToString("1");
    assertRefused(put(value("k", "v").put("write_concern", "one")), 503, "not_replicated");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"two\"", "\"MAJORITY\"", "\"\"", "2", "true", "[\"all\"]"})
  void concernThatIsNoneIsRefusedByNameAndChangesNothing(String concern) {
    members(0);
    String body = "{\"key\":\"k\",\"value\":\"dg==\",\"write_concern\":" + concern + "}";
    String deletion = "{\"key\":\"k\",\"write_concern\":" + concern + "}";

    assertRefused(app.send("PUT", DATA, body), 400, "bad_request", "'write_concern'");
    assertRefused(app.send("DELETE", DATA, deletion), 400, "bad_request", "'write_concern'");
    assertThat(node.store.totals().values()).isZero();
  }

  private int replicas(String concern) {
    return app.call("PUT", DATA, value("k", "v").put("write_concern", concern))
        .path("replicas")
        .intValue();
  }

  /** Gives the node as many other members, which give no answer to anything. */
  private void members(int others) {
    joinSilentMembers(others);
    node.push.push(node.secret, node.peers.current());
  }

  private static Map<String, String> demanding(String concern) {
    return Map.of("KMS_WRITE_CONCERN", concern, "KMS_WRITE_TIMEOUT_MS", "100");
  }
}
