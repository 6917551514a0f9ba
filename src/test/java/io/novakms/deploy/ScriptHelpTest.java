package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts that operators call do not take {@code --help} for a directory. */
@EnabledOnOs(OS.LINUX)
class ScriptHelpTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "payara/configure.sh",
        "payara/restore.sh",
        "payara/prepare-micro.sh",
        "wildfly/configure.sh",
        "wildfly/restore.sh",
        "wildfly/prepare.sh",
        "enclave/build.sh"
      })
  void printsItsUsage(String name) throws IOException, InterruptedException {
    Path script = Path.of("server-config", name);
    Process process =
        new ProcessBuilder("sh", script.toString(), "--help").redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(printed).isZero();
    assertThat(printed).contains("  " + script.getFileName() + " ").doesNotContain("set -eu");
  }
}
