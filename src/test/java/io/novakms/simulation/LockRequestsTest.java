package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.object;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.StrictJson;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.AuditLines;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the routes for locks refuse and audit, at one node. */
class LockRequestsTest {
  @AutoClose private final ChangingCluster cluster = new ChangingCluster(163, 1, Map.of());
  @AutoClose private final AuditLines audit = new AuditLines();
  private final LockCalls owner = new LockCalls(cluster);
  private final Machine node = cluster.machines().get(0);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          disable        | {"name": "nova-kms/version"}                  | probe
          disable        | {"name": ""}                                  | name
          enable         | {"name": "key"}                               | take it from locks/list
          min-generation | {"revision": 1}                               | 0 lifts the minimum
          min-generation | {"revision": 1, "generation": 1}              | generation
          list           | {"below": 1}                                  | below
          lift           | {"revision": 1}                               | either
          lift           | {"revision": 1, "by": "0x12", "others": true} | either
          lift           | {"revision": 1, "by": "0x12"}                 | address
          """)
  void malformedRequestIsRefusedAndChangesNothing(String route, String body, String cause) {
    ok(owner.disable(node, "key"));

    Reply reply = owner.send(node, "locks/" + route, StrictJson.object(body));

    assertThat(reply.status()).isEqualTo(400);
    assertThat(reply.message()).contains(cause);
    assertThat(list(object()).findValuesAsText("name")).containsExactly("key");
  }

  @Test
  void nameMayBeAsLongAsAPathWithItsContext() {
    String longest = "p".repeat(4096) + ":" + "c".repeat(4096);

    ok(owner.disable(node, longest));
    assertThat(owner.disable(node, longest + "c").status()).isEqualTo(400);
  }

  @Test
  void listNamesOldSecretsOnlyIfAsked() {
    assertThat(list(object()).has("old_secrets")).isFalse();
    assertThat(list(object().put("below", 0)).get("old_secrets")).isEmpty();
  }

  @Test
  void auditEventsNameTheKeyAndWhoseLocksWereLifted() {
    String wallet = cluster.app().tee().wallet().address();

    assertThat(event("disable", object().put("name", "agent"))).contains("agent");
    assertThat(event("enable", object().put("name", "agent"))).contains("agent", "own lock");
    assertThat(event("enable", object().put("name", "agent").put("others", true)))
        .contains("the locks of all wallets");
    assertThat(event("min-generation", object().put("generation", 0)))
        .contains("generation 0")
        .doesNotContain("all wallets");
    assertThat(event("min-generation", object().put("generation", 0).put("others", true)))
        .contains("generation 0, for all wallets");
    assertThat(event("lift", object().put("by", wallet))).contains("the locks of " + wallet);
    assertThat(event("lift", object().put("others", true))).contains("all other wallets");
  }

  private String event(String route, ObjectNode fields) {
    ok(owner.send(node, "locks/" + route, fields.put("revision", 9)));
    return audit.events().stream()
        .filter(event -> event.path("event").asText().startsWith("key."))
        .reduce((earlier, later) -> later)
        .orElseThrow()
        .toString();
  }

  private JsonNode list(ObjectNode fields) {
    return ok(owner.send(node, "locks/list", fields));
  }
}
