package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.store.TestStores;
import io.novakms.testing.AuditLines;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the routes for locks refuse and audit, at one node. */
class LockRequestsTest {
  private final Map<String, String> settings = new HashMap<>();
  @AutoClose private final ChangingCluster cluster = new ChangingCluster(163, 1, settings);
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
    assertThat(list(object()).findValuesAsString("name")).containsExactly("key");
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
  void oldSecretBeyondTheFirstThousandPreventsAMinimum() {
    ObjectNode secret = object().put("name", "token").put("plaintext", "aGk=");
    secret.putObject("policy").put("policy", 1).putObject("callers").put("min_version", 1);
    ok(owner.send(node, "secrets/set", secret));
    new Rotator(cluster).rotate(node);
    AppId app = cluster.app().app();
    byte[] plain =
        node.node().values().seal(node.offeredSecret().get().keys().dataKey(app), new byte[1]);
    for (int i = 0; i < 1_000; i++) {
      TestStores.put(node.node().store(), app, "nova-kms/secrets/plain" + i, plain, 0);
    }

    assertThat(owner.setMinimum(node, 1).code()).isEqualTo("old_secrets");
  }

  /** A mistyped id must not look like a stopped key. */
  @Test
  void operatorCanLiftTheLocksOfARevokedAppButSetNone() {
    LockCalls operator = new LockCalls(cluster, cluster.nodes().app());
    settings.put("KMS_OPERATORS", operator.person().tee().wallet().address());
    Machine added = cluster.add();
    added.start();
    cluster.awaitSettled();
    new Rotator(cluster).rotate(node);
    ok(owner.setMinimum(added, 1));
    cluster.nodes().chain().revoke(cluster.app().app());
    cluster.pass(Duration.ofMinutes(5));

    ok(
        operator.afterList(
            added, "min-generation", object().put("generation", 0).put("others", true)));
    assertThat(operator.setMinimum(added, 1).status()).isEqualTo(403);
    assertThat(operator.disable(added, "key").status()).isEqualTo(403);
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
        .filter(event -> event.path("event").asString().startsWith("key."))
        .reduce((earlier, later) -> later)
        .orElseThrow()
        .toString();
  }

  private JsonNode list(ObjectNode fields) {
    return ok(owner.send(node, "locks/list", fields));
  }
}
