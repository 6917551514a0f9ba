package io.novakms.cluster;

import static io.novakms.cluster.Clusters.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import io.novakms.model.Reason;
import io.novakms.registry.InstanceStatus;
import io.novakms.testing.TestCustodians;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An enclave joins a cluster of legacy nodes, and is told of each setting that this takes. */
@Tag("long")
class JoinLegacyClusterIT {
  private static final String ADVICE = "KMS_PEER_ATTESTATION=observe and KMS_POST_QUANTUM=prefer";
  private static final String FINDING = "legacy_member_refused";

  @AutoClose
  private final Devnet devnet =
      Clusters.start(JoinLegacyClusterIT.class, new TestCustodians(3).asSettings());

  @Test
  void enclaveNamesObserveAndPreferAndJoinsWithBoth() throws Exception {
    try (NativeNode legacy = new NativeNode(devnet)) {
      // A blank value stands for the default.
      DevnetNode usual = start(legacy, "defaults", "", "");
      await()
          .atMost(Clusters.DEADLINE)
          .untilAsserted(
              () -> assertThat(usual.look().reason()).isEqualTo(Reason.SECRET_REFUSED.code()));
      assertThat(Clusters.status(usual).at("/node/reason_detail").asString()).contains(ADVICE);
      remove(usual);

      DevnetNode observing = start(legacy, "observing", "observe", "");
      awaitServing(observing);
      assertThatThrownBy(() -> legacy.getsTheSecretFrom(observing))
          .hasMessageContaining("post_quantum_required");
      assertThat(Files.readString(observing.log())).contains(ADVICE);
      await().atMost(Clusters.DEADLINE).until(() -> findings(observing).contains(FINDING));
      remove(observing);

      DevnetNode joined = start(legacy, "joined", "observe", "prefer");
      awaitServing(joined);
      await()
          .atMost(Clusters.DEADLINE)
          .ignoreExceptionsInstanceOf(CompletionException.class)
          .until(() -> legacy.getsTheSecretFrom(joined));
      assertThat(findings(joined)).doesNotContain(FINDING);
    }
  }

  private DevnetNode start(NativeNode legacy, String name, String attestation, String postQuantum) {
    DevnetNode node =
        devnet.addNode(
            NodePlan.named(name)
                .with("KMS_WARM_UP_SECONDS", "0")
                .with("KMS_PEER_ATTESTATION", attestation)
                .with("KMS_POST_QUANTUM", postQuantum));
    legacy.know(node);
    return node;
  }

  private static void remove(DevnetNode node) {
    node.setStatus(InstanceStatus.STOPPED);
    node.process().kill();
  }

  private static List<String> findings(DevnetNode node) {
    return Clusters.status(node).at("/node/findings").findValuesAsString("code");
  }
}
