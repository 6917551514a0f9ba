package io.novakms.cluster;

import static io.novakms.cluster.Clusters.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import io.novakms.model.Wallet;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes that observe what others prove of the program that they run, beside a native node and one
 * of a former release, which prove nothing: the master secret goes from each kind to each.
 */
@Tag("long")
class MixedKindsIT {
  @Test
  void nodesThatObserveGiveTheSecretToEveryKindAndTakeItFromEach() {
    try (Devnet devnet = Clusters.start(MixedKindsIT.class);
        NativeNode deployed = new NativeNode(devnet)) {
      Path directory = devnet.file().resolveSibling("former");
      try (OperatedNode former =
          new OperatedNode(directory, devnet, OperatedNode.settings(devnet, directory))) {
        former.install(Release.of("ee606d3"));

        DevnetNode first =
            devnet.addNode(NodePlan.named("first").with("KMS_POST_QUANTUM", "prefer"));
        deployed.know(first);
        awaitServing(first);
        assertThat(giverOf(first)).isEqualTo(deployed.wallet().address());
        assertThat(proofOf(deployed.wallet(), first)).isEqualTo("missing");

        // Whoever comes now has the secret from a node that observes.
        deployed.setMember(false);
        former.start();
        DevnetNode second =
            devnet.addNode(NodePlan.named("second").with("KMS_POST_QUANTUM", "prefer"));
        awaitServing(second);
        assertThat(giverOf(second)).isEqualTo(first.wallet().address());
        assertThat(proofOf(second.wallet(), first)).isEqualTo("allowed");
        assertThat(proofOf(first.wallet(), second)).isEqualTo("allowed");

        former.register(DevChain.FIRST_VERSION);
        await().atMost(Clusters.DEADLINE).until(former::isHealthy);
        Wallet formersWallet = former.contact().wallet();
        String giver = former.status().at("/node/master_secret/synced_from").asText();
        assertThat(
                Stream.of(first, second)
                    .filter(node -> giver.startsWith(node.url().toString()))
                    .map(node -> proofOf(formersWallet, node)))
            .containsExactly("missing");

        List.of(first, second).forEach(node -> node.process().kill());
        first.process().start();
        awaitServing(first);
        assertThat(giverOf(first)).isEqualTo(formersWallet.address());
        assertThat(proofOf(formersWallet, first)).isEqualTo("missing");

        deployed.setMember(true);
        await()
            .atMost(Clusters.DEADLINE)
            .ignoreExceptionsInstanceOf(CompletionException.class)
            .until(() -> deployed.getsTheSecretFrom(first));
        assertThat(proofOf(deployed.wallet(), first)).isEqualTo("missing");
      }
    }
  }

  private static String giverOf(DevnetNode node) {
    return Clusters.status(node).at("/node/master_secret/synced_from_wallet").asText();
  }

  /** What {@code node} says that {@code member} proved to it. */
  private static String proofOf(Wallet member, DevnetNode node) {
    JsonNode proofs = Clusters.status(node).at("/cluster/attestations");
    return proofs.path(member.address()).path("result").asText();
  }
}
