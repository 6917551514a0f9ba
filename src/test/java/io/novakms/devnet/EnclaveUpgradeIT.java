package io.novakms.devnet;

import static io.novakms.devnet.EnclaveCluster.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cluster.Release;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.EnclaveCluster.Image;
import io.novakms.registry.InstanceStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three enclaves of the previous release move to a signed image of this one, one at a time and
 * without a drain.
 */
@Tag("long")
class EnclaveUpgradeIT {
  private static final EnclaveImage FORMER = EnclaveImage.named("former").signedBy("releases");
  private static final EnclaveImage NEXT = EnclaveImage.named("next").signedBy("releases");

  private final List<DevnetNode> members = new ArrayList<>();
  private final List<String> written = new ArrayList<>();
  @AutoClose private EnclaveCluster cluster;
  private DevnetApp app;
  private byte[] key;

  @Test
  void keysAndValuesSurviveWithoutCustodians() {
    Image old = new Image(Release.previous(), FORMER, Map.of("KMS_PEER_SIGNER", NEXT.pcr8().hex()));
    Image next =
        new Image(
            Release.present(),
            NEXT,
            Map.of(
                "KMS_PEER_PREDECESSORS",
                FORMER.measurement().toString(),
                "KMS_DATA_DIR",
                "journal"));
    cluster = new EnclaveCluster(Path.of("target", "clusters", "upgrade").toAbsolutePath());
    app = cluster.devnet().addApp("shop");
    members.addAll(
        cluster.start(old, Stream.of(1, 2, 3).map(i -> cluster.plan("old-" + i, old)).toList()));
    awaitHealthy();
    key = cluster.client(app, members.get(0)).derive("wallet", "", 32);
    useEveryMember();

    for (int i = 1; i <= 3; i++) {
      DevnetNode leaving = members.remove(0);
      leaving.setStatus(InstanceStatus.STOPPED);
      awaitHealthy();
      leaving.process().kill();
      useEveryMember();

      members.addAll(cluster.start(next, List.of(cluster.plan("new-" + i, next))));
      awaitHealthy();
      useEveryMember();
    }

    for (DevnetNode node : members) {
      assertThat(node.status().orElseThrow().at("/node/attestation/policy").asString())
          .isEqualTo("require");
    }
    assertThat(cluster.operator().checkCluster().printed())
        .contains("Checked 3 of 3", "the running image; 2 of 3 custodians")
        .doesNotContain("single_chain_source", "no_journal", "_accepted", "post_quantum_not");
  }

  /** Reads the key and all values at each member, and writes one more. */
  private void useEveryMember() {
    for (DevnetNode node : members) {
      AppClient client = cluster.client(app, node);
      assertThat(client.derive("wallet", "", 32)).isEqualTo(key);
      for (String name : written) {
        eventually(
            () ->
                assertThat(client.get(name).map(AppClient.Value::bytes))
                    .contains(name.getBytes(UTF_8)));
      }
      String name = "value/" + written.size();
      client.put(name, name.getBytes(UTF_8), 0);
      written.add(name);
    }
  }

  private void awaitHealthy() {
    members.forEach(
        node -> eventually(() -> assertThat(node.look()).matches(NodeView::isServing, "serves")));
    cluster.operator().awaitCluster(EnclaveCluster.DEADLINE).ok();
  }
}
