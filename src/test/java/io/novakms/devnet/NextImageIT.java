package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.Reason;
import io.novakms.registry.InstanceStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Servers on emulated TEEs move from observing to demanding proofs, and from there to the next
 * image. {@code JoinLegacyClusterIT} has what stands beside nodes that observe, and {@code
 * NextImageTest} the second half of this without servers.
 */
@Tag("long")
class NextImageIT {
  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final Path DIRECTORY = Path.of("target", "clusters", "NextImageIT");

  private static final EnclaveImage FORMER = EnclaveImage.named("observes");
  private static final EnclaveImage STRICT =
      EnclaveImage.named("demands proofs").signedBy("releases");
  private static final EnclaveImage SIGNED = EnclaveImage.named("next").signedBy("releases");
  private static final EnclaveImage UNSIGNED = EnclaveImage.named("next, not signed");

  @Test
  void clusterMovesToDemandingProofsAndToTheNextImageByBothWays() {
    Devnet.Options options = Devnet.Options.in(DIRECTORY).with("KMS_GATE_LEASE_SECONDS", "20");
    try (Devnet devnet = Devnet.start(options, Progress.SILENT)) {
      Custodians custodians =
          new Custodians(DIRECTORY.toAbsolutePath().resolve("custodians"), devnet);
      String keys = custodians.makeKeys();

      // Two at a time, since most of the time is that of servers that start.
      List<DevnetNode> first =
          devnet.addNodes(
              List.of(
                  withCustody("former", keys).running(FORMER),
                  demanding(withCustody("strict", keys))
                      .with("KMS_BOOTSTRAP", "wait")
                      .with("KMS_PEER_SIGNER", STRICT.pcr8().hex())
                      .with("KMS_PEER_MEASUREMENTS", FORMER.measurement().toString())
                      .running(STRICT)));
      DevnetNode former = first.get(0);
      DevnetNode strict = first.get(1);
      awaitServing(former);
      custodians.fetchFile(former.url());
      awaitServing(strict);
      assertThat(giverOf(strict)).isEqualTo(former.wallet().address());
      former.setStatus(InstanceStatus.STOPPED);
      former.process().kill();

      List<DevnetNode> next =
          devnet.addNodes(
              List.of(
                  demanding(withCustody("signed", keys))
                      .with("KMS_PEER_SIGNER", SIGNED.pcr8().hex())
                      .running(SIGNED),
                  demanding(withCustody("unsigned", keys)).running(UNSIGNED)));
      DevnetNode signed = next.get(0);
      DevnetNode unsigned = next.get(1);
      awaitServing(signed);
      assertThat(giverOf(signed)).isEqualTo(strict.wallet().address());

      await()
          .atMost(DEADLINE)
          .untilAsserted(
              () -> assertThat(unsigned.look().reason()).isEqualTo(Reason.SECRET_REFUSED.code()));
      assertThat(custodians.give("anna", unsigned.url()).taken()).isTrue();
      assertThat(custodians.give("ben", unsigned.url()).taken()).isTrue();
      awaitServing(unsigned);
      assertThat(unsigned.look().secret()).isEqualTo("recovered");
      assertThat(strict.look()).matches(NodeView::isServing, "serves");
    }
  }

  private static NodePlan withCustody(String name, String keys) {
    return NodePlan.named(name).with("KMS_CUSTODIANS", keys).with("KMS_CUSTODY_THRESHOLD", "2");
  }

  private static NodePlan demanding(NodePlan plan) {
    return plan.with("KMS_PEER_ATTESTATION", "require");
  }

  private static String giverOf(DevnetNode node) {
    return node.status().orElseThrow().at("/node/master_secret/synced_from_wallet").asString();
  }

  private static void awaitServing(DevnetNode node) {
    await()
        .atMost(DEADLINE)
        .untilAsserted(() -> assertThat(node.look()).matches(NodeView::isServing, "serves"));
  }
}
