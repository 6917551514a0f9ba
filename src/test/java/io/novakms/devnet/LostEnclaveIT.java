package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One node in a world like that of an enclave, where the machine allows that: it is killed in the
 * middle of writes, starts with new keys, and two custodians and its journal bring back all that it
 * had answered. {@link DisasterIT} does this to a whole cluster.
 */
@Tag("ci")
class LostEnclaveIT {
  private static final Path DIRECTORY = Path.of("target", "clusters", "enclave").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @Test
  void everythingThatWasAnsweredOutlivesTheEnclave() {
    Devnet.Options options =
        Devnet.Options.in(DIRECTORY)
            .inEnclaves(EnclavesOfTests.areAllowed(DIRECTORY.resolveSibling("enclave-check")))
            .with("KMS_GATE_LEASE_SECONDS", "20");
    List<String> reported = new ArrayList<>();
    try (Devnet devnet = Devnet.start(options, Progress.SILENT)) {
      Custodians custodians = new Custodians(DIRECTORY.resolve("custodians"), devnet);
      devnet.addNodes(DevnetDisasterStage.plans(1, DIRECTORY, custodians.makeKeys()));
      devnet.addApp("wallets");
      DisasterStage stage = new DevnetDisasterStage(devnet, custodians);
      SceneChecks.await(() -> stage.serves(0), PATIENCE, "the node does not serve");
      DisasterScene scene = new DisasterScene(stage, PATIENCE, PATIENCE, reported::add);

      scene.play();

      assertThat(reported).last().asString().contains("all " + scene.answered().size() + " values");
      assertThat(devnet.nodes().get(0).look().secret()).isEqualTo("recovered");
    }
  }
}
