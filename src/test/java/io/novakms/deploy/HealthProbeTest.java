package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.Jvm;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the health check of a container says of a server. */
@Tag("ci")
class HealthProbeTest {
  @Test
  void serverThatIsWellIsHealthyWhateverItsCertificate(@TempDir Path directory) throws Exception {
    assertThat(askedWith(LocalServer.https(certified(directory)), 200).status()).isZero();
  }

  @Test
  void serverThatIsNotWellIsUnhealthy() throws Exception {
    assertThat(askedWith(LocalServer.http(), 503).status()).isEqualTo(1);
  }

  @Test
  void noAnswerIsUnhealthy() throws Exception {
    int port = FreePorts.next();

    assertThat(probe("http://127.0.0.1:" + port + "/health/live").status()).isEqualTo(1);
  }

  @Test
  void noOtherServerIsAsked() throws Exception {
    // Not of loopback, and yet nothing would leave this machine.
    Tool.Outcome outcome = probe("https://0.0.0.0:9/health/live");

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("not an address of this machine");
  }

  private static Tool.Outcome askedWith(LocalServer server, int status)
      throws IOException, InterruptedException {
    try (server) {
      return probe(server.route("/health/live", status, "").start().url() + "/health/live");
    }
  }

  private static Tool.Outcome probe(String url) throws IOException, InterruptedException {
    return Tool.run(
        Jvm.JAVA,
        "-XX:TieredStopAtLevel=1",
        ServerConfig.ROOT.resolve("tools/HealthProbe.java").toString(),
        url);
  }

  private static SSLContext certified(Path directory) {
    return CertificateAuthority.create(directory.resolve("ca.pem"))
        .servingContext("localhost", Instant.now().plus(Duration.ofDays(1)));
  }
}
