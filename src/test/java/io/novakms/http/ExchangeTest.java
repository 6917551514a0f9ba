package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Requests and answers on their way, on a server that the exchange does not know. */
class ExchangeTest extends ServedApp {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String POST = "POST /kms/derive HTTP/1.1\r\nHost: node\r\n";

  /** Starts a node that waits for a client one second only. */
  private void startImpatient() {
    restart(Map.of("KMS_BODY_TIMEOUT_SECONDS", "1", "KMS_ANSWER_TIMEOUT_SECONDS", "1"));
  }

  @Test
  void bodyThatArrivesInPiecesIsReadAsAWhole() throws IOException {
    String body = app.caller().sealText("{\"path\": \"a/b\"}").toString();
    List<String> head = TestApp.headers(app.proof());
    try (Socket socket = connect(POST + "Connection: close\r\n")) {
      send(socket, String.join("\r\n", head) + "\r\nContent-Length: " + body.length() + "\r\n\r\n");
      for (int at = 0; at < body.length(); at += 50) {
        send(socket, body.substring(at, Math.min(body.length(), at + 50)));
      }

      assertThat(received(socket)).startsWith("HTTP/1.1 200").contains("X-KMS-Next-Nonce");
    }
    assertEverythingIsGivenBack();
  }

  @Test
  void bodyThatDoesNotArriveInItsTimeCostsTheConnection() throws IOException {
    startImpatient();
    try (Socket socket = connect(POST + "Content-Length: 100\r\n\r\n{")) {
      assertThat(received(socket)).doesNotContain("HTTP/1.1 2");
    }
    assertThat(failures("body")).isEqualTo(1);
    assertEverythingIsGivenBack();
  }

  @Test
  void answerThatIsNotTakenInItsTimeIsGivenUp() throws IOException {
    startImpatient();
    try (Socket socket = connect("")) {
      for (int i = 0; i < 200; i++) {
        send(socket, "GET /openapi.json HTTP/1.1\r\nHost: node\r\n\r\n");
      }

      await().atMost(SOON).until(() -> failures("answer") > 0);
    }
    assertEverythingIsGivenBack();
  }

  @Test
  void whatFindsNoRoomIsToldToTryAgain() {
    http = server.serve(node, new MemoryBudget(160_000));
    holding("192.0.2.1/32", 25_000);
    holding("192.0.2.2/32", 25_000);

    Answer answer = http.send("GET", "/status");

    assertRefused(answer, 503, "service_unavailable");
    assertThat(answer.header("Retry-After")).isEqualTo("1");
    assertThat(answer.header("X-Request-Id")).isNotBlank();
    assertThat(failures("memory")).isEqualTo(1);
  }

  @Test
  void clientThatHasItsShareIsToldSo() {
    http = server.serve(node, new MemoryBudget(160_000));
    MemoryBudget.Reservation other = holding("127.0.0.1/32", 25_000);

    Answer answer = http.send("GET", "/status");

    assertRefused(answer, 429, "rate_limited");
    assertThat(answer.header("Retry-After")).isEqualTo("1");
    assertThat(answer.header("X-Request-Id")).isNotBlank();
    assertThat(failures("share")).isEqualTo(1);
    other.close();
    assertEverythingIsGivenBack();
  }

  @Test
  void appHasOneShareOfTheMemoryForAllItsAddresses() {
    http = server.serve(node, new MemoryBudget(2_000_000));
    holding("192.0.2.1/32", 700_000).ofApp(APP);

    assertRefused(app.get(TestApp.DATA), 429, "rate_limited", "too much memory");
    assertOk(new TestApp(node, http, AppId.of(50)).get(TestApp.DATA));
  }

  @Test
  void memberIsServedWhileOtherClientsHoldAllTheMemoryThatTheyMay() {
    TestCaller peer = joinPeer();
    Map<String, String> proof = peer.proof(nonce());
    http = server.serve(node, new MemoryBudget(1_000_000));
    holding("192.0.2.1/32", 340_000);
    holding("192.0.2.2/32", 340_000);

    assertRefused(http.send("GET", "/status"), 503, "service_unavailable", "no memory");
    assertOk(sync(proof, peer.seal(echo("hello"))));
  }

  /** Else healthy nodes would be restarted, all at once. */
  @Test
  void probeIsAnsweredWhereNothingElseFindsRoom() {
    http = server.serve(node, new MemoryBudget(160_000));
    holding("127.0.0.1/32", 25_000);
    holding("192.0.2.2/32", 25_000);
    long taken = server.budget().taken();
    assertThat(http.send("GET", "/status").status()).isGreaterThanOrEqualTo(429);

    assertOk(http.send("GET", "/health"));
    assertRefused(http.send("GET", "/health/none"), 404, "not_found");
    assertRefused(http.send("POST", "/health", List.of(), new byte[2]), 405, "method_not_allowed");
    assertThat(server.budget().taken()).isEqualTo(taken);
  }

  @Test
  void answerThatFindsNoRoomIsToldToTryAgain() {
    http = server.serve(node, new MemoryBudget(1_000_000));
    holding("127.0.0.1/32", 300_000);

    assertRefused(http.send("GET", "/openapi.json"), 429, "rate_limited");
    assertOk(http.send("GET", "/nonce"));
  }

  @Test
  void headIsAnsweredWithoutABodyAndWithNoOtherLengthThanThatOfGet() {
    Answer got = http.send("GET", "/openapi.json");
    Answer head = http.send("HEAD", "/openapi.json");

    assertOk(head);
    assertThat(head.body()).isEmpty();
    assertThat(head.header("Content-Length")).isIn(null, got.header("Content-Length"));
  }

  @Test
  void fieldsOfAFormAreNoParametersOfTheRequest() {
    List<String> form = List.of("Content-Type: application/x-www-form-urlencoded");

    Answer answer = http.send("POST", "/kms/derive?path=a", form, "path=b".getBytes());

    assertRefused(answer, 415, "unsupported_media_type");
  }

  @Test
  void bodyThatWaitsForAWordGetsIt() throws IOException {
    try (Socket socket = connect(POST + "Expect: 100-continue\r\n")) {
      send(socket, "Connection: close\r\nContent-Length: 2\r\n\r\n");
      byte[] word = socket.getInputStream().readNBytes("HTTP/1.1 100".length());
      assertThat(new String(word, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 100");

      send(socket, "{}");

      assertThat(received(socket)).contains("HTTP/1.1 403");
    }
  }

  private void assertEverythingIsGivenBack() {
    await().atMost(SOON).until(() -> server.budget().taken() == 0);
  }

  /** A request of {@code client} that is under way, with {@code bytes} beside itself. */
  private static MemoryBudget.Reservation holding(String client, int bytes) {
    MemoryBudget.Reservation request = server.budget().begin(false);
    request.ofClient(AddressBlock.parse(client));
    request.add(bytes);
    return request;
  }

  private double failures(String cause) {
    return metrics().value("nova_kms_exchanges_failed_total", "cause", cause);
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String received(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }
}
