package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.RepeatedLines;
import io.novakms.http.Injection;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.wiring.server.LockWatchdog;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failed routes, and the limits that apply only on Payara, where a late body holds a thread. */
class ExchangeFilterTest {
  private static final int PER_CLIENT = 24;
  private static final int TOTAL = 40;
  private static final String SHARED = GuardedNode.ADDRESS;
  private static final String CLIENT = "192.0.2.2";

  private final GuardedNode guarded =
      new GuardedNode(Map.of("KMS_TRUSTED_PROXIES", SHARED, "KMS_BODY_TIMEOUT_SECONDS", "3600"));
  private final TestNode node = guarded.node;
  private final ExchangeFilter filter =
      Injection.into(
          new ExchangeFilter(),
          Map.of(
              "config",
              () -> node.config,
              "budget",
              () -> guarded.memory,
              "clients",
              () -> node.clients,
              "callers",
              () -> node.authentication,
              "limited",
              () -> node.limits,
              "metrics",
              () -> node.metrics,
              "locks",
              () -> node.graph.bean(LockWatchdog.class),
              "world",
              () -> node.world));
  private final List<PayaraUpload> uploads = new ArrayList<>();

  @AfterEach
  void finishUploads() {
    uploads.forEach(PayaraUpload::finish);
  }

  @Test
  void clientHasAtMost24UnfinishedBodies() {
    List<PayaraUpload> waiting = begin(CLIENT, PER_CLIENT);

    assertThat(begin(CLIENT, Map.of()).finish()).isEqualTo(429);
    assertThat(waiting).map(PayaraUpload::finish).containsOnly(204);
    assertThat(begin(CLIENT, Map.of()).finish()).isEqualTo(204);
  }

  @Test
  void allClientsTogetherHaveAtMost40UnfinishedBodies() {
    begin(CLIENT, PER_CLIENT);
    List<PayaraUpload> waiting = begin("192.0.2.3", TOTAL - PER_CLIENT);

    assertThat(begin("192.0.2.4", Map.of()).finish()).isEqualTo(503);
    assertThat(waiting).map(PayaraUpload::finish).containsOnly(204);
  }

  @Test
  void oldestBodyOfAnUnknownCallerAtASharedAddressMakesRoomForTheNext() {
    TestCaller app = guarded.newInstance();
    node.limits.known().add(app.wallet());
    PayaraUpload known = begin(SHARED, proofOf(app));
    PayaraUpload unknown = begin(SHARED, proofOf(guarded.newInstance()));
    begin(SHARED, PER_CLIENT - 1);

    assertThat(begin(SHARED, Map.of()).finish()).isEqualTo(204);

    assertThat(uploads)
        .filteredOn(upload -> upload.server.connectionEnded.get())
        .containsExactly(unknown);
    assertThat(known.finish()).isEqualTo(204);
  }

  @Test
  void eighthResponseInARowIsCompletedOnlyAfterItsDispatchHasReturned() {
    List<PayaraUpload> row = pipeline(8);
    PayaraUpload last = row.get(7);
    assertThat(row).filteredOn(PayaraUpload::isAsyncStarted).containsExactly(last);

    last.server.queue.remove().run();
    assertThat(last.isAsyncStarted()).isTrue();

    last.server.hasReturned = true;
    last.server.queue.remove().run();
    assertThat(last.isAsyncStarted()).isFalse();
    assertThat(guarded.memory.taken()).isZero();
  }

  /** Payara would write an error page to the closed connection, and log a stack trace. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestIsCompletedExactlyOnceByTheEndOfItsTimeout(boolean clientLeaves) throws IOException {
    PayaraUpload last = pipeline(8).get(7);
    if (clientLeaves) {
      last.reset();
    }
    last.server.hasReturned = true;
    last.server.queue.remove().run();

    last.timeOut();

    assertThat(last.isAsyncStarted()).isFalse();
    assertThat(guarded.memory.taken()).isZero();
  }

  /** The message is that of WildFly 39, for a request that meets an undeployment. */
  @Test
  void requestThatTheServerRefusesAfterAStopGets503WithoutALoggedError() {
    try (LogLines log = new LogLines("io.novakms.http")) {
      assertThat(statusAfter("UT010051: Deployment nova-kms.war has stopped")).isEqualTo(503);
      assertThat(log.failures()).isEmpty();
    }
  }

  @Test
  void anyOtherFailureOfARouteGets500AndIsLogged() {
    try (LogLines log = new LogLines("io.novakms.http")) {
      assertThat(statusAfter("the route failed")).isEqualTo(500);
      assertThat(statusAfter(null)).isEqualTo(500);
      assertThat(log.failures()).hasSize(2);
    }
  }

