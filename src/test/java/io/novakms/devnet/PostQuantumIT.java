package io.novakms.devnet;

import static io.novakms.devnet.EnclaveCluster.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cluster.Release;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.EnclaveCluster.Image;
import io.novakms.model.Reason;
import io.novakms.registry.InstanceStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An enclave of the previous release with required attestation and former custodians' keys follows
 * {@code post-quantum.md}, and is then lost and recovered. {@code PostQuantumPageTest} is the short
 * form.
 */
@Tag("long")
class PostQuantumIT {
  private static final EnclaveImage FORMER = EnclaveImage.named("former").signedBy("production");
  private static final EnclaveImage NEXT = EnclaveImage.named("next").signedBy("production");
  private static final Path DIRECTORY = Path.of("target", "clusters", "hybrid").toAbsolutePath();

  private final Map<String, String> arguments = new HashMap<>();
  @AutoClose private EnclaveCluster cluster;

  @Test
  void clusterOfTheFormerReleaseRotatesUnderHybridKeysAndRecovers() throws IOException {
    Release former = Release.previous();
    cluster = new EnclaveCluster(DIRECTORY);
    DevnetApp app = cluster.devnet().addApp("shop");
    Custodians custodians = new Custodians(DIRECTORY.resolve("custodians"), cluster.devnet());
    arguments.put("KMS_PEER_ATTESTATION", "require");
    arguments.put("KMS_PEER_SIGNER", FORMER.pcr8().hex());
    arguments.put("KMS_CUSTODIANS", custodians.makeFormerKeys());
    arguments.put("KMS_CUSTODY_THRESHOLD", "2");
    arguments.put("KMS_POST_QUANTUM", "prefer");
    DevnetNode old = start("old", former, FORMER);
    awaitHealthy();
    byte[] key = cluster.client(app, old).derive("wallet", "", 32);
    cluster.client(app, old).put("kept", "value".getBytes(UTF_8), 0);

    arguments.put("KMS_CUSTODIANS", custodians.extendKeys());
    arguments.put("KMS_POST_QUANTUM", "require");
    arguments.put("KMS_PEER_PREDECESSORS", FORMER.measurement().toString());
    DevnetNode first = start("first", Release.present(), NEXT);
    awaitHealthy();
    assertThat(Files.readString(first.log())).doesNotContain("P-384 alone");
    cluster.operator().run(urlOf(old), "node", "drain").ok();
    old.setStatus(InstanceStatus.STOPPED);
    DevnetNode second = start("second", Release.present(), NEXT);
    awaitHealthy();

    old.process().kill();
    prepare(first).ok();
    cluster.operator().commitRotation(urlOf(first), 1).ok();
    awaitHealthy();
    assertThat(cluster.client(app, second).get("kept")).isPresent();
    assertThat(Files.readString(second.log())).doesNotContain("P-384 alone");

    remove(first);
    remove(second);
    DevnetNode last = start("last", Release.present(), NEXT);
    eventually(() -> assertThat(last.look().why()).startsWith(Reason.SECRET_LOST.code()));
    assertThat(custodians.give("anna", last.url(), rotatedFile()).reported()).contains("hybrid, ");
    assertThat(custodians.give("carla", last.url(), rotatedFile()).reported())
        .contains("the node has the master secret again");
    eventually(() -> assertThat(last.look().why()).startsWith(Reason.JOURNAL_LOST.code()));
    cluster.operator().run(urlOf(last), "node", "lost", "self").ok();
    awaitHealthy();
    assertThat(cluster.client(app, last).derive("wallet", "", 32)).isEqualTo(key);
  }

  private DevnetNode start(String name, Release release, EnclaveImage measured) {
    Image image = new Image(release, measured, Map.copyOf(arguments));
    // A change of the members may have to outlast this age.
    NodePlan plan = cluster.plan(name, image).with("CHAIN_MAX_AGE_SECONDS", "30");
    return cluster.start(image, List.of(plan)).get(0);
  }

  private Operator.Outcome prepare(DevnetNode node) {
    return cluster
        .operator()
        .run(urlOf(node), "rotate", "prepare", "--custody-file", rotatedFile());
  }

  private void awaitHealthy() {
    cluster.operator().awaitCluster(EnclaveCluster.DEADLINE).ok();
  }

  private static void remove(DevnetNode node) {
    node.setStatus(InstanceStatus.STOPPED);
    node.process().kill();
  }

  private static Path rotatedFile() {
    return DIRECTORY.resolve("custodians/custody-1.json");
  }

  private static URI urlOf(DevnetNode node) {
    return node.process().registeredUrl();
  }
}
