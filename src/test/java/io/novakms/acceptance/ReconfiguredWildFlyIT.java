package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A WildFly that its administrator changes and reloads. Each reload deploys the node while WildFly
 * boots and does not show its configuration yet. This is one test, because a start is slow.
 */
@Tag("long")
class ReconfiguredWildFlyIT {
  private static final String ACCESS = "/core-service=management/access";

  /** The commands that the manual of release 1.5.0 added to its recipe. */
  private static final List<String> WITHDRAWN =
      List.of(
          ACCESS + "=authorization/role-mapping=Administrator:add",
          ACCESS
              + "=authorization/role-mapping=Administrator/include=node:add(type=USER,name=anonymous)");

  private final List<String> spans = new CopyOnWriteArrayList<>();
  @AutoClose private final LocalServer collector = LocalServer.http();
  @AutoClose private SingleNode node;
  private WildFly server;

  @BeforeEach
  void install() {
    collector
        .route(
            "/",
            exchange -> {
              spans.add(
                  new String(
                      exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
              LocalServer.send(exchange, 200, "");
            })
        .start();
    Map<String, String> telemetry =
        Map.of(
            "OTEL_SDK_DISABLED", "false",
            "OTEL_BSP_SCHEDULE_DELAY", "100",
            "OTEL_EXPORTER_OTLP_COMPRESSION", "none",
            "OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf",
            "OTEL_EXPORTER_OTLP_ENDPOINT", collector.url().toString());
    node = SingleNode.prepare("ReconfiguredWildFlyIT", Jdks.ofThisTest(), WildFly::new, telemetry);
    server = (WildFly) node.server();
    server.addUser("watcher");
  }

  @Test
  void noChangeOrCrashGoesUnreportedAndNoSpanNamesAKey() throws IOException {
    Process container = server.bootAsInTheImage();
    assertThat(server.failToDeployWith("KMS_APP_ID", "none"))
        .contains("nova-kms init", "deploy.md");
    server.redeploy();
    enableTelemetry();

    server.manage(WITHDRAWN);
    reloadWith(commandsIn("docs/reference/servers.md", ACCESS));
    await()
        .atMost(SingleNode.SOON)
        .until(() -> server.complaints().toString().contains("\"anonymous\""));
    node.get("/kms/data/carol%40example.com");

    reloadWith(commandsIn("docs/reference/advisories.md", ACCESS));
    assertWatcherMayOnlyRead();
    assertRenewalIsLoaded();
    awaitUnmonitored(0);
    assertThat(server.complaints()).filteredOn(line -> line.contains("\"anonymous\"")).hasSize(1);
    assertThat(node.get(server.healthUrl("live").resolve("/management")).orElseThrow().statusCode())
        .isEqualTo(401);

    assertThat(WrongTlsIT.faults(server)).isEmpty();
    reloadWith(
        List.of(
            ACCESS + "=authorization:write-attribute(name=provider,value=simple)",
            "/subsystem=elytron/key-store=nova-kms:write-attribute(name=alias-filter,value=other)"));
    WrongTlsIT.assertOneFault(server);
    assertThat(spans).noneMatch(span -> span.contains("carol"));

    server.process().orElseThrow().destroyForcibly();
    await().atMost(SingleNode.SOON).until(() -> !container.isAlive());
    assertThat(container.exitValue()).isEqualTo(1);
  }

  private void assertWatcherMayOnlyRead() {
    String change = "/system-property=changed:add(value=true)";
    assertThat(server.manageAs("watcher", ":read-attribute(name=server-state)"))
        .contains("running");
    assertThatThrownBy(() -> server.manageAs("watcher", change))
        .hasMessageContaining("Permission denied");
    assertThat(server.manageAs("operator", change)).contains("success");
  }

  private void enableTelemetry() throws IOException {
    server.manage(
        List.of(
            "/extension=org.wildfly.extension.opentelemetry:add",
            "/extension=org.wildfly.extension.microprofile.telemetry:add",
            "/subsystem=opentelemetry:add(endpoint=\"" + collector.url() + "\")",
            "/subsystem=microprofile-telemetry:add"));
  }

  private static List<String> commandsIn(String page, String prefix) throws IOException {
    List<String> commands =
        Files.readAllLines(Path.of(page)).stream().filter(line -> line.startsWith(prefix)).toList();
    assertThat(commands).as("the commands in %s", page).isNotEmpty();
    return commands;
  }

  private void reloadWith(List<String> changes) throws IOException {
    Supplier<String> logged = server.logFromNow();
    List<String> commands = new ArrayList<>(changes);
    commands.add(":reload");
    try {
      server.manage(commands);
    } catch (IllegalStateException e) {
      // WildFly may close the connection before it has responded. The log proves the reload.
      assertThat(e).hasMessageContaining("CancellationException");
    }
    await().atMost(SingleNode.SOON).until(() -> logged.get().contains("WFLYSRV0025"));
  }

  private void awaitUnmonitored(int value) {
    String sample = "\nnova_kms_tls_unmonitored " + value;
    await().atMost(SingleNode.SOON).until(() -> node.get("/prometheus").body().contains(sample));
  }

  private void assertRenewalIsLoaded() throws IOException {
    Instant expiry = Instant.now().plus(Duration.ofDays(20)).truncatedTo(ChronoUnit.SECONDS);
    Path next = node.keyStore().resolveSibling("next.p12");
    node.authority().issue(next, expiry);
    Files.move(next, node.keyStore(), StandardCopyOption.ATOMIC_MOVE);
    server.cli(commandsIn("docs/examples/certbot-hook.sh", "  --commands=").get(0).strip());
    await().atMost(SingleNode.SOON).ignoreExceptions().until(() -> servedExpiry().equals(expiry));
    await().atMost(SingleNode.SOON).until(() -> reportedExpiry() == expiry.getEpochSecond());
  }

  private double reportedExpiry() {
    return node.get("/prometheus")
        .body()
        .lines()
        .filter(line -> line.matches("nova_kms_tls_\\w*expiry.*"))
        .mapToDouble(line -> Double.parseDouble(line.split(" ")[1]))
        .sum();
  }

  private Instant servedExpiry() throws IOException {
    SSLSocketFactory sockets = node.authority().trustingContext().getSocketFactory();
    try (SSLSocket socket = (SSLSocket) sockets.createSocket("localhost", server.url().getPort())) {
      socket.setSoTimeout((int) SingleNode.SOON.toMillis());
      X509Certificate served = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return served.getNotAfter().toInstant();
    }
  }
}
