package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code mvn -Pdevnet -Ddevnet.scene=rotation}, on three servers. */
@Tag("long")
class RotationSceneIT {
  private static final Path DIRECTORY = Path.of("target", "clusters").toAbsolutePath();

  @Test
  void journalsAndCustodiansRecoverEverythingAfterTwoRotations() throws IOException {
    assertThat(play("rotation", false)).contains("in the middle of writes");
  }

  @Test
  void backupAndCustodiansRecoverEnclavesAfterTwoRotations() throws IOException {
    EnclavesOfTests.allowed(DIRECTORY.resolve("rotation-check"));

    assertThat(play("rotation-e", true)).contains("the operator restores the backup");
  }

  private static String play(String directory, boolean inEnclaves) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("devnet.scene", "rotation");
    properties.setProperty("devnet.exit", "true");
    properties.setProperty("devnet.timeout", "900");
    properties.setProperty("devnet.enclave", Boolean.toString(inEnclaves));
    properties.setProperty("devnet.directory", DIRECTORY.resolve(directory).toString());
    Path log = Directories.make(DIRECTORY).resolve(directory + ".log");

    int status;
    try (PrintStream out = new PrintStream(log.toFile(), StandardCharsets.UTF_8)) {
      status = new DevnetMain(DevnetMain.Settings.of(properties), out).run();
    }

    String printed = Files.readString(log);
    assertThat(status).as(printed).isZero();
    assertThat(printed)
        .containsPattern("keys of generations 0 to 2, and all [1-9][0-9]+ acknowledged values");
    return printed;
  }
}
