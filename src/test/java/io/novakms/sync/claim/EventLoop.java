package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Attempt;
import io.novakms.model.Scheduler;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A scheduler in virtual time, which passes only while the test's thread waits. Concurrent calls
 * have their own threads, but only one thread runs at a time, so every run has the same order.
 */
public final class EventLoop implements Scheduler {
  private static final int MAX_EVENTS = 20_000;

  public final ManualTime time = new ManualTime();

  private final Queue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::dueNanos).thenComparingInt(Event::number));
  private final Semaphore paused = new Semaphore(0);
  private int scheduled;

  /** Resumes the concurrent call that is running; null on the test's thread. */
  private Semaphore running;

  private record Event(long dueNanos, int number, Runnable task) {}

  /** Lets {@code span} pass, and runs the tasks that become due. */
  public void pass(Duration span) {
    waitFor(new CompletableFuture<>(), span);
  }

  /** Runs {@code call} until it first waits. The returned supplier awaits its outcome. */
  public <T> Supplier<T> concurrently(Supplier<T> call) {
    CompletableFuture<Attempt<T>> outcome = new CompletableFuture<>();
    start(() -> outcome.complete(Attempt.of(call)));
    return () -> {
      waitFor(outcome, Duration.ofMinutes(1));
      assertThat(outcome).isDone();
      return outcome.join().get();
    };
  }

  @Override
  public <T> T await(CompletableFuture<T> future, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    waitFor(future, limit);
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  @Override
  public void execute(Runnable task) {
    after(Duration.ZERO, task);
  }

  @Override
  public Task after(Duration delay, Runnable task) {
    if (++scheduled > MAX_EVENTS) {
      throw new AssertionError("tasks keep scheduling further tasks");
    }
    Event event = new Event(time.nanos() + Math.max(0, delay.toNanos()), scheduled, task);
    events.add(event);
    return () -> events.remove(event);
  }

  @Override
  public Task start(Runnable task) {
    Semaphore turn = new Semaphore(0);
    Thread thread =
        new Thread(
            () -> {
              turn.acquireUninterruptibly();
              try {
                task.run();
              } finally {
                paused.release();
              }
            });
    thread.setDaemon(true);
    thread.start();
    resume(turn);
    return thread::interrupt;
  }

  private void waitFor(CompletableFuture<?> future, Duration limit) {
    CompletableFuture<Boolean> over = future.handle((result, failure) -> true);
    after(limit, () -> over.complete(false));
    Semaphore turn = running;
    if (turn != null && !over.isDone()) {
      over.thenRunAsync(() -> resume(turn), this);
      paused.release();
      turn.acquireUninterruptibly();
    }
    while (!over.isDone()) {
      Event event = events.remove();
      time.advance(Duration.ofNanos(event.dueNanos() - time.nanos()));
      event.task().run();
    }
  }

  private void resume(Semaphore turn) {
    running = turn;
    turn.release();
    paused.acquireUninterruptibly();
    running = null;
  }
}
