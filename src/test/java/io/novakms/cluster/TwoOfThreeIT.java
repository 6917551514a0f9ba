package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.testing.Payments;
import io.novakms.testing.TestApp;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The promise {@code majority} on three real servers with journals. */
@Tag("long")
class TwoOfThreeIT {
  private static final Payments AGENT = new Payments("agent", 100, 86_400);

  /** These suit a busy machine, and relax no default that protects data. */
  private static final Map<String, String> SETTINGS =
      Map.of("KMS_GATE_LEASE_SECONDS", "60", "KMS_WARM_UP_SECONDS", "0");

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();

  @Test
  void everythingIsServedAfterAMemberWasKilledWhileAnotherIsDown() {
    cluster.start(TwoOfThreeIT.class, SETTINGS, Collections.nCopies(3, Release.present()));
    OperatedNode survivor = cluster.nodes().get(0);
    OperatedNode restarted = cluster.nodes().get(1);
    await().atMost(Clusters.DEADLINE).until(() -> cluster.nodes().stream().allMatch(this::vouches));
    await()
        .atMost(Clusters.DEADLINE)
        .ignoreExceptionsInstanceOf(AppCallException.class)
        .untilAsserted(() -> pay(cluster.client(survivor), 1));
    OperatedNode.killAll(List.of(cluster.nodes().get(2)));
    create(cluster.client(survivor), "before");

    OperatedNode.killAll(List.of(restarted));
    restarted.start();
    await().atMost(Clusters.DEADLINE).until(restarted::isHealthy);
    long opened = restarted.ticks();
    await().atMost(Clusters.DEADLINE).until(() -> restarted.ticks() >= opened + 2);

    int payments = 1;
    for (OperatedNode node : List.of(restarted, survivor)) {
      AppClient app = cluster.client(node);
      create(app, "after-" + node.port());
      assertThatThrownBy(() -> create(app, "before"))
          .isInstanceOfSatisfying(
              AppCallException.class, e -> assertThat(e.code()).isEqualTo("conflict"));
      pay(app, ++payments);
      assertThat(BudgetsContract.used(app, AGENT)).isEqualTo(payments);
      assertThat(node.status().at("/node/verdict/headline").asString()).isEqualTo("Serving");
    }
    TestShell owner = cluster.asOwner();
    owner.piping("value").run("secret", "set", "API_KEY", "--app", 2).ok();

    // The lock is stored, but the command can't report success without the member that is down.
    assertThat(owner.run("key", "disable", "leaked", "--unused", "--app", 2, "--json").toString())
        .contains("members_pending");
    for (OperatedNode node : List.of(restarted, survivor)) {
      assertThatThrownBy(() -> cluster.client(node).derive("leaked", "", 32))
          .hasMessageContaining("was disabled by");
    }
  }

  private boolean vouches(OperatedNode node) {
    return node.status().at("/node/vouches").asBoolean();
  }

  private static void create(AppClient app, String key) {
    JsonNode write = TestApp.value(key, "mine").put("if_absent", true);
    app.call("PUT", TestApp.DATA, Optional.of(write));
  }

  private static void pay(AppClient app, int nonce) {
    app.call("POST", "/kms/sign", Optional.of(AGENT.pay(nonce, 1)));
  }
}
