package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which address of a name a client uses. */
class RoutesTest {
  private static final String FIRST = "127.0.0.4";
  private static final String SECOND = "127.0.0.1";

  @Test
  void onlyAddressOfAHostGetsNoTrialConnection() throws IOException {
    try (ServerSocket server = listen(SECOND, 0)) {
      new Addresses(Duration.ZERO)
          .choose(InetSocketAddress.createUnresolved(SECOND, server.getLocalPort()));

      try (Socket own = new Socket(SECOND, server.getLocalPort());
          Socket accepted = server.accept()) {
        assertThat(accepted.getPort()).isEqualTo(own.getLocalPort());
      }
    }
  }

  @Test
  void secondAddressIsUsedUntilAnExchangeFailsOrTheChoiceExpires(@TempDir Path folder)
      throws Exception {
    Files.writeString(folder.resolve("hosts"), FIRST + " two.test\n" + SECOND + " two.test\n");

    Programs.run(
        folder,
        Map.of(),
        List.of(
            Programs.JDK.resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=hosts",
            "-cp",
            System.getProperty("java.class.path"),
            TwoAddresses.class.getName()));
  }

  private static ServerSocket listen(String address, int port) throws IOException {
    return new ServerSocket(port, 0, InetAddress.getByName(address));
  }

  /** Runs in a JVM of its own, which has other names. */
  static final class TwoAddresses {
    private TwoAddresses() {}

    public static void main(String[] args) throws IOException {
      proxyIsReachedAtItsSecondAddress();
      firstAddressIsTriedAgain(true);
      firstAddressIsTriedAgain(false);
      choiceOfTheSecondAddressExpires();
    }

    private static void choiceOfTheSecondAddressExpires() throws IOException {
      Addresses addresses = new Addresses(Duration.ZERO);
      try (ServerSocket second = listen(SECOND, 0)) {
        InetSocketAddress host =
            InetSocketAddress.createUnresolved("two.test", second.getLocalPort());
        addresses.choose(host);
        assertThat(addresses.other(host)).isPresent();

        try (ServerSocket first = listen(FIRST, host.getPort())) {
          addresses.choose(host);

          assertThat(addresses.other(host)).as("with %s back", first).isEmpty();
        }
      }
    }

    private static void proxyIsReachedAtItsSecondAddress() throws IOException {
      try (ServerSocket second = listen(SECOND, 0)) {
        String proxy = "two.test:" + second.getLocalPort();
        Routes routes = new Routes(new EnvironmentProxy(Map.of("https_proxy", proxy)));

        assertThat(way(routes, URI.create("https://node.invalid"))).isEqualTo(to(second));
      }
    }

    private static void firstAddressIsTriedAgain(boolean isSilent) throws IOException {
      ServerSocket second = listen(SECOND, 0);
      URI url = URI.create("http://two.test:" + second.getLocalPort());
      Routes routes = new Routes(new EnvironmentProxy(Map.of()));
      Http http = new Http(Http.client().proxy(routes));
      assertThat(way(routes, url)).isEqualTo(to(second));

      try (second;
          ServerSocket first = listen(FIRST, url.getPort())) {
        assertThat(way(routes, url)).isNotEqualTo(to(first)).isEqualTo(to(second));
        if (!isSilent) {
          Background.call(() -> hangUp(second));
        }
        Duration limit = isSilent ? Duration.ofMillis(1) : Duration.ofMinutes(2);
        assertThatExceptionOfType(NodeException.class).isThrownBy(() -> http.send(put(url), limit));

        assertThat(way(routes, url)).isEqualTo(Proxy.NO_PROXY);
      }
    }

    private static HttpRequest put(URI url) {
      return HttpRequest.newBuilder(url).PUT(HttpRequest.BodyPublishers.noBody()).build();
    }

    /** Closes each connection until the server is closed. */
    private static IOException hangUp(ServerSocket server) {
      try {
        while (true) {
          server.accept().close();
        }
      } catch (IOException e) {
        return e;
      }
    }

    private static Proxy way(Routes routes, URI url) throws IOException {
      routes.prepare(url);
      return routes.select(url).get(0);
    }

    private static Proxy to(ServerSocket server) {
      return new Proxy(Proxy.Type.HTTP, server.getLocalSocketAddress());
    }
  }
}
