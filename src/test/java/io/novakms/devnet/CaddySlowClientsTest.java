package io.novakms.devnet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.deploy.SlowClientsContract;
import io.novakms.testing.LocalServer;
import io.novakms.testing.RawHttp;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stalled and slow clients of the real Caddy, with {@code server-config/enclave/Caddyfile}. */
@Tag("ci")
class CaddySlowClientsTest extends SlowClientsContract {
  private static final String ATTESTATION = "/v1/attestation";

  @AutoClose private Caddy caddy;
  private SSLContext tls;
  private URI url;

  @Override
  protected LocalServer newServer(CertificateAuthority issuer) {
    return LocalServer.http();
  }

  @Override
  protected URI startFront(Path files, CertificateAuthority issuer, int port) throws Exception {
    Caddy.assumeInstalled();
    // A few stalled clients then take the place of hundreds.
    UnaryOperator<String> fewConnections =
        text -> text.replaceAll("(max_conns_per_host) \\d+", "$1 " + CAPACITY);
    caddy = new Caddy(files, issuer, "kms.test", port, port, fewConnections);
    tls = issuer.trustingContext();
    url = URI.create("https://localhost:" + caddy.port());
    return url;
  }

  @Override
  protected int stalledResponseBytes() {
    return CHUNK_BYTES;
  }

  @Test
  void stalledUploadsDoNotBlockTheAttestationApi() throws IOException {
    String head = "POST " + ATTESTATION + " HTTP/1.1\r\nHost: a\r\nContent-Length: 999999\r\n\r\n";
    List<Socket> stalled = new ArrayList<>();
    try {
      // One body stalls within the buffer, and the other beyond it.
      for (int sent : new int[] {10, 70_000}) {
        for (int i = 0; i < CAPACITY; i++) {
          Socket upload = tls.getSocketFactory().createSocket(url.getHost(), url.getPort());
          stalled.add(upload);
          upload.getOutputStream().write((head + " ".repeat(sent)).getBytes(US_ASCII));
        }
      }

      RawHttp http = new RawHttp(url, tls);
      assertThat(http.send("POST", ATTESTATION, List.of(), new byte[2048]).status()).isEqualTo(200);
    } finally {
      for (Socket upload : stalled) {
        upload.close();
      }
    }
  }
}
