package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The Java in which the command and the runnable jar run. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class JavaStartIT {
  private static final String PRINT_FLAGS = "-XX:+PrintCommandLineFlags";

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeEach
  void install() throws IOException {
    launcher = new Launcher(directory);
  }

  @Test
  void commandTurnsTheBase64IntrinsicOff() {
    launcher.with("NOVA_KMS_JAVA_OPTIONS", PRINT_FLAGS);

    assertThat(launcher.run("nova-kms --version 2>&1").ok().out())
        .contains("-XX:-UseBASE64Intrinsics");
  }

  @Test
  void runnableJarTurnsTheBase64IntrinsicOffAndBindsItsPortsAgain() throws IOException {
    launcher.with("JAR", CommandJar.write(directory));
    String debugger =
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
            + FreePorts.next();

    assertThat(
            launcher.run("java %s %s -jar $JAR --help".formatted(PRINT_FLAGS, debugger)).ok().out())
        .containsOnlyOnce("-XX:-UseBASE64Intrinsics")
        .contains("Exit codes:");
  }
}
