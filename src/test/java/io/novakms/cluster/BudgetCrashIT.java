package io.novakms.cluster;

import static org.awaitility.Awaitility.await;

import io.novakms.devnet.AppClient;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A budget on three real nodes with journals, which are killed while callers spend it. */
@Tag("long")
class BudgetCrashIT {
  private static final int CALLERS = 8;
  private static final int PAYMENTS = 24;
  private static final Map<String, String> SETTINGS =
      Map.of("KMS_GATE_LEASE_SECONDS", "60", "KMS_WARM_UP_SECONDS", "0");

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();

  @Test
  void releasedSignaturesNeverExceedTheBudget() {
    cluster.start(BudgetCrashIT.class, SETTINGS, Collections.nCopies(3, Release.present()));
    List<AppClient> clients = cluster.nodes().stream().map(cluster::client).toList();

    Pace pace = new Pace();
    try (BudgetLoad load = new BudgetLoad(CALLERS, () -> clients, pace)) {
      for (OperatedNode node : cluster.nodes()) {
        load.awaitPayments(PAYMENTS);
        OperatedNode.killAll(List.of(node));
        load.awaitPayments(PAYMENTS);
        node.start();
        pace.awaitBoot(node);
        await().atMost(Clusters.DEADLINE).until(() -> hasCaughtUp(node));
      }
      load.awaitPayments(PAYMENTS);
      OperatedNode.killAll(cluster.nodes());
      cluster.nodes().forEach(OperatedNode::start);
      load.awaitPayments(PAYMENTS);

      load.assertBudgetHeld();
    }
  }

  private static boolean hasCaughtUp(OperatedNode node) {
    return node.isHealthy() && node.status().at("/node/vouches").asBoolean();
  }
}
