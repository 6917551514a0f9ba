package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.acceptance.Launcher.Running;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code nova-kms dev -- COMMAND}, through the packaged launcher. */
@Tag("ci")
@EnabledOnOs({OS.LINUX, OS.MAC})
class DevCommandIT {
  @TempDir private Path directory;

  @Test
  void commandGetsTheEnvironmentTheStreamsAndItsArgumentsAndDecidesTheStatus() {
    Result result =
        new Launcher(directory)
            .with("NOVA_KMS_CLIENT_VIA", "capsule")
            .run(
                """
                printf hello | nova-kms dev --port 0 -- sh -ec '
                  nova-kms kv put greeting > /dev/null
                  nova-kms kv get greeting
                  test "$CAPSULE_RUNTIME_API_BASE_URL" = "$NOVA_KMS_CLIENT_CAPSULE_URL"
                  test "$ODYN_API_BASE_URL" = "$NOVA_KMS_CLIENT_CAPSULE_URL"
                  printf "|%s" "$NOVA_KMS_CLIENT_VIA" "${LC_ALL-unset}" "$@"
                  exit 7' sh --port --help -- '' 'a b' \u2013json caf\u00e9
                """);

    assertThat(result.out())
        .as(result.err())
        .isEqualTo("hello|capsule|unset|--port|--help|--||a b|\u2013json|caf\u00e9");
    assertThat(result.status()).isEqualTo(7);
  }

  @Test
  void commandDoesNotRunIfThePortIsTaken() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Result result =
          new Launcher(directory).run("nova-kms dev --port " + taken.getLocalPort() + " -- echo x");

      assertThat(result.status()).isEqualTo(2);
      assertThat(result.out()).isEmpty();
      assertThat(result.err()).contains("is in use");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void listensAtAnotherAddressWithAWarning() {
    Result result =
        new Launcher(directory)
            .run(
                """
                nova-kms dev --port 0 --listen 127.0.0.2 -- sh -ec '
                  echo "$NOVA_KMS_CLIENT_RPC_URL $NOVA_KMS_CLIENT_CAPSULE_URL"
                  nova-kms derive a'
                """);

    assertThat(result.ok()).matches("(http://127.0.0.2:\\d+\\s){2}[0-9a-f]{64}");
    assertThat(result.err()).contains("Serving at http://127.0.0.2:", "WARNING: everyone");
  }

  @Test
  void missingProgramExitsAsInAShell() {
    Result result = new Launcher(directory).run("nova-kms dev --port 0 -- ./missing");

    assertThat(result.status()).isEqualTo(127);
    assertThat(result.err()).contains("./missing can't be started");
  }

  @Test
  void commandWithoutTheSeparatorIsRefused() {
    Result result = new Launcher(directory).run("nova-kms dev echo --port 0");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("Put -- before the command");
  }

  @Test
  void sigtermStopsTheCommandWhileTheNodeStillServesAndRemovesTheFiles() {
    String script =
        """
        exec nova-kms dev --port 0 -- sh -c '
          trap "nova-kms derive last > last; exit" TERM
          echo "$NOVA_KMS_SETTINGS"
          sleep 300 & wait'
        """;
    try (Running dev = new Launcher(directory).start(script)) {
      await().atMost(Duration.ofMinutes(3)).until(() -> dev.out().endsWith("\n"));

      dev.process().destroy();

      assertThat(dev.await().status()).isEqualTo(143);
      assertThat(directory.resolve("last")).isNotEmptyFile();
      assertThat(Path.of(dev.out().strip())).doesNotExist();
    }
  }
}
