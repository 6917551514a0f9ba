package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.config.KmsConfig;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.UrlPolicy;
import io.novakms.testing.LocalServer;
import io.novakms.tool.ToolWorld;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code NOVA_KMS_KUBECTL}, with a kubectl that announces the port of a local TLS server. */
class PortForwardingTest {
  private static final String HOST = "nova-kms-0.prod.svc.cluster.local";
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path directory;
  @AutoClose private LocalServer node;
  @AutoClose private PeerHttp http;
  private Path kubectl;

  @BeforeEach
  void startNode() {
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    node =
        LocalServer.https(authority.servingContext(HOST, Instant.now().plus(Duration.ofDays(1))))
            .route("/status", 200, "{}")
            .start();
    kubectl = directory.resolve("kubectl");
    Optional<Path> trusted = Optional.of(authority.file());
    http =
        new ToolWorld(
                Map.of("NOVA_KMS_KUBECTL", kubectl.toString()),
                trusted,
                task -> new Thread(task).start())
            .peers()
            .open(
                new KmsConfig.Peers(LIMIT, true, trusted, LIMIT, LIMIT),
                new UrlPolicy(false, true));
  }

  @Test
  void requestsToOneServiceShareAKubectlThatEndsWithTheTransport() throws Exception {
    installWorkingKubectl();

    assertThat(get("https://" + HOST)).isEqualTo(200);
    assertThat(get("https://" + HOST + ":443")).isEqualTo(200);

    assertThat(directory.resolve("kubectl.calls"))
        .hasContent("--namespace prod port-forward --address=127.0.0.1 service/nova-kms-0 :443");
    long pid = Long.parseLong(Files.readString(directory.resolve("kubectl.pid")).strip());
    http.close();
    await().atMost(LIMIT).until(() -> ProcessHandle.of(pid).isEmpty());
  }

  @Test
  void refusesACertificateForAnotherName() throws IOException {
    installWorkingKubectl();

    assertThatThrownBy(() -> get("https://nova-kms-0.staging.svc"))
        .hasMessageContaining("certificate");
  }

  @Test
  void reportsWhyKubectlFailedAndStartsItAgainForTheNextRequest() throws Exception {
    assertThatThrownBy(() -> get("https://" + HOST)).hasMessageContaining("check NOVA_KMS_KUBECTL");

    Tool.install(kubectl, "echo 'error: pod is not running' >&2; exit 1");
    assertThatThrownBy(() -> get("https://" + HOST)).hasMessageContaining("pod is not running");

    installWorkingKubectl();
    assertThat(get("https://" + HOST)).isEqualTo(200);
  }

  @Test
  void otherUrlsNeedNoKubectl() throws Exception {
    try (LocalServer other = LocalServer.http().route("/status", 200, "{}").start()) {
      assertThat(get("http://127.0.0.1:" + other.port())).isEqualTo(200);
    }
  }

  private void installWorkingKubectl() throws IOException {
    Tool.install(
        kubectl,
        """
        echo "$*" >> "$0.calls"
        echo $$ > "$0.pid"
        echo 'Forwarding from 127.0.0.1:%s -> 8443'
        exec sleep 300
        """
            .formatted(node.port()));
  }

  private int get(String url) throws Exception {
    return http.send(PeerHttp.Request.get(URI.create(url + "/status")), LIMIT, head -> 100)
        .get()
        .status();
  }
}
