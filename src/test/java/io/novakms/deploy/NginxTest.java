package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.testing.LargestCalls;
import io.novakms.testing.LocalServer;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code server-config/nginx} in Debian's nginx, before a server that notes what reaches it. */
class NginxTest {
  /** A request as it reached the server behind. */
  private record Seen(String path, List<String> from, int length) {}

  @TempDir static Path directory;

  private static final List<Seen> SEEN = new CopyOnWriteArrayList<>();

  /** Where strangers were in tests that have ended: requests of theirs can still arrive. */
  private static final Set<String> FORMER_STRANGERS = new HashSet<>();

  /** What the certificate of the server behind is for. */
  private static final String NODE_NAME = "kms-1.example.com";

  private static final int CONNECTIONS = 40;
  private static final Duration SOON = Duration.ofSeconds(60);

  private static CertificateAuthority authority;
  private static LocalServer server;

  private static Nginx nginx;

  private RawHttp http;
  private String stranger;

  @BeforeAll
  static void start() throws Exception {
    authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    // Two threads, which any client that it waited for would hold.
    server =
        LocalServer.https(
                authority.servingContext(NODE_NAME, Instant.now().plus(Duration.ofDays(1))))
            .withThreads(2)
            .route("/", NginxTest::answer)
            .start();
    nginx = Nginx.start(directory, authority, server.port(), NODE_NAME);
  }

  @AfterAll
  static void end() {
    if (nginx != null) {
      nginx.close();
    }
    server.close();
  }

  @BeforeEach
  void forget() {
    SEEN.clear();
    stranger = "127.0.1." + (1 + FORMER_STRANGERS.size());
    http = new RawHttp(nginx.url(), authority.trustingContext());
  }

  @AfterEach
  void leaveStranger() {
    FORMER_STRANGERS.add(stranger);
  }

  private static List<Seen> seen() {
    return SEEN.stream().filter(one -> Collections.disjoint(one.from(), FORMER_STRANGERS)).toList();
  }

  private static void answer(HttpExchange exchange) throws IOException {
    int length = exchange.getRequestBody().readAllBytes().length;
    List<String> from = exchange.getRequestHeaders().get("X-Forwarded-For");
    SEEN.add(
        new Seen(
            exchange.getRequestURI().toString(),
            from == null ? Collections.emptyList() : from,
            length));
    LocalServer.send(exchange, 200, "x".repeat(200_000));
  }

  @Test
  void clientIsWhoConnectsWhateverItSaysOfItself() {
    assertThat(http.send("GET", "/status", "X-Forwarded-For: 192.0.2.1").status()).isEqualTo(200);

    assertThat(seen()).singleElement().extracting(Seen::from).isEqualTo(List.of("127.0.0.1"));
  }

  @Tag("ci")
  @Test
  void largestValueAndBatchPassInAChannel(@TempDir Path files) throws Exception {
    try (DevCluster node = new DevSetup().start();
        TlsEnd relay = new TlsEnd(node.url());
        LocalServer tls =
            LocalServer.https(
                    authority.servingContext(NODE_NAME, Instant.now().plus(Duration.ofDays(1))))
                .route("/", relay::relay)
                .start();
        Nginx front = Nginx.start(files, authority, tls.port(), NODE_NAME)) {
      LargestCalls.passInAChannel(node, front.url(), authority);
    }
  }

  @Test
  void keysComeThroughAsTheyAreSpelt() {
    assertThat(http.send("GET", "/kms/data/a%2Fb%20c..d").status()).isEqualTo(200);

    assertThat(seen()).singleElement().extracting(Seen::path).isEqualTo("/kms/data/a%2Fb%20c..d");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a%2F..%2Fb",
        "a/../b",
        "..",
        "%2E%2E",
        ".%5C..",
        "a%2F%2Fb%2F",
        "%00",
        "x;jsessionid=y",
        "a+b?/./c"
      })
  void everyKeyComesThroughInTheQuery(String key) {
    assertThat(http.send("GET", "/kms/data?key=" + key).status()).isEqualTo(200);

    assertThat(seen()).singleElement().extracting(Seen::path).isEqualTo("/kms/data?key=" + key);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/%zz",
        "/kms/../status",
        "/kms/%2e%2e/status",
        "/kms/data/..",
        "/./status",
        "/.%2E",
        "/kms/..;x/status",
        "/kms/data/..?key=a",
        "/kms/data/..%2Fb?key=a",
        "/kms/data/a%5C..%5Cb",
        "/kms/data/a\\..\\b",
        "/kms/data/..#x"
      })
  void pathThatServersReadDifferentlyIsRefused(String path) {
    assertThat(http.send("GET", path).status()).isEqualTo(400);

    assertThat(seen()).isEmpty();
  }

  @Test
  void bodyOfTwoLengthsIsRefused() {
    Answer answer =
        http.sendChunked("POST", "/kms/derive", List.of("Content-Length: 5"), new byte[2000]);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(seen()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/health/live", "/prometheus"})
  void whatIsForOperatorsIsNotThere(String path) {
    assertThat(http.send("GET", path).status()).isEqualTo(404);

    assertThat(seen()).isEmpty();
  }

  @Test
  void bodyOverTheLimitDoesNotReachTheNode() {
    assertThat(http.send("PUT", "/kms/data", List.of(), new byte[2_100_000]).status())
        .isEqualTo(413);

    assertThat(seen()).isEmpty();
  }

  @Test
  void slowBodiesDoNotReachTheNode() {
    withstands(hostile().slowBodies(CONNECTIONS));

    assertThat(seen()).extracting(Seen::path).containsOnly("/status");
  }

  @Test
  void answersThatAreNotReadHoldNoThreadOfTheNode() {
    withstands(hostile().unread(CONNECTIONS, 4));
  }

  @Test
  void slowHeadsDoNotReachTheNode() {
    withstands(hostile().slowHeads(CONNECTIONS));

    assertThat(seen()).extracting(Seen::path).containsOnly("/status");
  }

  @Test
  void oneAddressHasFewRequestsUnderWay() {
    // What it has under way counts from its head on.
    HostileClient sameAddress =
        new HostileClient(nginx.url(), authority.trustingContext(), "127.0.0.1");
    try (Attack goesOn = sameAddress.slowBodies(100)) {
      await().atMost(SOON).until(() -> http.send("GET", "/status").status() == 429);
      assertThat(goesOn.isUnderWay()).isTrue();
    }
    await().atMost(SOON).until(() -> http.send("GET", "/status").status() == 200);
  }

  private HostileClient hostile() {
    return new HostileClient(nginx.url(), authority.trustingContext(), stranger);
  }

  private void withstands(Attack attack) {
    try (attack) {
      for (int i = 0; i < 5; i++) {
        assertThat(http.send("GET", "/status").status()).isEqualTo(200);
      }
      assertThat(attack.isUnderWay()).isTrue();
    }
  }
}
