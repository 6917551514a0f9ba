package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** One start with sudo must not leave root's files in the directory of a service's user. */
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class ServerAsRootTest {
  @Test
  void rootIsRefusedInAnotherUsersDirectoryAndLeavesNoFile(@TempDir Path directory)
      throws IOException {
    Files.createFile(directory.resolve("node.env"));
    Files.setAttribute(directory, "unix:uid", 24001);

    TestShell.Result result =
        new TestShell().run("server", directory, "--payara", directory.resolve("absent.jar"));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("sudo -u '#24001' nova-kms server " + directory);
    assertThat(directory.toFile().list()).containsExactly("node.env");
  }
}
