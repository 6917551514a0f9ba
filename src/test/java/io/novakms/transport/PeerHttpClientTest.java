package io.novakms.transport;

import static io.novakms.peer.PeerFaults.fails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.devnet.FreePorts;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.UrlPolicy;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import okhttp3.Dns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerHttpClientTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);

  /** Must not end before the connection is open, which includes loading the classes for TLS. */
  private static final Duration LITTLE = Duration.ofSeconds(2);

  private static final int LIMIT = 1000;
  private static final String HEAD = "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\n";

  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final PeerHttp http = open(new UrlPolicy(false, true));
  private volatile RawServer server;

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
    http.close();
    executor.shutdownNow();
  }

  @Test
  void answerComesWithStatusHeadersAndBody() throws Exception {
    server = RawServer.answering(HEAD + "x-a: b\r\ncontent-length: 2\r\n\r\n{}");

    PeerHttp.Answer answer = get(PLENTY).get(30, TimeUnit.SECONDS);

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.head().header("X-A")).contains("b");
    assertThat(answer.body()).asString().isEqualTo("{}");
  }

  @Test
  void reportsTheBytesOfBothBodiesBeforeTheResponseIsComplete() {
    server = RawServer.answering(HEAD + "content-length: 900\r\n\r\n" + "x".repeat(500));
    AtomicLong moved = new AtomicLong();
    PeerHttp.Request request =
        new PeerHttp.Request(server.url(), Map.of(), Optional.of(new byte[20_000]));

    http.send(request, PLENTY, head -> LIMIT, moved::addAndGet);

    await().atMost(PLENTY).until(() -> moved.get() == 20_500);
  }

  @Test
  void answerOfExactlyTheLimitIsRead() throws Exception {
    String body = "x".repeat(LIMIT);
    try (RawServer announced =
            RawServer.answering(HEAD + "content-length: " + LIMIT + "\r\n\r\n" + body);
        RawServer chunked =
            RawServer.answering(
                HEAD + "transfer-encoding: chunked\r\n\r\n3e8\r\n" + body + "\r\n0\r\n\r\n")) {
      assertThat(get(http, announced.url(), PLENTY).get(30, TimeUnit.SECONDS).body())
          .hasSize(LIMIT);
      assertThat(get(http, chunked.url(), PLENTY).get(30, TimeUnit.SECONDS).body()).hasSize(LIMIT);
    }
  }

  @Test
  void answerThatAnnouncesMoreThanTheLimitIsNotRead() {
    server = RawServer.answering(HEAD + "content-length: 104857600\r\n\r\n" + "x".repeat(10));

    PeerException refused = fails(Fault.TOO_LARGE, get(PLENTY));

    assertThat(refused.status()).hasValue(200);
    awaitAbandoned();
  }

  @Test
  void answerThatGrowsOverTheLimitIsCutOff() {
    String chunk = "400\r\n" + "x".repeat(1024) + "\r\n";
    server =
        RawServer.answering(
            connection -> {
              RawServer.write(connection, HEAD + "transfer-encoding: chunked\r\n\r\n");
              server.writeForEver(connection, chunk);
            });

    fails(Fault.TOO_LARGE, get(PLENTY));

    awaitAbandoned();
    assertThat(server.written())
        .as("what the sockets' buffers took, not 100 MB")
        .isLessThan(20_000_000);
  }

  @Test
  void endlessHeadersAreCutOff() {
    server =
        RawServer.answering(
            connection -> {
              RawServer.write(connection, HEAD);
              server.writeForEver(connection, "x-more: " + "x".repeat(1000) + "\r\n");
            });

    PeerException failure = fails(get(PLENTY));
    assertThat(failure.fault()).isNotEqualTo(Fault.TIMED_OUT);
    awaitAbandoned();
  }

  @Test
  void noAnswerEndsWithTheTime() {
    server = RawServer.answering("");
    long start = System.nanoTime();

    fails(Fault.TIMED_OUT, get(LITTLE));

    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isBetween(LITTLE, Duration.ofSeconds(10));
    awaitAbandoned();
  }

  @ParameterizedTest
  @ValueSource(strings = {"content-length: 1000\r\n\r\n", "x-long: "})
  void drippingBodyOrHeaderEndsWithTheTime(String beginning) {
    server =
        RawServer.answering(
            connection -> {
              RawServer.write(connection, HEAD + beginning);
              RawServer.dripForEver(connection, "x");
            });

    fails(Fault.TIMED_OUT, get(LITTLE));
    awaitAbandoned();
  }

  @Test
  void requestsBeyondThoseThatMayBeUnderWayWaitAndAreAnswered() throws Exception {
    server = RawServer.answering(HEAD + "connection: close\r\ncontent-length: 2\r\n\r\n{}");
    try (PeerHttp narrow = open(host -> List.of(InetAddress.getLoopbackAddress()), 2)) {
      List<CompletableFuture<PeerHttp.Answer>> all =
          IntStream.range(0, 50).mapToObj(i -> get(narrow, server.url(), PLENTY)).toList();

      for (CompletableFuture<PeerHttp.Answer> one : all) {
        assertThat(one.get(60, TimeUnit.SECONDS).status()).isEqualTo(200);
      }
    }
  }

  @Test
  void hungTlsHandshakeEndsWithTheTime() {
    server = RawServer.playing(RawServer::awaitEnd);

    fails(Fault.TIMED_OUT, getByTls(LITTLE));
    awaitAbandoned();
  }

  @Test
  void resetConnectionIsUnreachable() {
    server =
        RawServer.answering(
            connection -> {
              connection.setSoLinger(true, 0);
              connection.close();
            });

    fails(Fault.UNREACHABLE, get(PLENTY));
  }

  /** As by a peer that is killed. Its certificate was not looked at. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tlsHandshakeThatBreaksOffIsUnreachable(boolean isReset) {
    server =
        RawServer.playing(
            connection -> {
              connection.getInputStream().readNBytes(100);
              connection.setSoLinger(isReset, 0);
              connection.close();
            });

    PeerException failure = fails(Fault.UNREACHABLE, getByTls(PLENTY));

    assertThat(failure).hasMessageContaining("closed the connection");
  }

  @Test
  void bodyThatBreaksOffIsUnreachable() {
    server =
        RawServer.answering(
            connection -> RawServer.write(connection, HEAD + "content-length: 100\r\n\r\nx"));

    fails(Fault.UNREACHABLE, get(PLENTY));
  }

  @Test
  void closedPortIsUnreachable() {
    fails(Fault.UNREACHABLE, get(http, URI.create("http://127.0.0.1:" + FreePorts.next()), PLENTY));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SSH-2.0-OpenSSH_9.2\r\n\r\n",
        "HTTP/1.1 abc OK\r\n\r\n",
        "HTTP/9.9 200 OK\r\n\r\n",
        "<html>secret words of the server</html>\r\n\r\n",
        "HTTP/1.1 200 OK\r\ncontent-length: -5\r\n\r\n",
        "HTTP/1.1 200 OK\r\ncontent-length: many\r\n\r\n",
        "HTTP/1.1 200 OK\r\ncontent-length: 99999999999999999999\r\n\r\nx",
        "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n",
      })
  void garbageEndsAtOnceAndIsNotQuoted(String garbage) {
    server = RawServer.answering(garbage);

    PeerException failure = fails(get(PLENTY));
    awaitAbandoned();

    assertThat(failure.fault()).isIn(Fault.GARBLED, Fault.UNREACHABLE);
    assertThat(failure).hasMessageNotContaining("secret").hasMessageNotContaining("SSH");
  }

  @Test
  void plainHttpWhereTlsIsExpectedIsUnreachable() {
    server =
        RawServer.playing(connection -> RawServer.write(connection, "HTTP/1.1 400 Bad\r\n\r\n"));

    PeerException failure = fails(Fault.UNREACHABLE, getByTls(PLENTY));

    assertThat(failure).hasMessageContaining("TLS");
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308})
  void redirectIsNotFollowed(int status) throws Exception {
    try (RawServer target = RawServer.answering(HEAD + "content-length: 2\r\n\r\n{}")) {
      server =
          RawServer.answering(
              "HTTP/1.1 "
                  + status
                  + " Elsewhere\r\nlocation: "
                  + target.url()
                  + "/\r\ncontent-length: 0\r\n\r\n");

      assertThat(get(PLENTY).get(30, TimeUnit.SECONDS).status()).isEqualTo(status);
      assertThat(target.accepted()).isZero();
    }
  }

  @Test
  void cancellingClosesTheConnection() {
    server = RawServer.answering(HEAD + "content-length: 100\r\n\r\nx");

    CompletableFuture<PeerHttp.Answer> answer = get(PLENTY);
    await().atMost(PLENTY).until(() -> server.accepted() == 1);

    answer.cancel(true);

    assertThat(answer).isCancelled();
    awaitAbandoned();
  }

  @Test
  void addressThatIsNotPublicIsNeverConnectedTo() {
    server = RawServer.answering(HEAD + "content-length: 2\r\n\r\n{}");
    try (PeerHttp strict = open(new UrlPolicy(false, false))) {
      for (String host : List.of("127.0.0.1", "localhost", "[::ffff:127.0.0.1]")) {
        URI url = URI.create("http://" + host + ":" + server.port());

        fails(Fault.UNTRUSTED, get(strict, url, PLENTY));
      }
      assertThat(server.accepted()).isZero();
    }
  }

  @Test
  void nextAddressAnswersIfTheFirstRefusesConnections() throws Exception {
    server = RawServer.answering(HEAD + "content-length: 2\r\n\r\n{}");
    List<InetAddress> addresses =
        List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress());
    URI url = URI.create("http://node.example:" + server.port());

    try (PeerHttp client = open(host -> addresses, 8)) {
      assertThat(get(client, url, PLENTY).get(30, TimeUnit.SECONDS).status()).isEqualTo(200);
    }
  }

  @Test
  void requestGivenUpDuringTheLookupIsNeverSent() {
    CountDownLatch lookedUp = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    server = RawServer.answering(HEAD + "content-length: 2\r\n\r\n{}");
    try (PeerHttp slow =
        open(
            host -> {
              lookedUp.countDown();
              await().atMost(PLENTY).until(() -> released.getCount() == 0);
              return List.of(InetAddress.getLoopbackAddress());
            },
            8)) {
      CompletableFuture<PeerHttp.Answer> answer =
          get(slow, URI.create("http://node.example:" + server.port()), PLENTY);
      await().atMost(PLENTY).until(() -> lookedUp.getCount() == 0);
      answer.cancel(true);
      released.countDown();

      assertThat(answer).isCancelled();
      assertThat(server.accepted()).isZero();
    }
  }

  @Test
  void futureEndsThoughTheExecutorIsShutDown() {
    server = RawServer.answering("");

    CompletableFuture<PeerHttp.Answer> answer = get(LITTLE);
    await().atMost(PLENTY).until(() -> server.accepted() == 1);

    executor.shutdownNow();

    assertThatThrownBy(() -> answer.get(30, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);
  }

  private CompletableFuture<PeerHttp.Answer> get(Duration time) {
    return get(http, server.url(), time);
  }

  private CompletableFuture<PeerHttp.Answer> getByTls(Duration time) {
    return get(http, URI.create("https://127.0.0.1:" + server.port()), time);
  }

  private CompletableFuture<PeerHttp.Answer> get(PeerHttp http, URI url, Duration time) {
    return http.send(PeerHttp.Request.get(url), time, info -> LIMIT);
  }

  private PeerHttp open(UrlPolicy policy) {
    return TestParts.peerHttp(settings(), policy, TestParts.scheduler(executor));
  }

  private PeerHttp open(Dns resolver, int atOnce) {
    ExecutorService threads = HostLookup.threads();
    HostLookup lookup = new HostLookup(new UrlPolicy(false, true), resolver, threads, PLENTY);
    return new PeerHttpClient(
        TestParts.outbound(Egress.DIRECT, Optional.empty()),
        settings(),
        lookup,
        threads,
        TestParts.scheduler(executor),
        atOnce);
  }

  private static KmsConfig.Peers settings() {
    return new KmsConfig.Peers(PLENTY, true, Optional.empty(), Duration.ofSeconds(5), PLENTY);
  }

  private void awaitAbandoned() {
    await().atMost(PLENTY).until(() -> server.abandoned() > 0);
  }
}
