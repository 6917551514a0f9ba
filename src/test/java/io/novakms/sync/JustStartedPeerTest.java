package io.novakms.sync;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.FormerNode;
import io.novakms.testing.Members;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A member that a node found silent has started since, as a legacy node, and has taken a value that
 * no other member has. Two current nodes have caught up, which are a majority.
 */
class JustStartedPeerTest {
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final AppId APP = AppId.of(7);

  private final TestCluster cluster = new TestCluster(2, Replica.SETTINGS, Runnable::run);
  private final Replica node = cluster.get(0);
  private final Wallet late = Members.wallet(81);

  @BeforeEach
  void join() {
    cluster.pass(TICK.multipliedBy(3));
    FormerNode nothing = former(late);
    ModelHost host = new ModelHost(late, nothing::status, nothing::answer);
    host.up = false;
    cluster.network.add(host);
    cluster.legacy.add(late);
    cluster.pass(TICK.multipliedBy(3));
    cluster.replicas.forEach(r -> assertThat(r.catchUp.status().isCaughtUp()).isTrue());
    assertThat(node.graph.health().of(late).orElseThrow().status()).isEmpty();
  }

  private FormerNode former(Wallet wallet) {
    return new FormerNode(
        wallet, SECRET, cluster.time, CryptoProviders.available(), new SecureRandom());
  }

  private Optional<String> find(String key) {
    return node.find(APP, key);
  }

  @Test
  void whatANodeOfTheFirstReleaseTookIsFound() {
    FormerNode former = former(late);
    cluster.network.add(new ModelHost(late, former::status, former::answer));
    former.put(APP, "k", "v", 0);

    assertThat(find("k")).contains("v");
    assertThat(find("never")).isEmpty();
  }

  @Test
  void whatADeployedNodeTookIsFound() {
    DeployedNode deployed = new DeployedNode(late, SECRET, cluster.time);
    cluster.network.add(
        new ModelHost(late, deployed::status, (from, body) -> deployed.answer(body)));
    deployed.put(APP, "k", "v");

    assertThat(find("k")).contains("v");
    assertThat(find("never")).isEmpty();
  }

  @Test
  void missIsAnsweredWhileItIsStillSilent() {
    assertThat(find("never")).isEmpty();
  }
}
