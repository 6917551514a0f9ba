package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.testing.LogLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LEASE = Duration.ofSeconds(45);

  private final ManualTime time = new ManualTime();
  private final Gate gate = new Gate(time, time, Duration.ZERO);
  private final VerifiedSecret secret = TestSecrets.verified(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Long> ran = new CopyOnWriteArrayList<>();
  private final ReportedTicks ticks = new ReportedTicks();
  private final List<List<String>> afterTicks = new CopyOnWriteArrayList<>();
  private boolean hasThreads = true;
  private Heartbeat heart = heart(this::opens);

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @Test
  void firstTickRunsAtOnceAndTheNextOneAfterTheInterval() {
    heart.beat();
    assertThat(ran).containsExactly(1L);

    time.advance(INTERVAL.minusNanos(1));
    heart.beat();
    assertThat(ran).containsExactly(1L);

    time.advance(Duration.ofNanos(1));
    heart.beat();
    assertThat(ran).containsExactly(1L, 2L);
    assertThat(heart.history()).extracting(TickReport::number).containsExactly(1L, 2L);
  }

  @Test
  void intervalCountsFromStartToStart() {
    heart =
        heart(
            (number, control) -> {
              time.advance(Duration.ofSeconds(10));
              return opens(number, control);
            });
    heart.beat();
    time.advance(Duration.ofSeconds(5));
    heart.beat();

    assertThat(ran).containsExactly(1L, 2L);
  }

  @Test
  void ticksNeverOverlap() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    heart = heart((number, control) -> hang(number, release), threads);
    heart.beat();
    awaitRan(1);

    time.advance(TIMEOUT.minusSeconds(1));
    heart.beat();
    assertThat(heart.tickNow()).isFalse();
    assertThat(ran).containsExactly(1L);

    release.complete(null);
    Awaitility.await().until(() -> heart.last().isPresent());
    heart.beat();
    awaitRan(2);
  }

  @Test
  void hungTickIsInterruptedAndTheNextOneStarts() {
    CountDownLatch interrupted = new CountDownLatch(1);
    heart =
        heart(
            (number, control) ->
                number == 1 ? awaitInterrupt(number, interrupted) : opens(number, control),
            threads);
    heart.beat();
    awaitRan(1);
    time.advance(TIMEOUT);
    heart.beat();

    awaitRan(2);
    Awaitility.await().until(() -> interrupted.getCount() == 0);
    Awaitility.await().until(() -> gate.state() instanceof Serving);
  }

  /** An interrupt blocks while its target hangs in a file's channel. */
  @Test
  void hungTickIsInterruptedWithoutTheLockThatProbesNeed() {
    List<Boolean> heldLock = new ArrayList<>();
    AtomicReference<Heartbeat> heart = new AtomicReference<>();
    Scheduler neverStarts =
        new Scheduler() {
          @Override
          public Task start(Runnable task) {
            return () -> heldLock.add(Thread.holdsLock(heart.get()));
          }

          @Override
          public <T> T await(CompletableFuture<T> future, Duration limit) {
            throw new AssertionError("a beat waits for nothing");
          }

          @Override
          public Task after(Duration delay, Runnable task) {
            throw new AssertionError("a beat delays nothing");
          }

          @Override
          public void execute(Runnable task) {
            throw new AssertionError("a beat needs no worker");
          }
        };
    KmsConfig.Tick settings = new KmsConfig.Tick(INTERVAL, LEASE, TIMEOUT);
    heart.set(new Heartbeat(this::opens, gate, settings, time, neverStarts, ticks, () -> {}));
    heart.get().beat();
    time.advance(TIMEOUT);

    heart.get().beat();
    heart.get().stop();

    assertThat(heldLock).containsExactly(false, false);
  }

  @Test
  void tickThatWasGivenUpCanNoLongerOpenTheGate() {
    CompletableFuture<Void> late = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    heart =
        heart(
            (number, control) -> {
              ran.add(number);
              if (number == 1) {
                awaitUninterruptibly(late);
                control.open(secret, time.nanos() + LEASE.toNanos());
                done.complete(null);
              }
              return report(number);
            },
            threads);
    heart.beat();
    awaitRan(1);
    time.advance(TIMEOUT);
    heart.beat();
    awaitRan(2);
    late.complete(null);
    awaitUninterruptibly(done);

    assertThat(gate.state()).isInstanceOf(Unavailable.class);
  }

  @Test
  void heartIsDeadWhenTooManyTicksHangForGoodAndAliveAgainWhenTheyEnd() {
    CompletableFuture<Void> release = new CompletableFuture<>();
    heart = heart((number, control) -> hang(number, release), threads);
    for (int hung = 1; hung <= 3; hung++) {
      assertThat(heart.alive()).isTrue();
      heart.beat();
      awaitRan(hung);
      time.advance(TIMEOUT);
    }
    heart.beat();
    assertThat(heart.alive()).isFalse();
    assertThat(ran).hasSize(3);

    release.complete(null);
    Awaitility.await().until(heart::alive);
  }

  @Test
  void errorInATickIsNoEndOfTheHeartbeat() {
    heart = heart(failingAt(1));
    heart.beat();
    assertClosed(gate, Reason.INTERNAL_ERROR);

    time.advance(INTERVAL);
    heart.beat();
    assertOpen(gate);
  }

  @Test
  void serverWithoutThreadsDelaysTheTickToTheNextInterval() {
    hasThreads = false;
    heart.beat();
    assertThat(ran).isEmpty();

    hasThreads = true;
    time.advance(INTERVAL);
    heart.beat();
    assertThat(ran).hasSize(1);
  }

  @Test
  void stoppedHeartStartsNothingAndItsGateIsClosed() {
    heart.beat();
    heart.stop();
    time.advance(INTERVAL);
    heart.beat();

    assertThat(ran).hasSize(1);
    assertThat(heart.tickNow()).isFalse();
    assertClosed(gate, Reason.STOPPING);
  }

  @Test
  void watchdogBeatsInPlaceOfATimerThatIsSilentAndOnlyThen() {
    heart.beat();
    time.advance(INTERVAL.minusSeconds(1));
    heart.beat();
    time.advance(Duration.ofSeconds(1));
    heart.watch();
    assertThat(ran).containsExactly(1L);

    time.advance(Duration.ofSeconds(1));
    heart.watch();
    assertThat(ran).containsExactly(1L, 2L);
  }

  @Test
  void timerThatMissesItsTimeIsSaidOnceAndSoIsItsReturn() {
    heart.beat();
    try (LogLines log = new LogLines("io.novakms.timer")) {
      for (int second = 0; second < 60; second++) {
        time.advance(Duration.ofSeconds(1));
        heart.watch();
      }
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("the server's timer has missed its time for 10 s", "the watchdog starts ticks");

      heart.beat();
      heart.beat();
      assertThat(log.lines()).hasSize(2).last().asString().contains("fires again");
    }
  }

  @Test
  void timerThatHasNotBeatenYetIsNoNews() {
    try (LogLines log = new LogLines("io.novakms.timer")) {
      time.advance(Duration.ofMinutes(1));
      heart.watch();

      assertThat(ran).containsExactly(1L);
      assertThat(log.lines()).isEmpty();
    }
  }

  @Test
  void firstTickStartsAtOnceAndASlowDeploymentCausesNoWarning() {
    try (LogLines log = new LogLines("io.novakms.timer")) {
      heart.watch();
      assertThat(ran).containsExactly(1L);

      time.advance(Duration.ofMinutes(1));
      heart.watch();
      heart.beat();

      assertThat(ran).containsExactly(1L, 2L);
      assertThat(log.lines()).isEmpty();
    }
  }

  @Test
  void heartWhoseTicksDoNotBeginIsDead() {
    heart.beat();
    time.advance(INTERVAL.plus(TIMEOUT).plusSeconds(30));
    assertThat(heart.alive()).isTrue();
    time.advance(Duration.ofNanos(1));
    assertThat(heart.alive()).isFalse();

    heart.beat();
    assertThat(ran).containsExactly(1L, 2L);
    assertThat(heart.alive()).isTrue();
  }

  @Test
  void heartWhoseTicksFindNoThreadIsDead() {
    hasThreads = false;
    for (int minute = 0; minute < 2; minute++) {
      time.advance(Duration.ofMinutes(1));
      heart.beat();
    }

    assertThat(heart.alive()).isFalse();
  }

  @Test
  void stoppedHeartCountsAsAlive() {
    heart.stop();
    time.advance(Duration.ofDays(1));

    assertThat(heart.alive()).isTrue();
  }

  @Test
  void historyIsBounded() {
    for (int i = 0; i < 100; i++) {
      heart.tickNow();
    }

    assertThat(heart.history()).hasSize(60);
    assertThat(heart.last().orElseThrow().number()).isEqualTo(100);
  }

  @Test
  void listenerIsToldHowEachTickWent() {
    List<Runnable> tasks = new ArrayList<>();
    heart = heart(failingAt(2), tasks::add);

    assertThat(heart.tickNow()).isTrue();
    tasks.remove(0).run();
    assertThat(heart.tickNow()).isTrue();
    tasks.remove(0).run();
    hasThreads = false;
    assertThat(heart.tickNow()).isFalse();
    hasThreads = true;
    assertThat(heart.tickNow()).isTrue();
    time.advance(TIMEOUT);
    heart.beat();

    assertThat(ticks.reported).containsExactly("finished 1", "failed", "failed", "failed");
    assertThat(afterTicks)
        .as("the duties follow each report")
        .extracting(List::size)
        .containsExactly(1, 2, 3, 4);
  }

  @Test
  void hungTickClosesTheGateAlsoWhereNoFurtherOneBegins() {
    List<Runnable> tasks = new ArrayList<>();
    heart = heart(this::opens, tasks::add);
    time.advance(TIMEOUT);
    heart.beat();
    tasks.remove(0).run();
    heart.tickNow();
    time.advance(TIMEOUT.minusNanos(1));
    heart.beat();
    assertOpen(gate);

    time.advance(Duration.ofNanos(1));
    heart.beat();

    assertThat(gate.state().toString()).contains("tick 2 hung and was given up");
  }

  @Test
  void stopInterruptsTheTickThatRuns() throws InterruptedException {
    CountDownLatch interrupted = new CountDownLatch(1);
    heart = heart((number, control) -> awaitInterrupt(number, interrupted), threads);
    heart.beat();
    awaitRan(1);

    heart.stop();

    assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
  }

  private Heartbeat heart(Heartbeat.Work work) {
    return heart(work, Runnable::run);
  }

  private Heartbeat heart(Heartbeat.Work work, Executor executor) {
    Executor server =
        task -> {
          if (!hasThreads) {
            throw new RejectedExecutionException();
          }
          executor.execute(task);
        };
    KmsConfig.Tick settings = new KmsConfig.Tick(INTERVAL, LEASE, TIMEOUT);
    return new Heartbeat(
        work,
        gate,
        settings,
        time,
        TestParts.scheduler(server),
        ticks,
        () -> afterTicks.add(List.copyOf(ticks.reported)));
  }

  private Heartbeat.Work failingAt(long failing) {
    return (number, control) -> {
      if (number == failing) {
        throw new StackOverflowError();
      }
      return opens(number, control);
    };
  }

  private TickReport opens(long number, Gate.Control control) {
    ran.add(number);
    control.open(secret, time.nanos() + LEASE.toNanos());
    return report(number);
  }

  private TickReport hang(long number, CompletableFuture<Void> release) {
    ran.add(number);
    awaitUninterruptibly(release);
    return report(number);
  }

  private TickReport awaitInterrupt(long number, CountDownLatch interrupted) {
    ran.add(number);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      interrupted.countDown();
    }
    return report(number);
  }

  private void awaitRan(int count) {
    Awaitility.await().until(() -> ran.size() == count);
  }

  private TickReport report(long number) {
    return new TickReport(number, time.instant(), Duration.ZERO, List.of(), Optional.empty(), 0);
  }

  /** Waits as a tick does that no interrupt ends. */
  private static void awaitUninterruptibly(CompletableFuture<Void> event) {
    event.orTimeout(1, TimeUnit.MINUTES).join();
  }
}
