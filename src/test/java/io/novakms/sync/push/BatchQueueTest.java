package io.novakms.sync.push;

import static io.novakms.sync.push.BatchQueue.MAX_WRITES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.model.AppId;
import io.novakms.model.Scheduler;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ManualTime;
import io.novakms.testing.OwnThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limit on the writes of an app's batches. A nested call stands for a concurrent batch. */
class BatchQueueTest {
  private static final AppId APP = AppId.of(2);
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private final ManualTime time = new ManualTime();
  private final BatchQueue queue = new BatchQueue(new InstantTimeouts(() -> {}), time);

  @ParameterizedTest
  @CsvSource({"400, 2, 100, true", "401, 2, 100, false", "500, 2, 0, true", "500, 3, 100, true"})
  void batchRunsOnlyIfItsWritesFitBesideThoseOfItsApp(
      int running, int app, int writes, boolean runs) {
    List<String> done = new ArrayList<>();

    Optional<Boolean> result =
        queue
            .run(APP, running, () -> queue.run(AppId.of(app), writes, () -> done.add("batch")))
            .orElseThrow();

    assertThat(result.isPresent()).isEqualTo(runs);
    assertThat(done).hasSize(runs ? 1 : 0);
  }

  @Test
  void refusedAndFailedBatchesReleaseTheirRoom() {
    assertThatThrownBy(
            () ->
                queue.run(
                    APP,
                    MAX_WRITES,
                    () -> queue.run(APP, 1, () -> "ran").orElseThrow(IllegalStateException::new)))
        .isInstanceOf(IllegalStateException.class);

    assertThat(queue.run(APP, MAX_WRITES, () -> "ran")).contains("ran");
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 1", "20, 0, 5", "1000, 0, 15", "1000, 10, 5", "1000, 60, 1"})
  void pauseGrowsWithTheAppsRefusalsAndShrinksWithTime(int refusals, int elapsed, int seconds) {
    for (int i = 0; i < refusals; i++) {
      queue.run(APP, MAX_WRITES, () -> queue.run(APP, 1, () -> "ran"));
    }
    time.advance(Duration.ofSeconds(elapsed));

    assertThat(queue.retryAfter(APP)).hasSeconds(seconds);
    assertThat(queue.retryAfter(AppId.of(3))).hasSeconds(1);
  }

  @ParameterizedTest
  @CsvSource({"0, 1000", "4, 1000", "5, 200"})
  void waitIsShortAfterRepeatedRefusals(int refusals, int millis) {
    List<Duration> waits = new ArrayList<>();
    BatchQueue observed = new BatchQueue(new FixedWaits(Duration.ZERO, waits::add), time);

    for (int i = 0; i <= refusals; i++) {
      observed.run(APP, MAX_WRITES, () -> observed.run(APP, 1, () -> "ran"));
    }

    assertThat(waits.get(refusals)).hasMillis(millis);
  }

  @Test
  void waitingBatchesRunInTheOrderOfTheirArrival() {
    Semaphore waits = new Semaphore(0);
    BatchQueue patient = new BatchQueue(new FixedWaits(DEADLINE, asked -> waits.release()), time);
    List<Integer> order = new ArrayList<>();
    List<CompletableFuture<?>> batches = new ArrayList<>();

    patient.run(
        APP,
        MAX_WRITES - 1,
        () -> {
          // The second would fit at once, but must not overtake the first.
          for (int writes : List.of(MAX_WRITES, 1)) {
            batches.add(
                CompletableFuture.runAsync(
                    () -> patient.run(APP, writes, () -> order.add(writes)), OwnThread.EXECUTOR));
            await().atMost(DEADLINE).until(waits::tryAcquire);
          }
          assertThat(patient.run(APP, 0, () -> order.size()))
              .as("a batch without writes overtakes them")
              .contains(0);
          return "ran";
        });

    assertThat(batches).allSatisfy(batch -> assertThat(batch).succeedsWithin(DEADLINE));
    assertThat(order).containsExactly(MAX_WRITES, 1);
  }

  /** Reports the time of each wait, and waits for {@code limit} instead. */
  private record FixedWaits(Duration limit, Consumer<Duration> asked) implements Scheduler {
    @Override
    public <T> T await(CompletableFuture<T> future, Duration time)
        throws InterruptedException, ExecutionException, TimeoutException {
      asked.accept(time);
      return future.get(limit.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
      throw new UnsupportedOperationException("this scheduler only waits");
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      throw new UnsupportedOperationException("this scheduler only waits");
    }

    @Override
    public Task start(Runnable task) {
      throw new UnsupportedOperationException("this scheduler only waits");
    }
  }
}
