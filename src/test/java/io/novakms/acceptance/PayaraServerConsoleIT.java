package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What the administrator's console and tools of Payara Server do to a node that runs there. */
@Tag("long")
class PayaraServerConsoleIT {
  private static final Path DIRECTORY =
      Path.of("target", "acceptance", "PayaraServerConsoleIT").toAbsolutePath();
  private static final String LISTENER =
      "configs/config/server-config/network-config/network-listeners/network-listener"
          + "/http-listener-2";
  private static final String OWN = "${kms.deployed}";

  private static PayaraServer server;
  private static HttpClient http;

  @BeforeAll
  static void start() throws Exception {
    server = new PayaraServer(ServerPlan.withoutChain(DIRECTORY));
    http = HttpClient.newBuilder().sslContext(trusting(DIRECTORY.resolve("ca.pem"))).build();
    server.start();
  }

  @AfterAll
  static void close() {
    if (server != null) {
      server.close();
    }
  }

  /** Its page has a check box there, which knows true and false only, and sends all that it has. */
  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void savedListenerIsTheNodesAgain(String checkBox) throws Exception {
    Map<String, String> page = page();
    assertThat(page).containsEntry("enabled", OWN);
    page.put("enabled", checkBox);

    save(page);

    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () -> {
              assertThat(page()).containsEntry("enabled", OWN);
              assertThat(status(URI.create(server.url() + "/status"))).isEqualTo(200);
            });
    assertThat(Files.readString(server.log(), StandardCharsets.ISO_8859_1))
        .contains("http-listener-2 was saved with enabled=" + checkBox);
  }

  /** Payara's console is an application, too, and makes the server ready by itself. */
  @Test
  void serverWithoutTheNodeIsNeitherReadyNorReached() throws Exception {
    status(URI.create("http://127.0.0.1:" + server.administration().getPort() + "/common/"));
    server.manage("undeploy", "nova-kms");
    try {
      assertThat(status(server.healthUrl("ready"))).isEqualTo(503);
      assertThat(status(URI.create(server.url() + "/status"))).isZero();
    } finally {
      server.redeploy();
    }
    assertThat(status(URI.create(server.url() + "/status"))).isEqualTo(200);
    assertThat(body(server.healthUrl("ready"))).contains("\"gate\"").doesNotContain("deployed");
  }

  @Test
  void nodeThatIsReplacedAfterAStartIsThere() throws Exception {
    server.stop();
    server.start();

    assertThat(status(URI.create(server.url() + "/status"))).isEqualTo(200);
  }

  @Test
  void operatorSteersItWithThePasswordThatAsadminHas() {
    assertThat(server.control("tick")).contains("tick");
  }

  private static SSLContext trusting(Path authority) throws Exception {
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    try (InputStream pem = Files.newInputStream(authority)) {
      authorities.setCertificateEntry(
          "nodes", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static Map<String, String> page() throws IOException, InterruptedException {
    JsonNode entity =
        new ObjectMapper()
            .readTree(http.send(rest(".json").build(), BodyHandlers.ofString()).body())
            .at("/extraProperties/entity");
    Map<String, String> page = new TreeMap<>();
    // What is not set is not sent.
    entity.properties().stream()
        .filter(one -> !one.getValue().isNull())
        .forEach(one -> page.put(one.getKey(), one.getValue().asString()));
    return page;
  }

  private static void save(Map<String, String> page) throws IOException, InterruptedException {
    String form =
        page.entrySet().stream()
            .map(
                one ->
                    one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
            .collect(Collectors.joining("&"));
    HttpResponse<String> answer =
        http.send(
            rest("")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form))
                .build(),
            BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private static HttpRequest.Builder rest(String type) {
    return HttpRequest.newBuilder(server.administration().resolve(LISTENER + type))
        .header("Authorization", server.authorization())
        .header("X-Requested-By", "GlassFish REST HTML interface")
        .header("Accept", "application/json");
  }

  /** 0 where nobody answers. */
  private static int status(URI url) throws InterruptedException {
    try {
      return http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return 0;
    }
  }

  private static String body(URI url) throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString()).body();
  }
}
