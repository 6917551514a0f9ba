package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If a member needs one that is down, errors and verdicts name a command that ends the wait. */
@Tag("ci")
@Tag("mutation")
class NamedRemedyTest {
  private enum Restart {
    WITH_A_NEW_WALLET,
    WITHOUT_A_JOURNAL,
    WITH_AN_EMPTY_DISK
  }

  @AutoClose private ChangingCluster cluster;

  @ParameterizedTest
  @EnumSource
  void namedCommandEndsTheWait(Restart restart) {
    String directory = restart == Restart.WITHOUT_A_JOURNAL ? "none" : "/data";
    cluster =
        new ChangingCluster(16, 3, Map.of("KMS_DATA_DIR", directory, "KMS_EMPTY_START", "ask"));
    Machine healthy = cluster.machines().get(0);
    Machine restarted = cluster.machines().get(1);
    Machine dead = cluster.machines().get(2);
    ok(cluster.put(healthy, "old", "v", false));
    dead.kill();
    restarted.kill();
    switch (restart) {
      case WITH_A_NEW_WALLET -> cluster.renewWallet(restarted);
      case WITH_AN_EMPTY_DISK -> restarted.disk().removeAll();
      case WITHOUT_A_JOURNAL -> {}
    }
    restarted.start();
    cluster.pass(Duration.ofMinutes(4));
    boolean isLoss = restart == Restart.WITH_AN_EMPTY_DISK;
    String lost = isLoss ? "self" : dead.wallet().toString();
    String command = "'nova-kms node lost " + lost + (isLoss ? "'" : " --node " + restarted.url());

    for (Machine node : List.of(healthy, restarted)) {
      assertThat(cluster.get(node, "old", false).message()).contains(command);
      assertThat(cluster.put(node, "claimed", "v", true).message()).contains(command);
      assertThat(cluster.status(node).at("/node/verdict/reads").toString()).contains(command);
    }
    new Remedies(cluster).lost(restarted, lost);
    cluster.pass(Duration.ofSeconds(30));

    for (Machine node : List.of(healthy, restarted)) {
      ok(cluster.get(node, "old", false));
      ok(cluster.put(node, "at-" + node.name(), "v", true));
    }
  }
}
