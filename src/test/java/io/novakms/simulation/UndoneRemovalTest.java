package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A chain that loses the removal of an app's instance, in a simulated cluster. */
@Tag("ci")
@Tag("mutation")
class UndoneRemovalTest {
  private static final String UNDONE = "removal_undone";
  private static final Duration NOTICE = Duration.ofSeconds(60);

  @AutoClose
  private final ChangingCluster cluster =
      new ChangingCluster(
          1, 3, Map.of("KMS_DATA_DIR", "/data", "REGISTRY_CACHE_TTL_SECONDS", "20"));

  private final SimulatedChain chain = cluster.nodes().chain();
  private final List<Machine> nodes = cluster.members();

  @Test
  void removalThatOneNodeSawHoldsAtAllAfterARestartUntilItIsRepeated() {
    cluster.pass(NOTICE);
    long copy = chain.head();
    chain.leave(cluster.app().tee().wallet());
    cluster.pass(NOTICE);
    assertThat(derive(nodes.get(0)).code()).isEqualTo("forbidden");
    cluster.pass(NOTICE);

    nodes.forEach(Machine::kill);
    chain.restore(copy);
    nodes.forEach(Machine::start);
    cluster.awaitSettled();

    for (Machine node : nodes) {
      assertThat(derive(node).code()).isEqualTo("forbidden");
      assertThat(findings(node)).contains(UNDONE);
    }

    chain.leave(cluster.app().tee().wallet());
    cluster.pass(NOTICE);

    assertThat(nodes).allSatisfy(node -> assertThat(findings(node)).doesNotContain(UNDONE));
  }

  private Reply derive(Machine node) {
    return new Rotator(cluster).tryDerive(node, 0);
  }

  private List<String> findings(Machine node) {
    return cluster.status(node).at("/node/findings").findValuesAsString("code");
  }
}
