package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.acceptance.Launcher.Running;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code nova-kms server} with a real Payara Micro. One test, because a start is slow. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class ServerCommandIT {
  private static final Duration START = Duration.ofMinutes(4);
  private static final String NODE = "'n\u0153ud 1'";
  private static final String SERVER =
      "exec env a.b=c nova-kms server " + NODE + " --heap 384m 2>&1";

  @AutoClose private final DevCluster registry = new DevSetup().start();
  private final int healthPort = FreePorts.next();

  @TempDir private Path directory;

  @Test
  void nodeKeepsItsFilesToItselfAndSurvivesAHangUp() throws IOException {
    Launcher launcher =
        new Launcher(directory)
            .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(registry))
            .with("JAR", CommandJar.write(directory))
            .with("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -XX:TieredStopAtLevel=1");
    launcher
        .run(
            "nova-kms init %s --dev-ca ca --port %d --health-port %d --set JMX_PORT=%d"
                .formatted(NODE, FreePorts.next(), healthPort, FreePorts.next()))
        .ok();
    try {
      try (Running server = launcher.start(SERVER)) {
        await().atMost(START).ignoreExceptions().until(() -> console().contains("Nova KMS"));
        ProcessHandle command = server.process().toHandle();
        ProcessHandle node = command.children().findFirst().orElseThrow();

        // ls exits with 1 if the node closes a file meanwhile, but still lists all others.
        assertThat(launcher.run("ls -l /proc/" + node.pid() + "/fd").out().lines())
            .filteredOn(file -> file.matches(".*(payaramicro|/runtime/|/WEB-INF/).*"))
            .isNotEmpty()
            .allMatch(file -> file.contains("ud 1/payara-micro.tmp/"));

        assertThat(launcher.run("cat /proc/" + node.pid() + "/environ").out())
            .contains("a.b=c", "JAVA_TOOL_OPTIONS=-XX:+UseG1GC")
            .doesNotContain("NOVA_KMS_ORIGINAL", "NOVA_KMS_SAVED");

        launcher.run("kill -HUP " + command.pid() + " " + node.pid()).ok();
        assertSecondServerIsRefused(launcher);
        assertThat(command.isAlive()).isTrue();

        try {
          // The node outlives the command, and must still keep others out.
          server.process().destroyForcibly().onExit().join();
          assertSecondServerIsRefused(launcher);
          assertThat(launcher.run("nova-kms node status --json --dir " + NODE).out())
              .contains("wallet");
        } finally {
          node.destroyForcibly();
          await().atMost(START).until(() -> !node.isAlive() || node.info().command().isEmpty());
        }
      }

      String leftover = NODE + "/payara-micro.tmp/leftover";
      launcher.run("touch " + leftover).ok();
      try (Running again = launcher.start(SERVER)) {
        await().atMost(START).until(() -> launcher.run("test -e " + leftover).status() != 0);
        assertThat(again.process().isAlive()).isTrue();

        // The systemd unit restarts a killed node only if the command fails.
        ProcessHandle node = again.process().children().findFirst().orElseThrow();
        await().atMost(START).until(() -> node.info().command().orElse("").endsWith("/java"));
        node.destroyForcibly();
        await().atMost(START).until(() -> !again.process().isAlive());
        assertThat(again.process().exitValue()).isEqualTo(1);
      }
    } finally {
      // This test's own locale may be unable to name the directory.
      launcher.run("rm -rf " + NODE);
    }
  }

  private void assertSecondServerIsRefused(Launcher launcher) throws IOException {
    Result second = launcher.run("java -jar $JAR server " + NODE);

    assertThat(second.status()).isEqualTo(1);
    assertThat(second.err()).contains("already running");
    assertThat(console()).contains("Nova KMS");
  }

  private String console() throws IOException {
    URI page = URI.create("http://127.0.0.1:" + healthPort + "/console/");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
