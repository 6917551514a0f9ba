package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.FreePorts;
import io.novakms.node.CertificateStatus;
import io.novakms.testing.LocalServer;
import io.novakms.testing.LogLines;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServedCertificateTest {
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private final ServedCertificate certificate = new ServedCertificate(List::of);
  @AutoClose private final LogLines log = new LogLines("io.novakms.config");
  @TempDir private Path directory;

  @Test
  void expiredCertificateIsReportedUntilARenewedOneIsServed() {
    Instant renewed = now.plus(Duration.ofDays(30));

    assertThat(checkServing(now.minusSeconds(1), now).problem()).contains("certificate_expired");
    assertThat(checkServing(renewed, now.plusSeconds(10)))
        .isEqualTo(
            new CertificateStatus(
                Optional.of(renewed),
                Optional.of(renewed.minus(Duration.ofDays(7))),
                Optional.empty(),
                false,
                false));
    assertThat(log.lines()).hasSize(2).first().asString().contains("has expired", "renewal hook");
  }

  @Test
  void listenerThatFailsForAMinuteIsReportedAsUnmonitored() {
    checkServing(now.plus(Duration.ofDays(30)), now);
    InetSocketAddress closed = new InetSocketAddress("127.0.0.1", FreePorts.next());

    for (int second = 1; second < 100; second++) {
      assertThat(certificate.check(closed, now.plusSeconds(second)).unmonitored())
          .isEqualTo(second >= 60);
    }

    assertThat(log.lines()).hasSize(2).last().asString().contains("no handshake works");
  }

  private CertificateStatus checkServing(Instant expiry, Instant at) {
    CertificateAuthority authority =
        CertificateAuthority.create(directory.resolve(at.getEpochSecond() + ".pem"));
    try (LocalServer server =
        LocalServer.https(authority.servingContext("localhost", expiry)).start()) {
      return certificate.check(new InetSocketAddress(server.port()), at);
    }
  }
}
