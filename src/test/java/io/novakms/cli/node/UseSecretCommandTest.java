package io.novakms.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.model.SecretHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code nova-kms node use-secret} over HTTP, at a node that forgets its secret when it stops. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class UseSecretCommandTest {
  private static final Map<String, String> SEEDED = Map.of("MASTER_SECRET_HEX", "5a".repeat(32));
  private static final Map<String, String> ENCLAVE = Map.of("KMS_BOOTSTRAP", "generate");

  private DevChain chain;
  private ClusterOnAnvil cluster;
  private Node node;
  private SecretHash former;

  @BeforeEach
  void loseTheSecretWhileTheHashIsZero(Anvil anvil, @TempDir Path directory) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    node = cluster.add().start(SEEDED).awaitGate("open");
    node.store("kept", "before");
    former = chain.masterSecretHash().orElseThrow();
    assertThat(status().out()).contains("(KMS_SECRET_ORIGIN) has the hash " + former);
    node.stop();
    chain.resetMasterSecretHash();
    node.start(ENCLAVE).awaitGate("secret_needs_consent");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void formerHashGoesBackOnTheChainSoThatTheSecretCanBeRecovered() throws IOException {
    assertThat(status().out()).contains("KMS_DATA_DIR has files of the master secret");
    assertThat(use("0x1234").err()).contains("64 hex digits");

    use(" " + former.hex() + " ").ok();

    node.awaitGate("secret_lost");
    assertThat(chain.masterSecretHash()).contains(former);
    node.stop();
    assertThat(node.start(SEEDED).awaitGate("open").app().get("kept").orElseThrow().bytes())
        .asString(UTF_8)
        .isEqualTo("before");
  }

  @Test
  void newSecretIsGeneratedOnlyWithConsentAndRaisesNoAlert() {
    assertThat(chain.masterSecretHash()).isEmpty();

    use("new").ok();

    assertThat(node.awaitGate("open").status().at("/node/master_secret/replaced").isNull())
        .isTrue();
    assertThat(chain.masterSecretHash().orElseThrow()).isNotEqualTo(former);
    assertThat(use("new").err()).contains("has a master secret");
  }

  private Result status() {
    return cluster.shell().run("rotate", "status");
  }

  private Result use(String hash) {
    return cluster.shell().run("node", "use-secret", hash, "--node", node.url());
  }
}
