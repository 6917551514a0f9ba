package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.Finding;
import io.novakms.registry.ScriptedProvider;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What a node says about its grace period, and about a change of the members beside it. */
@Tag("ci")
class GraceMessagesTest {
  private static final String OUT_OF_SYNC = "out of sync: 61 seconds behind";

  @AutoClose private ChangingCluster cluster;
  private Machine node;

  @Test
  void statusNamesTheCauseThroughoutTheGracePeriodWithoutTheProvidersKey() {
    start(3, Map.of("NODE_URL", "http://chain-1:8545/v3/hidden-key?token=hidden-token"));
    assertThat(cluster.status(node).requiredAt("/node/grace_cause").isNull()).isTrue();

    loseChain();

    for (int i = 0; i < 30; i++) {
      JsonNode status = cluster.status(node);
      assertThat(status.at("/node/grace_cause").asString()).contains(OUT_OF_SYNC);
      assertThat(status.toString()).doesNotContain("hidden-");
      cluster.pass(Duration.ofSeconds(7));
    }
  }

  @Test
  void unfinishedChangeDoesNotAskForMembersWhileAllRun() {
    start(4, Map.of("NODE_URL", "http://chain-1:8545", "CHAIN_MAX_AGE_SECONDS", "120"));
    for (Machine gone : cluster.machines().subList(2, 4)) {
      gone.kill();
      cluster.remove(gone);
    }
    cluster.nodes().becomes(() -> !blockedWrites().isEmpty());
    assertThat(blockedWrites().get(0).nextStep()).startsWith("All members run. Wait");

    loseChain();

    assertThat(blockedWrites()).isEmpty();
  }

  private void start(int size, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("KMS_CHAIN_GRACE_SECONDS", "3600");
    cluster = new ChangingCluster(1, size, settings);
    node = cluster.machines().get(0);
  }

  private void loseChain() {
    for (String method : List.of("eth_getBlockByNumber", "eth_call")) {
      cluster.nodes().provider(1).answerAlways(method, ScriptedProvider.error(1, OUT_OF_SYNC, ""));
    }
    cluster.nodes().becomes(() -> node.node().gate().isInGrace());
  }

  private List<Finding> blockedWrites() {
    return cluster
        .status(node)
        .requiredAt("/node/findings")
        .valueStream()
        .map(Finding::parse)
        .filter(finding -> finding.code().equals("writes_blocked"))
        .toList();
  }
}
