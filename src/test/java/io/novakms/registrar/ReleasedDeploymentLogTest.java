package io.novakms.registrar;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ReleasedZip;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the log of a {@code registry deploy} of release 1.2.0 that was killed. */
class ReleasedDeploymentLogTest {
  @TempDir private Path directory;

  @Test
  void logKeepsItsPlanAndItsTransaction() throws IOException {
    ReleasedZip.unpack("command-1.2.0.zip", directory);

    DeploymentLog log =
        new DeploymentLog(
            directory.resolve("cluster.env"),
            "chain 31337, account 0xe4778f00fca87c8e5b04855c611b7011dea05876");

    assertThat(log.isResumed()).isTrue();
    assertThat(log.hash("NOVA_APP_REGISTRY"))
        .contains("0x4adfeea98ae14bf6bfdda77eecda001e3c6e3cf91e66a3b2d67ed92f8d51ddda");
  }
}
