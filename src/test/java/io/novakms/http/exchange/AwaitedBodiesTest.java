package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.BusyException;
import io.novakms.auth.RateLimitedException;
import io.novakms.testing.SentBody;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Threads that wait for bodies: how many, for whom, and for how long. */
class AwaitedBodiesTest {
  private static final int BYTES = 3;
  private static final int OF_ONE_CLIENT = 24;
  private static final int OF_ALL = 40;
  private static final Duration LONG = Duration.ofMinutes(5);

  private final AwaitedBodies bodies = new AwaitedBodies();
  private final MemoryBudget budget = new MemoryBudget(10_000_000);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CountDownLatch arrival = new CountDownLatch(1);
  private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();

  @AfterEach
  void end() {
    arrival.countDown();
    threads.shutdownNow();
  }

  @Test
  void bodyThatComesLateIsReadAsAWhole() {
    Exchange exchange = exchange(new ServersRequest.OfPayara(BYTES));
    CompletableFuture<Boolean> inTime = startToRead(exchange, "a client");

    arrival.countDown();

    assertThat(inTime.join()).isTrue();
    assertThat(exchange.body().length()).isEqualTo(BYTES);
    assertThat(exchange.body().isLeftUnread()).isFalse();
  }

  @Test
  void bodyThatDoesNotComeInItsTimeCostsTheConnectionAndHoldsNoThreadAndNoMemory() {
    ServersRequest.OfPayara request = new ServersRequest.OfPayara(BYTES);
    LateBody body = new LateBody(request.cut, request);

    boolean inTime = bodies.read(exchange(request), body, "a client", false, Duration.ofMillis(20));

    assertThat(inTime).isFalse();
    assertThat(request.connectionEnded).isTrue();
    assertThat(budget.taken()).isZero();
  }

  @Test
  void clientHasItsShareOfTheThreadsAndAllTogetherLeaveSome() {
    for (int i = 0; i < OF_ONE_CLIENT; i++) {
      startToRead(exchange(new ServersRequest.OfPayara(BYTES)), "one");
    }
    assertThatThrownBy(() -> read("one")).isInstanceOf(RateLimitedException.class);

    for (int i = OF_ONE_CLIENT; i < OF_ALL; i++) {
      startToRead(exchange(new ServersRequest.OfPayara(BYTES)), "another");
    }
    assertThatThrownBy(() -> read("a third")).isInstanceOf(BusyException.class);

    arrival.countDown();
    assertThat(waiting).allMatch(CompletableFuture::join);
    assertThat(read("one")).isTrue();
  }

  @Test
  void slowestBodyAtASharedAddressMakesRoomForTheNext() {
    ServersRequest.OfPayara slow = new ServersRequest.OfPayara(BYTES);
    CompletableFuture<Boolean> slowest = startToRead(exchange(slow), "all", slow.cut);
    for (int i = 1; i < OF_ONE_CLIENT; i++) {
      startToRead(exchange(new ServersRequest.OfPayara(BYTES)), "all");
    }
    Exchange next = exchange(new ServersRequest.OfPayara(BYTES));

    assertThat(bodies.read(next, new SentBody(new byte[BYTES]), "all", true, LONG)).isTrue();
    assertThat(slow.connectionEnded).isTrue();
    assertThat(slowest.join()).isFalse();
  }

  private Exchange exchange(ServersRequest request) {
    MemoryBudget.Reservation memory = budget.begin(false);
    return new Exchange(request, memory, RequestBody.of(request, 1000, memory));
  }

  private boolean read(Object client) {
    ServersRequest request = new ServersRequest.OfPayara(BYTES);
    return bodies.read(exchange(request), new LateBody(arrival, request), client, false, LONG);
  }

  /** Returns once a thread waits for the body. */
  private CompletableFuture<Boolean> startToRead(Exchange exchange, Object client) {
    return startToRead(exchange, client, arrival);
  }

  /** As above, for a body that comes with {@code end}. */
  private CompletableFuture<Boolean> startToRead(
      Exchange exchange, Object client, CountDownLatch end) {
    LateBody body = new LateBody(end, null);
    CompletableFuture<Boolean> inTime =
        CompletableFuture.supplyAsync(
            () -> bodies.read(exchange, body, client, false, LONG), threads);
    waiting.add(inTime);
    await(body.reads);
    return inTime;
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A body that comes with {@code end}, unless its connection has ended by then. */
  private static final class LateBody extends SentBody {
    private final CountDownLatch reads = new CountDownLatch(1);
    private final ServersRequest request;
    private final CountDownLatch end;

    LateBody(CountDownLatch end, ServersRequest request) {
      super(new byte[BYTES]);
      this.request = request;
      this.end = end;
    }

    @Override
    public int read(byte[] to, int from, int count) throws IOException {
      reads.countDown();
      AwaitedBodiesTest.await(end);
      if (request != null && request.connectionEnded.get()) {
        throw new IOException("the connection has ended");
      }
      return super.read(to, from, count);
    }
  }
}
