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

/**
 * {@code mvn -Pdevnet -Ddevnet.scene=outage}, on three servers. {@code ChainOutageTest} is its
 * quick form.
 */
@Tag("long")
class OutageSceneIT {
  private static final Path DIRECTORY = Path.of("target", "clusters").toAbsolutePath();

  @Test
  void twoMinutesWithoutTheChainCostARunningAppNoRequest() throws IOException {
    Properties properties = new Properties();
    properties.setProperty("devnet.scene", "outage");
    properties.setProperty("devnet.exit", "true");
    properties.setProperty("devnet.timeout", "900");
    properties.setProperty("devnet.directory", DIRECTORY.resolve("outage").toString());
    Path log = Directories.make(DIRECTORY).resolve("outage.log");

    int status;
    try (PrintStream out = new PrintStream(log.toFile(), StandardCharsets.UTF_8)) {
      status = new DevnetMain(DevnetMain.Settings.of(properties), out).run();
    }

    String printed = Files.readString(log);
    assertThat(status).as(printed).isZero();
    assertThat(printed).containsPattern("none of the app's [1-9][0-9]{2,} other requests failed");
  }
}
