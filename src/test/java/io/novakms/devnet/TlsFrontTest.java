package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFrontTest {
  @TempDir private Path directory;

  private final Set<Integer> connections = new CopyOnWriteArraySet<>();
  private LocalServer node;
  private TlsFront front;
  private HttpClient client;
  private int port;

  @BeforeEach
  void start() throws IOException {
    node = LocalServer.http().route("/", this::sayWhatCame).start();
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    port = FreePorts.next();
    front =
        TlsFront.start(
            port, authority.servingContext(List.of("node.test", "localhost")), node.port());
    client = HttpClient.newBuilder().sslContext(authority.trustingContext()).build();
  }

  @AfterEach
  void stop() {
    front.close();
    node.close();
  }

  @Test
  void nodeLearnsTheClientsAddressFromTheFrontAlone() throws Exception {
    HttpResponse<String> answer =
        send(request("/a%2Fb?c=%20").header("X-Forwarded-For", "192.0.2.1").GET());

    assertThat(answer.body())
        .contains("GET /a%2Fb?c=%20 ")
        .contains("X-forwarded-for=[127.0.0.1]")
        .contains("X-forwarded-proto=[https]")
        .contains("Host=[localhost:" + port + "]");
  }

  @Test
  void bodyOfDeleteAndStatusAndHeadersArePassedOn() throws Exception {
    HttpResponse<String> answer =
        send(request("/").method("DELETE", BodyPublishers.ofString("what to delete")));

    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(answer.headers().firstValue("X-Answer")).contains("yes");
    assertThat(answer.body()).startsWith("DELETE / what to delete");
  }

  @Test
  void connectionsToTheNodeAreKept() throws Exception {
    for (int i = 0; i < 3; i++) {
      send(request("/").GET());
    }

    assertThat(connections).hasSize(1);
  }

  @Test
  void nodeThatDoesNotAnswerIsABadGateway() throws Exception {
    node.close();

    assertThat(send(request("/").GET()).statusCode()).isEqualTo(502);
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://localhost:" + port + path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private void sayWhatCame(HttpExchange exchange) throws IOException {
    connections.add(exchange.getRemoteAddress().getPort());
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String reported =
        exchange.getRequestMethod()
            + " "
            + exchange.getRequestURI()
            + " "
            + body
            + exchange.getRequestHeaders().entrySet();
    exchange.getResponseHeaders().set("X-Answer", "yes");
    LocalServer.send(exchange, 409, reported);
  }
}