  @Test
  void deferredRouteGetsAVirtualThreadAndRespondsOnAThreadOfTheServer() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    PayaraUpload upload = defer(_ -> thread.complete(Thread.currentThread()));

    resume(upload);

    assertThat(thread.join().isVirtual()).isTrue();
    assertThat(upload.status()).isEqualTo(202);
    assertThat(upload.isAsyncStarted()).isFalse();
    awaitFreeMemory();
  }

  @Test
  void responseThatTheServerRefusesOnAnOpenConnectionIsLoggedWithoutAStackTrace() {
    try (LogLines log = new LogLines("io.novakms.http")) {
      PayaraUpload upload = defer(_ -> {});
      upload.reset();

      resume(upload);

      assertThat(log.lines()).anyMatch(line -> line.contains("IllegalStateException"));
      assertThat(log.failures()).isEmpty();
      assertThat(upload.server.connectionEnded).isTrue();
    }
  }

  @Test
  void deferredRouteNeitherReadsNorAnswersTheRequestThatPayaraHasReused() {
    CompletableFuture<Void> members = new CompletableFuture<>();
    CompletableFuture<String> seen = new CompletableFuture<>();
    PayaraUpload upload =
        defer(
            request -> {
              members.join();
              seen.complete(request.getQueryString());
            });

    upload.server.isAborted = true;
    upload.server.getCoyoteRequest().queryString().setString("key=of-another-client");
    members.complete(null);
    awaitFreeMemory();

    assertThat(seen.join()).isNull();
    assertThat(upload.server.queue).isEmpty();
    assertThat(upload.status()).isNotEqualTo(202);
  }

  @Test
  void deferredRouteKeepsItsMemoryAfterItsConnectionHasEnded() throws IOException {
    CompletableFuture<Void> members = new CompletableFuture<>();
    PayaraUpload upload = defer(_ -> members.join());

    upload.timeOut();
    assertThat(guarded.memory.taken()).isPositive();

    members.complete(null);
    awaitFreeMemory();
  }

  @Test
  void filterEndsOnlyAfterTheResponseOfADeferredRouteHasLeft() {
    PayaraUpload upload = defer(_ -> {});
    Thread stop = Thread.startVirtualThread(filter::destroy);
    await().atMost(Duration.ofMinutes(1)).until(() -> stop.getState() == Thread.State.WAITING);

    resume(upload);

    await().atMost(Duration.ofMinutes(1)).until(() -> !stop.isAlive());
  }

  /** Dispatches a request whose deferred route does {@code work}, and responds with 202. */
  private PayaraUpload defer(Consumer<HttpServletRequest> work) {
    PayaraUpload upload = new PayaraUpload(CLIENT, Map.of());
    upload.setAttribute(
        ExchangeFilter.LOG_CONTEXT, LogContext.request("id", new RepeatedLines(() -> 0)));
    upload.route =
        (in, _) ->
            Deferral.defer(
                (HttpServletRequest) in,
                copy -> {
                  work.accept(copy);
                  return Response.accepted(Map.of()).build();
                });
    upload.sendPipelined(filter);
    upload.server.hasReturned = true;
    return upload;
  }

  private static void resume(PayaraUpload upload) {
    await().atMost(Duration.ofMinutes(1)).until(() -> !upload.server.queue.isEmpty());
    upload.server.queue.remove().run();
  }

  private void awaitFreeMemory() {
    await().atMost(Duration.ofMinutes(1)).until(() -> guarded.memory.taken() == 0);
  }

  private int statusAfter(String failure) {
    PayaraUpload upload = new PayaraUpload(CLIENT, Map.of());
    upload.route =
        (in, out) -> {
          throw new ServletException(failure);
        };
    upload.begin(filter);
    return upload.finish();
  }

  private List<PayaraUpload> pipeline(int count) {
    List<PayaraUpload> row =
        Stream.generate(() -> new PayaraUpload(CLIENT, Map.of())).limit(count).toList();
    row.forEach(upload -> upload.sendPipelined(filter));
    return row;
  }

  private Map<String, String> proofOf(TestCaller caller) {
    return caller.proof(node.nonces.issue(guarded.client()));
  }

  private List<PayaraUpload> begin(String address, int count) {
    return Stream.generate(() -> begin(address, Map.of())).limit(count).toList();
  }

  private PayaraUpload begin(String address, Map<String, String> headers) {
    PayaraUpload upload = new PayaraUpload(address, headers);
    uploads.add(upload);
    upload.begin(filter);
    return upload;
  }
}
