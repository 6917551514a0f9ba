package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.claim.TestClaims;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node A is cut off while the others change their release, and never hears C again. */
@Tag("ci")
class MissedUpgradeTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int FORMER = 2;

  @AutoClose private final ChangingCluster cluster = new ChangingCluster(3, 1, Map.of());
  private final Machine a = cluster.machines().getFirst();
  private final Machine b = cluster.add();
  private final Machine c = cluster.add();

  @BeforeEach
  void startTheOthersWithTheFormerRelease() {
    for (Machine node : List.of(b, c)) {
      node.equipWith(tee -> tee.stating(FORMER));
      node.start();
    }
    cluster.awaitSettled();
    ok(cluster.put(a, "key", "old", false));
  }

  @Test
  void nodeThatMissedTheLastUpgradeReadsFreshAndThenKeepsItsClaims() {
    upgrade(b);
    cluster.isolate(List.of(a));
    upgrade(c);
    ok(cluster.put(b, "key", "new", false));
    assertThat(cluster.get(a, "key", false).status()).isEqualTo(503);

    c.kill();
    cluster.reconnect();
    cluster.pass(MINUTE.multipliedBy(2));
    restart(a);

    assertThat(DataCalls.text(cluster.get(a, "key", false))).isEqualTo("new");
    ok(cluster.put(a, "claimed", "v", true));
  }

  @Test
  void nodeThatMissedARollbackCanStillGoBackItself() {
    b.stop(() -> {});
    upgrade(c);
    cluster.isolate(List.of(c));
    c.equipWith(tee -> tee.stating(FORMER));
    restart(c);

    upgrade(b);

    assertThat(TestClaims.areJournaled(a.node().keptClaims())).isFalse();
  }

  private void upgrade(Machine node) {
    node.equipWith(tee -> tee);
    restart(node);
  }

  private void restart(Machine node) {
    if (node.isRunning()) {
      node.stop(() -> {});
    }
    cluster.pass(Duration.ofSeconds(10));
    node.start();
    cluster.pass(MINUTE);
  }
}
