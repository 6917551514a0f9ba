package io.novakms.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.tee.CapsuleTransport.Answer;
import io.novakms.tee.CapsuleTransport.Pending;
import io.novakms.tee.TeeCaller;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How calls reach the Capsule API, and what is taken for an answer. */
@Timeout(60)
class CapsuleHttpTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final String OK = "HTTP/1.1 200 OK\r\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        OK + "content-length: 2\r\n\r\n{}",
        OK + "Content-Length:2\r\nDate: now\r\n\r\n{}",
        OK + "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1;of=two\r\n}\r\n0\r\nTrailer: x\r\n\r\n",
        "HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\n{}",
        "HTTP/1.1 200\r\ncontent-length: 2\r\n\r\n{}"
      })
  void answerIsReadHoweverItComes(String answer) throws IOException {
    for (int piece = 1; piece <= answer.length(); piece++) {
      int length = piece;
      try (RawServer server = RawServer.answering(c -> writeInPieces(c, answer, length))) {
        Answer read = client(server).send("/", Optional.empty(), 2).get();

        assertThat(read.status()).isEqualTo(200);
        assertThat(read.body()).asString().isEqualTo("{}");
      }
    }
  }

  @Test
  void virtualThreadsShare32Connections() throws IOException {
    AtomicInteger connections = new AtomicInteger();
    CompletableFuture<Void> tee = new CompletableFuture<>();
    try (RawServer server =
            RawServer.answering(
                c -> {
                  connections.incrementAndGet();
                  tee.join();
                  RawServer.write(c, OK + "\r\n{}");
                });
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CapsuleHttp client = client(server);
      Queue<Thread> callers = new ConcurrentLinkedQueue<>();
      Callable<Answer> call =
          () -> {
            callers.add(Thread.currentThread());
            return client.send("/", Optional.empty(), 2).get();
          };
      List<Future<Answer>> calls = Stream.generate(() -> threads.submit(call)).limit(40).toList();

      try {
        Awaitility.await()
            .atMost(PLENTY)
            .until(
                () ->
                    connections.get() == 32
                        && callers.stream().filter(CapsuleHttpTest::waitsForItsTurn).count() == 8);
      } finally {
        tee.complete(null);
      }

      assertThat(calls).allSatisfy(one -> assertThat(one).succeedsWithin(PLENTY));
    }
  }

  @Test
  void backlogOfOneCallerLeavesConnectionsForOthers() throws IOException {
    AtomicInteger connections = new AtomicInteger();
    CompletableFuture<Void> tee = new CompletableFuture<>();
    try (RawServer server =
            RawServer.answering(
                c -> {
                  connections.incrementAndGet();
                  tee.join();
                  RawServer.write(c, OK + "\r\n{}");
                });
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CapsuleHttp client = client(server);
      Queue<Thread> callers = new ConcurrentLinkedQueue<>();
      Callable<Answer> call =
          () -> {
            callers.add(Thread.currentThread());
            return client.send("/", Optional.empty(), 2).get();
          };
      List<Future<Answer>> calls = new ArrayList<>();

      try {
        for (int i = 0; i < 40; i++) {
          calls.add(threads.submit(() -> as("busy", call)));
        }
        Awaitility.await()
            .atMost(PLENTY)
            .until(() -> callers.stream().filter(CapsuleHttpTest::waitsForItsTurn).count() == 24);
        calls.add(threads.submit(() -> as("other", call)));
        Awaitility.await().atMost(PLENTY).until(() -> connections.get() == 17);
      } finally {
        tee.complete(null);
      }

      assertThat(calls).allSatisfy(one -> assertThat(one).succeedsWithin(PLENTY));
    }
  }

  private static Answer as(String caller, Callable<Answer> call) throws Exception {
    FutureTask<Answer> task = new FutureTask<>(call);
    TeeCaller.as(
        caller,
        () -> {
          task.run();
          return task;
        });
    return task.get();
  }

  private static boolean waitsForItsTurn(Thread thread) {
    return LockSupport.getBlocker(thread) instanceof AbstractQueuedSynchronizer;
  }

  @Test
  void answerWithoutALengthEndsWithItsConnection() throws IOException {
    try (RawServer server = RawServer.answering(c -> RawServer.write(c, OK + "\r\n{}"))) {
      assertThat(client(server).send("/", Optional.empty(), 2).get().body())
          .asString()
          .isEqualTo("{}");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{}",
        "HTTP/2 200 OK\r\ncontent-length: 2\r\n\r\n{}",
        "HTTP/1.1 +20 OK\r\ncontent-length: 2\r\n\r\n{}",
        "HTTP/1.1 100 Continue\r\n\r\n",
        OK + "content-length: 2\n\n{}",
        OK + "content-length: 3\r\n\r\n{}",
        OK + "content-length: -2\r\n\r\n{}",
        OK + "content-length: +2\r\n\r\n{}",
        OK + "content-length: 2, 2\r\n\r\n{}",
        OK + "content-length: 99999999999999999999\r\n\r\n{}",
        OK + "content-length: 2\r\ncontent-length: 2\r\n\r\n{}",
        OK + "content-length: 2\r\ntransfer-encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        OK + "transfer-encoding: chunked\r\ncontent-length: 2\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        OK + "transfer-encoding: gzip\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        OK + "transfer-encoding: chunked\r\n\r\n2\r\n{}",
        OK + "transfer-encoding: chunked\r\n\r\n1\r\n{}\r\n0\r\n\r\n",
        OK + "transfer-encoding: chunked\r\n\r\n-2\r\n{}\r\n0\r\n\r\n",
        OK + "content-length : 2\r\n\r\n{}",
        OK + "x: y\r\n content-length: 1\r\ncontent-length: 2\r\n\r\n{}",
        OK + "nothing\r\ncontent-length: 2\r\n\r\n{}"
      })
  void answerOfWhichNothingIsSureIsRefused(String answer) {
    try (RawServer server = RawServer.answering(c -> RawServer.write(c, answer))) {
      Pending sent = client(server).send("/", Optional.empty(), 2);

      assertThatThrownBy(sent::get).isInstanceOf(IOException.class);
      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  /** As the signature of an answer for which other members had to be waited for. */
  @Test
  void answerThatCameInTimeIsThereForWhoAsksLate() throws IOException {
    Duration time = Duration.ofSeconds(2);
    String answer = OK + "content-length: 2\r\n\r\n{}";
    try (RawServer server = RawServer.answering(answer)) {
      CapsuleHttp client = TestParts.capsuleHttp(server.url().toString(), time);
      Pending sent = client.send("/", Optional.empty(), 2);
      long begun = System.nanoTime();
      Awaitility.await().until(() -> System.nanoTime() - begun > time.toNanos());

      assertThat(sent.get().status()).isEqualTo(200);
    }
  }

  @Test
  void headWithoutEndIsCutOff() {
    for (String piece : new String[] {"x", "x: y\r\n"}) {
      try (RawServer server =
          RawServer.answering(
              c -> {
                RawServer.write(c, OK);
                while (true) {
                  RawServer.write(c, piece.repeat(1000));
                }
              })) {
        assertThatThrownBy(client(server).send("/", Optional.empty(), 2)::get)
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(InterruptedIOException.class);
      }
    }
  }

  /** The API opens an envelope only once, so a response that is dropped is lost. */
  @Test
  void responseIsReadAlthoughTheThreadWasInterruptedAfterSending() throws IOException {
    try (RawServer server = RawServer.answering(OK + "content-length: 2\r\n\r\n{}")) {
      Pending sent = client(server).send("/", body(1), 2);
      Thread.currentThread().interrupt();
      try {
        assertThat(sent.get().body()).asString().isEqualTo("{}");
      } finally {
        Thread.interrupted();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 503})
  void requestIsNotSentAgainWhereTheApiAsksForIt(int status) throws IOException {
    String again = "HTTP/1.1 " + status + " Again\r\nretry-after: 0\r\ncontent-length: 0\r\n\r\n";
    try (RawServer server = RawServer.answering(again)) {
      assertThat(client(server).send("/", body(1), 2).get().status()).isEqualTo(status);
      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  /** An envelope is opened once: after a copy nobody knows what became of the first. */
  @Test
  void requestIsNotSentAgainWhereItsConnectionEnds() throws IOException {
    String once = OK + "content-length: 0\r\n\r\n";
    try (RawServer server =
        RawServer.answering(
            c -> {
              RawServer.write(c, once);
              c.getInputStream().read();
            })) {
      CapsuleHttp client = client(server);
      client.send("/", body(1), 0).get();

      assertThatThrownBy(client.send("/", body(1), 0)::get).isInstanceOf(IOException.class);
      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  @Test
  void connectionIsKeptForTheNextRequest() throws IOException {
    try (RawServer server = RawServer.playing(CapsuleHttpTest::answerAll)) {
      CapsuleHttp client = client(server);
      for (int i = 0; i < 5; i++) {
        client.send("/", Optional.empty(), 0).get();
      }

      assertThat(server.accepted()).isEqualTo(1);
    }
  }

  @Test
  void answersAreAskedForInAnyOrder() throws IOException {
    CountDownLatch both = new CountDownLatch(2);
    try (RawServer server =
        RawServer.answering(
            c -> {
              both.countDown();
              await(both);
              RawServer.write(c, OK + "content-length: 0\r\n\r\n");
            })) {
      CapsuleHttp client = client(server);
      Pending first = client.send("/", body(1), 0);
      Pending second = client.send("/", body(1), 0);

      assertThat(second.get().status()).isEqualTo(200);
      assertThat(first.get().status()).isEqualTo(200);
    }
  }

  @Test
  void longRequestThatIsNotTakenIsGivenUp() {
    CountDownLatch never = new CountDownLatch(1);
    try (RawServer server = RawServer.playing(c -> await(never))) {
      CapsuleHttp hasty = TestParts.capsuleHttp(server.url().toString(), Duration.ofMillis(300));

      assertThatThrownBy(hasty.send("/", body(10 << 20), 0)::get)
          .isInstanceOf(InterruptedIOException.class);
    }
  }

  private static CapsuleHttp client(RawServer server) {
    return TestParts.capsuleHttp(server.url().toString(), PLENTY);
  }

  private static Optional<byte[]> body(int length) {
    return Optional.of(new byte[length]);
  }

  private static void writeInPieces(Socket connection, String answer, int length)
      throws IOException {
    connection.setTcpNoDelay(true);
    for (int at = 0; at < answer.length(); at += length) {
      RawServer.write(connection, answer.substring(at, Math.min(answer.length(), at + length)));
    }
  }

  /** Answers as often as it is asked. */
  private static void answerAll(Socket connection) throws IOException {
    int end = 0;
    for (int next = connection.getInputStream().read(); next >= 0; ) {
      end = end << 8 | next;
      if (end == 0x0d0a0d0a) {
        RawServer.write(connection, OK + "content-length: 0\r\n\r\n");
      }
      next = connection.getInputStream().read();
    }
  }

  private static void await(CountDownLatch latch) throws IOException {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }
}
