package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HttpProxy;
import io.novakms.testing.Jvm;
import io.novakms.testing.RawServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proxy whose name has several addresses. */
class ProxyAddressTest {
  private static final int TIMEOUT_MILLIS = 60_000;

  @Test
  void secondAddressIsUsedIfTheFirstRefuses(@TempDir Path directory) throws Exception {
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"), "127.0.0.4 proxy.test\n127.0.0.1 proxy.test\n");
    try (RawServer proxy = RawServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
      // The JDK reads its hosts file once, so the call needs a JVM of its own.
      String printed =
          Jvm.output(List.of("-Djdk.net.hosts.file=" + hosts), Caller.class, proxy.port());

      assertThat(printed).isEqualTo("127.0.0.1");
    }
  }

  /** Opens a tunnel at the port in its argument, and prints the address that it connected to. */
  static final class Caller {
    private Caller() {}

    public static void main(String[] arguments) throws IOException {
      int port = Integer.parseInt(arguments[0]);
      try (Socket socket = new ProxySocket(new HttpProxy("proxy.test", port, Optional.empty()))) {
        socket.connect(InetSocketAddress.createUnresolved("node.example", 443), TIMEOUT_MILLIS);
        System.out.print(socket.getInetAddress().getHostAddress());
      }
    }
  }
}
