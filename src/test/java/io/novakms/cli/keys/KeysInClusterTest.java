package io.novakms.cli.keys;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import io.novakms.testing.AuditLines;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands for keys against real nodes, on a real EVM. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class KeysInClusterTest {
  @TempDir private Path directory;
  private DevChain chain;
  private ClusterOnAnvil cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void onlyAnAppThatIsEnrolledAfterARotationMustNameAGeneration(Anvil anvil) throws IOException {
    start(anvil, 1);
    enroll("old");
    String oldKey = succeeding("derive", "disk", keys("old")).out();
    rotate();
    enroll("new");

    String named = succeeding("derive", "disk", "--generation=1", keys("new")).out();
    Result unnamed = until(result -> result.status() != 3, "derive", "disk", keys("new"));

    assertThat(unnamed.status()).isEqualTo(1);
    assertThat(unnamed.err())
        .contains("enrolled after a rotation", "NOVA_KMS_CLIENT_GENERATION", "name 0 to keep");
    assertThat(succeeding("derive", "disk", "--generation=0", keys("new")).out())
        .isNotEqualTo(named);
    assertThat(succeeding("derive", "disk", keys("old")).out()).isEqualTo(oldKey);
  }

  @Test
  void listShowsWhatIsKnownAndExitsWith3WhileAMemberIsDown(Anvil anvil) throws IOException {
    start(anvil, 3);
    Object[] list = {"key", "list", "--app", enroll("shop")};
    Node down = cluster.nodes().get(2);
    succeeding("derive", "disk", keys("shop"));
    assertThat(succeeding(list).out()).contains("Generation 0: last used in the hour");

    down.stop();

    Result incomplete = until(result -> result.out().contains("Generation 0"), list);
    assertThat(incomplete.status()).isEqualTo(3);
    assertThat(incomplete.out()).contains("Generation 0: unknown", down.wallet().address());
  }

  private void start(Anvil anvil, int size) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    for (int i = 0; i < size; i++) {
      cluster.add();
    }
    for (Node node : cluster.nodes()) {
      node.startAsDeployed(Map.of("MASTER_SECRET_HEX", "5a".repeat(32)));
    }
    cluster.nodes().forEach(node -> node.awaitGate("open").awaitClaims());
  }

  /** Returns once the node has recorded which apps were enrolled before. */
  private void rotate() {
    URI node = cluster.nodes().get(0).url();
    AuditLines audit = new AuditLines();
    try {
      succeeding("rotate", "prepare", "--node", node);
      succeeding(
          "rotate",
          "commit",
          "--node=" + node,
          "--generation=1",
          "--owner-key=" + cluster.ownerKey(),
          "--yes");
      await().atMost(PATIENCE).until(() -> audit.lines().toString().contains("rotation.last_app"));
    } finally {
      audit.close();
    }
  }

  private AppId enroll(String name) {
    AppId app = chain.registerApp(name, Optional.empty(), Optional.empty());
    Path identity = directory.resolve(name);
    cluster.shell().run("init-app", identity).ok();
    cluster.shell().run("registry", "register", "--app", app, "--identity", identity, "--yes").ok();
    return app;
  }

  private String keys(String name) {
    return "--app-keys=" + directory.resolve(name);
  }

  private Result succeeding(Object... words) {
    return until(result -> result.status() == 0, words);
  }

  /** Repeats a command, because a node sees a change of the registry only after a while. */
  private Result until(Predicate<Result> isFinal, Object... words) {
    return await().atMost(PATIENCE).until(() -> cluster.shell().run(words), isFinal::test);
  }
}
