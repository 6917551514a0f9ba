package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.OwnThread;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RelayTest {
  @TempDir private Path directory;

  private int port;
  private SocketAddress file;
  private Relay in;
  private Relay out;
  private ServerSocket server;

  /** From a port to a socket's file, and from there to a port, as into an enclave. */
  @BeforeEach
  void start() throws IOException {
    port = FreePorts.next();
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    file = UnixDomainSocketAddress.of(directory.resolve("way.sock"));
    in = Relay.start(Relay.port(port), () -> file);
    out = Relay.start(file, () -> Relay.port(server.getLocalPort()));
  }

  @AfterEach
  void stop() throws IOException {
    in.close();
    out.close();
    server.close();
  }

  @Test
  void answerComesAfterTheClientHasSaidAllAndClosedItsSide() throws Exception {
    CompletableFuture<Void> echo =
        CompletableFuture.runAsync(this::echoBackwards, OwnThread.EXECUTOR);
    try (Socket client = new Socket("127.0.0.1", port)) {
      client.getOutputStream().write("enclave".getBytes(StandardCharsets.US_ASCII));
      client.shutdownOutput();

      assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo("evalcne");
    }
    echo.join();
  }

  @Test
  void clientSeesTheEndWhereNothingListens() throws Exception {
    server.close();
    try (Socket client = new Socket("127.0.0.1", port)) {
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void fileThatAnEarlierRelayLeftIsReplaced() throws Exception {
    out.close();
    out = Relay.start(file, () -> Relay.port(server.getLocalPort()));

    answerComesAfterTheClientHasSaidAllAndClosedItsSide();
  }

  private void echoBackwards() {
    try (Socket socket = server.accept();
        InputStream reported = socket.getInputStream()) {
      String text = new String(reported.readAllBytes(), StandardCharsets.US_ASCII);
      byte[] answer =
          new StringBuilder(text).reverse().toString().getBytes(StandardCharsets.US_ASCII);
      socket.getOutputStream().write(answer);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
