package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code enclave/start.sh} makes of the machine that it finds, with programs that stand in for
 * Java and for the look-up of names.
 */
class EnclaveStartTest {
  private static final String SCRIPT =
      ServerConfig.ROOT.resolve("enclave/start.sh").toAbsolutePath().toString();

  @TempDir private Path directory;

  @BeforeEach
  void installJava() throws IOException {
    Tool.install(
        directory.resolve("jdk/bin/java"),
        """
        case "$*" in *-version*) exit ;; esac
        printf '%s\\n' "$@" "HTTP_PORT=$HTTP_PORT"
        """);
    Tool.install(directory.resolve("bin/uname"), "echo '(none)'");
    // The host has no address, unless a test gives it one.
    Tool.install(directory.resolve("bin/getent"), "exit 2");
  }

  @Test
  void hostWithoutAnAddressGetsOneInAFileOfJavas() throws Exception {
    Path hosts = directory.toRealPath().resolve("hosts");
    assertThat(started(Map.of())).contains("-Djdk.net.hosts.file=" + hosts);
    assertThat(Files.readAllLines(hosts)).contains("127.0.0.1 (none)").hasSizeGreaterThan(1);
  }

  @Test
  void hostWithAnAddressGoesOnLookingUpNames() throws Exception {
    Tool.install(directory.resolve("bin/getent"), "echo 10.0.0.1 node");

    assertThat(started(Map.of())).noneMatch(argument -> argument.contains("hosts"));
  }

  @Test
  void nativeLibrariesAreLoadedFromTheWorkingDirectory() throws Exception {
    Path place = directory.toRealPath().resolve("tmp");
    assertThat(started(Map.of())).contains("-Djava.io.tmpdir=" + place);
    assertThat(place).isDirectory();
  }

  @Test
  void nodeIsToldToExitIfItRefusesItsSettings() throws Exception {
    assertThat(started(Map.of())).contains("-Dkms.exit.on.invalid.settings=true");
  }

  @Test
  void environmentSaysPortAndHeap() throws Exception {
    assertThat(started(Map.of())).contains("HTTP_PORT=8000", "-Xmx1g", "-Dkms.https.port=0");
    assertThat(started(Map.of("HTTP_PORT", "8100", "JAVA_MAX_HEAP", "2g")))
        .contains("HTTP_PORT=8100", "-Xmx2g");
  }

  @Test
  void quickStartLeavesOutTheOptimizingCompiler() throws Exception {
    assertThat(started(Map.of())).noneMatch(argument -> argument.contains("Tiered"));
    assertThat(started(Map.of("JAVA_QUICK_START", " True\r"))).contains("-XX:TieredStopAtLevel=1");
    assertThat(ended(1, Map.of("JAVA_QUICK_START", "fast")))
        .containsExactly("start.sh: JAVA_QUICK_START must be true or false, not 'fast'");
  }

  private List<String> started(Map<String, String> environment)
      throws IOException, InterruptedException {
    return ended(0, environment);
  }

  private List<String> ended(int status, Map<String, String> environment)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("sh", SCRIPT, "micro.jar", "nova-kms.war");
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().merge("PATH", "", (path, none) -> directory.resolve("bin") + ":" + path);
    builder.environment().putAll(environment);
    Tool.Outcome outcome = Tool.run(builder.directory(directory.toFile()));
    assertThat(outcome.status()).as(outcome.printed()).isEqualTo(status);
    return outcome.printed().lines().toList();
  }
}
