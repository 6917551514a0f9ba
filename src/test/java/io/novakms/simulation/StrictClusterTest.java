package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.Reason;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes take the way to {@code KMS_TRUST=strict} in {@code docs/guide/verify.md}. */
@Tag("ci")
class StrictClusterTest {
  private static final KmsConfig FIRST_IMAGE = image(Map.of("KMS_BOOTSTRAP", "generate"));

  @AutoClose private final ChangingCluster cluster = new ChangingCluster(1, 0, Map.of());
  private KmsConfig strictImage;
  private List<Machine> strict;

  @BeforeEach
  void replaceTheFirstImage() {
    Machine first = join(FIRST_IMAGE);
    DataCalls.ok(cluster.put(first, "early", "kept", true));
    strictImage =
        image(
            Map.of(
                "KMS_TRUST",
                "strict",
                "KMS_SECRET_ORIGIN",
                first.offeredSecret().orElseThrow().hash().toString(),
                "KMS_PEER_PREDECESSORS",
                SimulatedEnclaves.image(FIRST_IMAGE).measurement().toString()));
    strict = List.of(join(strictImage), join(strictImage), join(strictImage));
    cluster.remove(first);
    cluster.awaitSettled();
    first.kill();
  }

  @Test
  void strictNodesKeepTheDataThroughARotationAndARestart() {
    new Rotator(cluster).rotate(strict.get(0));
    strict.get(1).kill();
    strict.get(1).start();
    cluster.awaitSettled();

    for (Machine node : strict) {
      assertThat(DataCalls.text(cluster.get(node, "early", true))).isEqualTo("kept");
      assertThat(cluster.put(node, "early", "other", true).status()).isEqualTo(409);
    }
  }

  @Test
  void firstImageDoesNotGetTheSecretBack() {
    Machine former = cluster.nodes().add(FIRST_IMAGE);

    former.start();
    cluster.pass(Duration.ofMinutes(2));

    assertThat(former.isClosedFor(Reason.SECRET_REFUSED)).isTrue();
    DataCalls.ok(cluster.put(strict.get(0), "late", "taken", true));
  }

  private Machine join(KmsConfig image) {
    Machine node = cluster.nodes().add(image);
    node.start();
    cluster.awaitSettled();
    return node;
  }

  /**
   * Loads the settings of a signed enclave image. A strict node refuses {@code
   * KMS_ATTESTATION_ROOT}, so the simulation's root is added after the settings have been checked.
   */
  private static KmsConfig image(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("IN_ENCLAVE", "true");
    settings.put("KMS_PEER_ATTESTATION", "require");
    settings.put("KMS_PEER_SIGNER", SimulatedEnclaves.SIGNER);
    KmsConfig.Secret secret = SimulatedSettings.load(settings).secret();
    KmsConfig.PeerAttestation policy = secret.attestation();
    KmsConfig machine = SimulatedEnclaves.trusting(Map.of());
    return TestSettings.replacing(
        machine,
        new KmsConfig.Secret(
            secret.seed(),
            secret.generate(),
            secret.custody(),
            new KmsConfig.PeerAttestation(
                policy.required(),
                policy.images(),
                policy.signer(),
                Optional.of(SimulatedEnclaves.AUTHORITY.root()),
                policy.older(),
                policy.strict()),
            secret.continuity(),
            secret.requiresHybrid()),
        machine.sync(),
        machine.store());
  }
}
