package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The units of systemd, and the scripts of all servers. */
class UnitsTest {

  /** What systemd says of a service that is exposed no more than this: "OK". */
  private static final double EXPOSURE = 2.0;

  @ParameterizedTest
  @ValueSource(strings = {"nova-kms-payara-micro", "nova-kms-payara-server", "nova-kms-wildfly"})
  void unitNamesFilesThatAreThere(String server) {
    assertThat(ServerConfig.namedIn(unit(server))).allMatch(Files::exists);
    assertThat(unit(server)).containsPattern("EnvironmentFile=-?/etc/nova-kms/node.env");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void unitLetsTheNodeEndAndTheJitCompile(String server) {
    assertThat(unit(server).lines())
        .contains("TimeoutStopSec=60", "NoNewPrivileges=yes", "User=nova-kms")
        .noneMatch(line -> line.startsWith("MemoryDenyWriteExecute"));
  }

  /** Payara exits with 0 if it fails to boot, and WildFly's script after its JVM was killed. */
  @ParameterizedTest
  @MethodSource("nodes")
  void unitRestartsItsNodeAfterAnyExit(String server) {
    assertThat(unit(server).lines())
        .contains("Restart=always", "StartLimitIntervalSec=0")
        .noneMatch(line -> line.startsWith("RestartPreventExitStatus"));
  }

  /** A value of 0 selects journald's default in older versions (systemd's issue 22034). */
  @ParameterizedTest
  @MethodSource("nodes")
  void unitLetsJournaldKeepMillionsOfLinesASecond(String server) {
    assertThat(unit(server).lines())
        .contains("LogRateLimitIntervalSec=1s", "LogRateLimitBurst=10000000");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  @ValueSource(strings = "nova-kms-backup")
  void systemdTakesTheUnit(String server) throws IOException, InterruptedException {
    assumeTrue(Tool.isThere("systemd-analyze"), "no systemd-analyze on this machine");

    // That a server is not installed here is no fault of the unit.
    assertThat(
            Tool.run("systemd-analyze", "verify", path(server).toString())
                .printed()
                .lines()
                .filter(line -> line.contains("nova-kms") && !line.contains("is not executable")))
        .isEmpty();
    assertThat(
            Tool.run(
                    "systemd-analyze",
                    "security",
                    "--offline=true",
                    "--threshold=" + (int) (EXPOSURE * 10),
                    path(server).toString())
                .status())
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void backupGetsAReadableCopyOfAPrivateCaFile(boolean hasFile, @TempDir Path directory)
      throws Exception {
    Path command = directory.resolve("nova-kms");
    Tool.install(command, "[ -z \"$KMS_CA_FILE\" ] || find \"$KMS_CA_FILE\" -perm -004");
    List<String> steps =
        unit("nova-kms-backup")
            .replace("\\\n", " ")
            .replace("$$", "$")
            .replace("/opt/nova-kms/bin/nova-kms", "\"" + command + "\"")
            .lines()
            .filter(line -> line.startsWith("ExecStartPre=+") || line.startsWith("ExecStart="))
            .map(line -> line.substring(line.indexOf('/')))
            .toList();
    Path ownerOnly = Files.createTempFile(directory, "private ca", ".pem");

    String readable =
        Tool.output(
            "env",
            "KMS_CA_FILE=" + (hasFile ? ownerOnly : ""),
            "KMS_BACKUP_NODES=node",
            "RUNTIME_DIRECTORY=" + directory,
            "sh",
            "-ec",
            String.join("\n", steps));

    assertThat(readable.strip()).isEqualTo(hasFile ? directory + "/ca.pem" : "");
  }

  @Test
  void mainUnitRunsTheDirectoryAsInitMadeIt() {
    assertThat(unit("nova-kms"))
        .contains("\nExecStart=/opt/nova-kms/bin/nova-kms server /var/lib/nova-kms ")
        .doesNotContain("/etc/nova-kms");
  }

  /** systemd requires the mounts of a path and of all its parents. */
  @ParameterizedTest
  @MethodSource("nodes")
  void unitRequiresTheMountsOfItsData(String server) {
    String section = unit(server).substring(0, unit(server).indexOf("[Service]"));

    assertThat(section).contains("\nRequiresMountsFor=/var/lib/nova-kms/data ");
  }

  static Stream<String> nodes() {
    return Stream.of(
        "nova-kms", "nova-kms-payara-micro", "nova-kms-payara-server", "nova-kms-wildfly");
  }

  @Test
  void shellcheckFindsNothingInTheScripts() throws IOException, InterruptedException {
    assumeTrue(Tool.isThere("shellcheck"), "no shellcheck on this machine");
    List<String> scripts =
        ServerConfig.files("docker", ".*\\.sh").stream().map(Path::toString).toList();

    assertThat(scripts).isNotEmpty();
    for (String script : scripts) {
      assertThat(Tool.run("shellcheck", script).printed()).isEmpty();
    }
  }

  private static Path path(String server) {
    return ServerConfig.ROOT.resolve("systemd/" + server + ".service");
  }

  private static String unit(String server) {
    return ServerConfig.read("systemd/" + server + ".service");
  }
}
