package io.novakms.cli;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.DevChain;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Moves running nodes to another version of the KMS, and revokes versions, on a real EVM. */
@Tag("long")
@ExtendWith(AnvilExtension.class)
class MoveNodeVersionTest {
  private static final Map<String, String> SETTINGS =
      Map.of("MASTER_SECRET_HEX", "5a".repeat(32), "SYNC_INTERVAL_SECONDS", "5");

  @Test
  void movedNodesKeepServingTheirValuesUntilTheirOwnVersionIsRevoked(
      Anvil anvil, @TempDir Path directory) throws IOException {
    try (ClusterOnAnvil cluster = new ClusterOnAnvil(DevChain.deploy(anvil.url()), directory)) {
      Node first = cluster.add();
      Node second = cluster.add().start(SETTINGS);
      first.start(SETTINGS).awaitGate("open").store("kept", "value");
      TestShell owner = cluster.shell();
      owner.run("registry", "enroll", "next", "--yes").ok();

      // This node sees the state between the two transactions, as it would on a slow chain.
      owner.run("registry", "remove", first.wallet(), "--yes").ok();
      first.awaitGate("not_registered");
      owner.run("registry", "register", "--wallet", first.wallet(), "--version=next", "--yes").ok();
      first.awaitGate("open").store("between", "value");
      owner.run("registry", "register", "--node", second.url(), "--version=next", "--yes").ok();
      assertThat(owner.run("registry", "revoke", "--version=1", "--yes").ok().out())
          .contains("no instance loses");

      for (Node node : cluster.nodes()) {
        node.awaitGate("open").store("after", "value");
        await()
            .atMost(PATIENCE)
            .ignoreException(AppCallException.class)
            .until(
                () -> TestApp.text(node.app().call("GET", "/kms/data/kept", Optional.empty())),
                "value"::equals);
      }
      owner.run("registry", "revoke", "--version=next", "--force", "--yes").ok();
      cluster.nodes().forEach(node -> node.awaitGate("not_registered"));
    }
  }
}
