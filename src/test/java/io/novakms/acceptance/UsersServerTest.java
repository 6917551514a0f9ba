package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsersServerTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "bin/standalone.sh, standalone/log/server.log, true",
    "glassfish/domains/domain1, glassfish/domains/domain1/logs/server.log, false"
  })
  void serverIsRecognizedBehindALinkUntilItHasRun(String mark, String log, boolean isWildFly)
      throws IOException {
    Path home = directory.toRealPath().resolve("server-1");
    Files.createDirectories(home.resolve(mark));
    String link = Files.createSymbolicLink(directory.resolve("server"), home).toString();
    assertThat(UsersServer.in(link)).isEqualTo(new UsersServer(home, isWildFly));

    Files.createDirectories(home.resolve(log));
    assertThatThrownBy(() -> UsersServer.in(link)).hasMessageContaining("Unpack the server again");
  }

  @Test
  void otherDirectoryIsRefused() {
    assertThatThrownBy(() -> UsersServer.in(directory.toString()))
        .hasMessageContaining("-Dserver must name");
  }
}
