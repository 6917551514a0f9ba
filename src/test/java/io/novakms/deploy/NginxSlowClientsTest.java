package io.novakms.deploy;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.testing.LocalServer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Stalled and slow clients of the real nginx, with {@code server-config/nginx}. */
@Tag("ci")
class NginxSlowClientsTest extends SlowClientsContract {
  private static final String NODE_NAME = "kms-1.example.com";

  @AutoClose private Nginx nginx;

  @Override
  protected LocalServer newServer(CertificateAuthority issuer) throws Exception {
    return LocalServer.https(
        issuer.servingContext(NODE_NAME, Instant.now().plus(Duration.ofDays(1))));
  }

  @Override
  protected URI startFront(Path files, CertificateAuthority issuer, int port) throws Exception {
    nginx = Nginx.start(files, issuer, port, NODE_NAME);
    return nginx.url();
  }

  /** A smaller response would fit the kernel's buffers between the server and nginx. */
  @Override
  protected int stalledResponseBytes() {
    return 12 << 20;
  }
}
