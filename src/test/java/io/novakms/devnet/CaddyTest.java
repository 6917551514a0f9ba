package io.novakms.devnet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.testing.LargestCalls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of the enclave's front, with the real Caddy. */
@Tag("ci")
class CaddyTest {
  private static final int BURST = 300;
  private static final int DEADLINE_MILLIS = 120_000;
  private static final int QUIET_MILLIS = 500;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"/status, true, 256", "/v1/eth/address, false, 16"})
  void requestsBeyondTheLimitWaitForAConnection(String path, boolean isForNode, int limit)
      throws Exception {
    Caddy.assumeInstalled();
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    try (ServerSocket node = listen();
        ServerSocket auxiliary = listen();
        Caddy caddy =
            new Caddy(
                directory, authority, "kms.test", node.getLocalPort(), auxiliary.getLocalPort())) {
      ServerSocket upstream = isForNode ? node : auxiliary;
      FutureTask<String> statuses = new FutureTask<>(() -> caddy.burst(path, BURST));
      new Thread(statuses).start();
      List<Socket> held = new ArrayList<>();
      while (held.size() < limit) {
        held.add(accept(upstream, DEADLINE_MILLIS));
      }

      assertThatThrownBy(() -> accept(upstream, QUIET_MILLIS))
          .isInstanceOf(SocketTimeoutException.class);

      for (int i = 0; i < BURST; i++) {
        respond(i < limit ? held.get(i) : accept(upstream, DEADLINE_MILLIS));
      }
      assertThat(statuses.get(2, TimeUnit.MINUTES)).isEqualTo("{\"204\":" + BURST + "}");
    }
  }

  @Test
  void largestValueAndBatchPassInAChannel() throws Exception {
    Caddy.assumeInstalled();
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    try (DevCluster node = new DevSetup().start();
        Caddy caddy =
            new Caddy(
                directory, authority, "kms.test", node.url().getPort(), node.url().getPort())) {
      LargestCalls.passInAChannel(node, URI.create("https://localhost:" + caddy.port()), authority);
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, BURST, InetAddress.getLoopbackAddress());
  }

  private static Socket accept(ServerSocket listener, int millis) throws IOException {
    listener.setSoTimeout(millis);
    return listener.accept();
  }

  private static void respond(Socket connection) throws IOException {
    connection.setSoTimeout(DEADLINE_MILLIS);
    try (BufferedReader request =
        new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII))) {
      assertThat(request.lines().takeWhile(line -> !line.isEmpty()))
          .contains("X-Forwarded-For: 127.0.0.1");
      String response = "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
      connection.getOutputStream().write(response.getBytes(US_ASCII));
    }
  }
}
