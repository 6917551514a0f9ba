package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An app's requests on a node whose carrier threads are busy. */
class CpuQueueTest {
  private final CompletableFuture<Void> carrier = new CompletableFuture<>();
  private final AtomicInteger inJavasQueue = new AtomicInteger();
  private final CpuQueue queue =
      new CpuQueue(
          () -> {
            inJavasQueue.incrementAndGet();
            carrier.join();
          });

  private record Request(Thread thread, CompletableFuture<Boolean> passed) {}

  @AfterEach
  void freeCarrier() {
    carrier.complete(null);
  }

  @Test
  void onlyOneRequestCompetesWithOtherAppsAndAllPassInTheEnd() {
    List<Request> requests = begin(50);
    assertThat(inJavasQueue).hasValue(1);

    carrier.complete(null);

    assertThat(requests).allMatch(request -> request.passed().join());
  }

  @Test
  void lateRequestIsRefusedOnlyIfItsAppHasABacklog() {
    begin(CpuQueue.MIN_BACKLOG);
    assertThat(queue.passWithin(Duration.ZERO)).isTrue();

    begin(1);
    assertThat(queue.passWithin(Duration.ZERO)).isFalse();
  }

  /** Returns once all of {@code count} further requests wait. */
  private List<Request> begin(int count) {
    List<Request> requests = Stream.generate(this::request).limit(count).toList();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> requests.stream().map(Request::thread).allMatch(CpuQueueTest::waits));
    return requests;
  }

  private Request request() {
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    Runnable pass = () -> passed.complete(queue.passWithin(Duration.ofHours(1)));
    return new Request(Thread.startVirtualThread(pass), passed);
  }

  private static boolean waits(Thread thread) {
    return List.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(thread.getState());
  }
}
