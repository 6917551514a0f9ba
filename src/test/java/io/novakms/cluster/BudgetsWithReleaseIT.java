package io.novakms.cluster;

import static io.novakms.cluster.BudgetsContract.used;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.testing.Payments;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Budgets in a cluster with a real node of release 1.1.0, which knows no ledgers. */
@Tag("long")
class BudgetsWithReleaseIT {
  private static final Payments AGENT = new Payments("agent", 100, 86_400);

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();
  private final List<OperatedNode> nodes = cluster.nodes();

  @Test
  void budgetKeepsCountingWhileNodesChangeTheirRelease() throws IOException {
    Release released = Release.of(Release.V1_1_0);
    start(Release.present(), Release.present(), released);

    eventually(() -> pay(0, 1, 60));
    eventually(() -> client(2).put("value", "kept".getBytes(UTF_8), 0));
    assertRefused(1, 2, 60, "budget_exceeded");
    assertRefused(2, 2, 60, "bad_request");

    // The older release must read a journal that has a ledger, and catch up beside the others.
    install(0, released);
    eventually(() -> assertThat(client(0).get("value")).isPresent());
    eventually(() -> assertThat(client(0).get("missing")).isEmpty());
    assertRefused(1, 2, 1, "undecided");

    install(2, Release.present());
    eventually(() -> assertThat(used(client(2), AGENT)).isEqualTo(60));
    eventually(() -> pay(2, 2, 40));
    assertRefused(1, 3, 1, "budget_exceeded");
  }

  private void start(Release... releases) {
    cluster.start(
        BudgetsWithReleaseIT.class, Map.of("KMS_GATE_LEASE_SECONDS", "60"), List.of(releases));
    eventually(
        () ->
            assertThat(nodes)
                .allMatch(
                    node ->
                        node.isHealthy()
                            && node.status().at("/cluster/total_instances").asInt() == 3));
  }

  private void install(int number, Release release) {
    OperatedNode node = nodes.get(number);
    node.stop();
    node.install(release);
    node.start();
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
  }

  private void pay(int node, long nonce, long amount) {
    client(node).call("POST", "/kms/sign", Optional.of(AGENT.pay(nonce, amount)));
  }

  private void assertRefused(int node, long nonce, long amount, String code) {
    eventually(
        () ->
            assertThatThrownBy(() -> pay(node, nonce, amount))
                .isInstanceOfSatisfying(
                    AppCallException.class, e -> assertThat(e.code()).isEqualTo(code)));
  }

  private static void eventually(ThrowingRunnable check) {
    await()
        .atMost(Clusters.DEADLINE)
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(AppCallException.class)
        .untilAsserted(check);
  }

  private AppClient client(int node) {
    return cluster.client(nodes.get(node));
  }
}
