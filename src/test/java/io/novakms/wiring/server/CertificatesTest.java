package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.node.CertificateStatus;
import io.novakms.testing.LogLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node reports if it can't find its server's TLS listeners. */
class CertificatesTest {
  private final KmsConfig config = TestSettings.with(Map.of());
  private final ManualTime time = new ManualTime();
  private final TestNode node = new TestNode(config, time, time, Runnable::run);
  private final Certificates certificates = new Certificates();
  @AutoClose private final LogLines log = new LogLines("io.novakms.config");

  @BeforeEach
  void inject() {
    certificates.node = () -> node.observer;
    certificates.authorities = TestParts.outbound(config.egress(), Optional.empty()).tls();
  }

  @Test
  void failureOfARunningServerIsReportedOnce() {
    certificates.monitor(
        () -> {
          throw new NoSuchMethodException("getFilters");
        });

    certificates.check();
    certificates.check();

    assertThat(log.lines(Level.SEVERE)).singleElement().asString().contains("server version");
    assertThat(node.observer.certificates().unmonitored()).isTrue();
  }

  @Test
  void checkThatOutlastsTheServerReportsNothing() {
    certificates.monitor(
        () -> {
          certificates.stop();
          throw new ReflectiveOperationException("the server's services have stopped");
        });

    certificates.check();

    assertThat(log.lines(Level.SEVERE)).isEmpty();
    assertThat(node.observer.certificates()).isEqualTo(CertificateStatus.NONE);
  }
}
