package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exit status of the WildFly image. {@code ReconfiguredWildFlyIT} kills a real server. */
class WildFlyEntryPointTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"0, 1", "3, 3"})
  void serverThatEndsByItselfIsAFailure(int ofServer, int ofContainer) throws Exception {
    assertThat(runWithServer("exit " + ofServer).status()).isEqualTo(ofContainer);
  }

  @Test
  void stopReachesTheServerAndIsNoFailure() throws Exception {
    Tool.Outcome outcome =
        runWithServer(
            """
            sleep 50 > /dev/null 2>&1 &
            trap 'kill -KILL $!; echo stopped; exit 0' TERM
            kill -TERM $PPID
            wait
            """);

    assertThat(outcome.printed()).contains("stopped");
    assertThat(outcome.status()).isIn(0, 143);
  }

  @Test
  void variableWithDotsReachesTheServer() throws Exception {
    assertThat(runWithServer("printenv mp.config.profile").printed()).contains("prod");
  }

  private Tool.Outcome runWithServer(String script) throws IOException, InterruptedException {
    Path home = directory.resolve("wildfly");
    Tool.install(home.resolve("bin/standalone.sh"), script);
    Path configuration = Files.createDirectories(home.resolve("standalone/configuration"));
    Files.createFile(configuration.resolve("standalone.xml"));
    return Tool.run(
        "env",
        "mp.config.profile=prod",
        "bash",
        "--posix",
        "server-config/docker/wildfly.sh",
        home.toString(),
        directory.toString());
  }
}
