package io.novakms.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The tunnel on loopback leads only to its target, and its resources are limited. */
class DetourTest {
  private static final String CONNECT = "CONNECT other.invalid:443 HTTP/1.1\r\n";
  private static final String ESTABLISHED = "HTTP/1.1 200 OK\r\n\r\n";
  private static final int PATIENCE_MILLIS = 60_000;

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Detour detour =
      new Detour(() -> Optional.of((InetSocketAddress) server.getLocalSocketAddress()));
  private final List<Closeable> opened = new ArrayList<>(List.of(server, detour));

  DetourTest() throws IOException {
    server.setSoTimeout(PATIENCE_MILLIS);
  }

  @AfterEach
  void close() throws IOException {
    for (Closeable each : opened) {
      each.close();
    }
  }

  @Test
  void closingEndsOpenTunnels() throws IOException {
    Socket client = tunnel();

    detour.close();

    assertThat(reply(client)).isEmpty();
  }

  @Test
  void rejectsAnOverlongRequest() throws IOException {
    assertThat(reply(send(CONNECT + "x: " + "x".repeat(8192) + "\r\n\r\n"))).isEmpty();
  }

  @Test
  void rejectsMoreThan128Tunnels() throws IOException {
    for (int i = 0; i < 128; i++) {
      tunnel();
    }

    assertThat(reply(send(CONNECT + "\r\n"))).isEmpty();
  }

  private Socket tunnel() throws IOException {
    Socket client = send(CONNECT + "\r\n");
    opened.add(server.accept());
    assertThat(reply(client)).isEqualTo(ESTABLISHED);
    return client;
  }

  private Socket send(String request) throws IOException {
    Socket client = new Socket(detour.address().getAddress(), detour.address().getPort());
    opened.add(client);
    client.setSoTimeout(PATIENCE_MILLIS);
    client.getOutputStream().write(request.getBytes(US_ASCII));
    return client;
  }

  /** Returns the empty string if the connection was closed or reset. */
  private static String reply(Socket client) throws IOException {
    try {
      return new String(client.getInputStream().readNBytes(ESTABLISHED.length()), US_ASCII);
    } catch (SocketException e) {
      return "";
    }
  }
}
