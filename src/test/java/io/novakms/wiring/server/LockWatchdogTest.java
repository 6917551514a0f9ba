package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.model.Scheduler;
import io.novakms.testing.LogLines;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockWatchdogTest {
  private static final Runnable END = () -> {};

  private final ManualTime time = new ManualTime();
  private final Later later = new Later();
  private final ReentrantLock lock = new ReentrantLock();
  private final Thread waiting =
      new Thread(
          () -> {
            lock.lock();
            lock.unlock();
          });
  private boolean mayEnd = true;

  /** Runs nothing by itself. */
  private static final class Later implements Scheduler {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private Optional<Runnable> started = Optional.empty();

    @Override
    public <T> T await(CompletableFuture<T> future, Duration limit) {
      throw new IllegalStateException("nothing is waited for");
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      tasks.add(task);
      return () -> {};
    }

    @Override
    public Task start(Runnable task) {
      started = Optional.of(task);
      return () -> {};
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }
  }

  @BeforeEach
  void leaveTheLockHeld() {
    lock.lock();
    waiting.start();
    await()
        .until(() -> lock.hasQueuedThread(waiting) && waiting.getState() == Thread.State.WAITING);
  }

  @AfterEach
  void release() throws InterruptedException {
    lock.unlock();
    waiting.join(Duration.ofSeconds(30).toMillis());
  }

  @Test
  void processEndsWhereAThreadWaitsForEverAfterAnOverflow() {
    watchdog(Optional.of(END)).note(new IllegalStateException(new StackOverflowError()), List::of);
    look();
    assertThat(later.started).isEmpty();

    time.advance(AbandonedLocks.FOR_EVER);
    look();

    assertThat(later.started).contains(END);
    assertThat(later.tasks).isEmpty();
  }

  @Test
  void processGoesOnUntilItMayEnd() {
    mayEnd = false;
    watchdog(Optional.of(END)).note(new StackOverflowError(), List::of);
    look();
    time.advance(AbandonedLocks.FOR_EVER);
    look();
    assertThat(later.started).isEmpty();

    mayEnd = true;
    look();

    assertThat(later.started).contains(END);
  }

  @Test
  void operatorIsToldOnceWhereTheProcessMayNeverEndItself() {
    try (LogLines log = new LogLines("io.novakms.node")) {
      watchdog(Optional.empty()).note(new StackOverflowError(), List::of);
      for (int i = 0; i < 3; i++) {
        look();
        time.advance(AbandonedLocks.FOR_EVER);
      }

      assertThat(log.lines())
          .filteredOn(line -> line.contains("Restart this server while another node serves"))
          .hasSize(1);
      assertThat(later.started).isEmpty();
    }
  }

  @Test
  void ordinaryFailureIsNoReasonToLook() {
    watchdog(Optional.of(END)).note(new NoClassDefFoundError(), List::of);

    assertThat(later.tasks).isEmpty();
  }

  private LockWatchdog watchdog(Optional<Runnable> end) {
    return new LockWatchdog(later, time, () -> mayEnd, end);
  }

  private void look() {
    later.tasks.remove().run();
  }
}
