package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.client.NovaKmsException.Unavailable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults of the setup end a call at once, long before its deadline, and name their cause. */
@Timeout(300)
class ConnectionErrorsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir private Path folder;

  /** Runs in a JVM of its own, because the proxy comes from the environment. */
  public static void main(String[] args) {
    try {
      clientOf("https://node.invalid").derive("p");
    } catch (Unavailable e) {
      e.printStackTrace(System.out);
    }
  }

  @Test
  void proxyGetsThePasswordAndItsRejectionIsNamed() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 1, LOOPBACK)) {
      CompletableFuture<List<String>> head = Background.call(() -> reject(proxy));
      String url = "http://app:p%40ss+w#rd@127.0.0.1:" + proxy.getLocalPort();

      String printed =
          Programs.run(
              folder,
              Map.of("https_proxy", url, "no_proxy", ""),
              List.of(
                  Programs.JDK.resolve("java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  getClass().getName()));

      String credentials = Base64.getEncoder().encodeToString("app:p@ss+w#rd".getBytes(UTF_8));
      assertThat(head.join())
          .contains(
              "CONNECT node.invalid:443 HTTP/1.1", "Proxy-Authorization: Basic " + credentials);
      assertThat(printed).contains("wants a valid user and password (407)").doesNotContain("w#rd");
    }
  }

  /** Runs in a JVM of its own, which has other names. It leaves no thread behind. */
  static final class SecondAddress {
    public static void main(String[] args) throws InterruptedException {
      Http http = new Http(Http.client());
      for (String url : args) {
        HttpRequest request =
            HttpRequest.newBuilder(URI.create(url))
                .POST(HttpRequest.BodyPublishers.ofString("echo"))
                .build();
        System.out.print(new String(http.send(request, Duration.ofMinutes(2)).body(), UTF_8));
      }
      http.release();
      for (Thread thread : Thread.getAllStackTraces().keySet()) {
        if (thread.getName().equals("nova-kms-client")) {
          thread.join(Duration.ofSeconds(40).toMillis());
          System.out.print(thread.isAlive() ? " but a thread is left" : "");
        }
      }
    }
  }

  @Test
  void secondAddressOfANameIsUsedAndItsTunnelEndsWithTheClient() throws Exception {
    try (LocalServer node = startServer(selfSigned());
        Socket refusing = new Socket()) {
      refusing.bind(new InetSocketAddress("127.0.0.4", node.url().getPort()));
      Files.writeString(folder.resolve("hosts"), "127.0.0.4 two.test\n127.0.0.1 two.test\n");
      String url = "https://two.test:" + node.url().getPort();

      String printed =
          Programs.run(
              folder,
              Map.of("no_proxy", "*"),
              List.of(
                  Programs.JDK.resolve("java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Djdk.net.hosts.file=hosts",
                  "-Djavax.net.ssl.trustStore=node.p12",
                  "-Djavax.net.ssl.trustStorePassword=secret",
                  "-cp",
                  System.getProperty("java.class.path"),
                  SecondAddress.class.getName(),
                  url,
                  url));

      assertThat(printed).isEqualToIgnoringWhitespace("echoecho");
    }
  }

  @Test
  void requestCountsAsSentOnceItsBodyIsWritten() {
    Http http = new Http(Http.client().build());
    HttpRequest request;
    try (LocalServer front = LocalServer.http()) {
      front.route(
          "/",
          exchange -> {
            exchange.getRequestBody().readAllBytes();
            LocalServer.send(exchange, 407, "{}");
          });
      request =
          HttpRequest.newBuilder(front.url())
              .PUT(HttpRequest.BodyPublishers.ofString("{}"))
              .build();

      assertThatThrownBy(() -> http.send(request, Duration.ofMinutes(2)))
          .isInstanceOfSatisfying(NodeException.class, e -> assertThat(e.wasSent()).isTrue());
    }
    assertThatThrownBy(() -> new Http(Http.client().build()).send(request, Duration.ofMinutes(2)))
        .isInstanceOfSatisfying(NodeException.class, e -> assertThat(e.wasSent()).isFalse());
  }

  @Test
  void untrustedCertificateIsNamed() throws Exception {
    try (LocalServer node = startServer(selfSigned())) {
      NovaKms kms = clientOf(node.url().toString());

      assertThatThrownBy(() -> kms.derive("p"))
          .isInstanceOf(Unavailable.class)
          .hasMessageContainingAll("TLS certificate", "nova-kms.client.ca-file");
    }
  }

  @Test
  void providerMayHaveTheAuthorityOfTheCaFileOrAPublicOne() throws Exception {
    SSLContext tls = selfSigned();
    SSLContext usual = SSLContext.getDefault();
    KeyStore own =
        KeyStore.getInstance(folder.resolve("node.p12").toFile(), "secret".toCharArray());
    TrustManagerFactory others = TrustManagerFactory.getInstance("PKIX");
    others.init((KeyStore) null);
    Certificate other = ((X509TrustManager) others.getTrustManagers()[0]).getAcceptedIssuers()[0];
    // A 407 shows that the request has arrived, and ends the call at once.
    try (LocalServer provider =
        LocalServer.https(tls).route("/", exchange -> LocalServer.send(exchange, 407, "{}"))) {
      assertThat(failureAt(provider, own.getCertificate("mykey"))).hasMessageContaining("(407)");
      SSLContext.setDefault(tls);
      assertThat(failureAt(provider, other)).hasMessageContaining("(407)");
    } finally {
      SSLContext.setDefault(usual);
    }
  }

  private Throwable failureAt(LocalServer provider, Certificate authority) throws Exception {
    Path caFile = Files.write(folder.resolve("ca"), authority.getEncoded());
    Map<String, String> settings =
        Map.of(
            "nova-kms.client.via",
            "nodes",
            "nova-kms.client.cluster-key",
            "none",
            "nova-kms.client.rpc-url",
            provider.url().toString(),
            "nova-kms.client.registry",
            FakeChain.CONTRACT,
            "nova-kms.client.kms-app-id",
            "1",
            "nova-kms.client.deadline",
            "PT4M",
            "nova-kms.client.ca-file",
            caFile.toString());
    try (NovaKms kms = new ClientSettings(settings::get).connect()) {
      return catchThrowable(() -> kms.derive("p"));
    }
  }

  @Test
  void trustedCertificateCarriesLargeConcurrentExchanges() throws Exception {
    SSLContext tls = selfSigned();
    try (LocalServer node = startServer(tls)) {
      Http http = new Http(Http.client().sslContext(tls).build());
      byte[] body = new byte[500_000];
      new Random(1).nextBytes(body);
      HttpRequest request =
          HttpRequest.newBuilder(node.url())
              .POST(HttpRequest.BodyPublishers.ofByteArray(body))
              .build();
      Supplier<byte[]> exchange = () -> http.send(request, Duration.ofMinutes(2)).body();

      // The second round reuses the connections of the first.
      for (int round = 0; round < 2; round++) {
        assertThat(Stream.generate(() -> Background.call(exchange)).limit(Slots.COUNT).toList())
            .allSatisfy(echo -> assertThat(echo.join()).isEqualTo(body));
      }
    }
  }

  /** Returns a context that has a new certificate for loopback, and trusts only that. */
  private SSLContext selfSigned() throws Exception {
    String keytool = Programs.JDK.resolve("keytool").toString();
    String options =
        " -genkeypair -keyalg EC -dname CN=node -ext san=ip:127.0.0.1,dns:two.test"
            + " -keystore node.p12 -storepass secret";
    Programs.run(folder, Map.of(), List.of("sh", "-c", "\"$0\"" + options, keytool));
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance(folder.resolve("node.p12").toFile(), password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return tls;
  }

  /** Starts a server that echoes each request's body. */
  private static LocalServer startServer(SSLContext tls) throws IOException {
    return LocalServer.https(tls)
        .route(
            "/",
            exchange -> LocalServer.send(exchange, 200, exchange.getRequestBody().readAllBytes()));
  }

  private static NovaKms clientOf(String url) {
    InstanceKeys keys = TestKeys.random();
    Node node = new Node(URI.create(url), keys.wallet(), keys.teePubkey());
    return NovaKms.nodes(Nodes.listed(node), keys).within(Duration.ofDays(1));
  }

  private static List<String> reject(ServerSocket proxy) {
    try (Socket client = proxy.accept()) {
      BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
      String response =
          "HTTP/1.1 407 Proxy Authentication Required\r\n"
              + "Proxy-Authenticate: Basic realm=\"proxy\"\r\nContent-Length: 0\r\n\r\n";
      client.getOutputStream().write(response.getBytes(UTF_8));
      return head;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
