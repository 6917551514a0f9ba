package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AbandonedLocksTest {
  private static final String WAITING = "waits for the lock";
  private static final long FOR_EVER = AbandonedLocks.FOR_EVER.toNanos();

  private final ReentrantLock lock = new ReentrantLock();
  private final Thread waiting = new Thread(this::lockForAMoment, WAITING);

  /** By the test's time, any other thread that waits for a moment would do so for ever. */
  private final AbandonedLocks locks = new AbandonedLocks(() -> new long[] {waiting.threadId()});

  @AfterEach
  void release() throws InterruptedException {
    if (lock.isHeldByCurrentThread()) {
      lock.unlock();
    }
    waiting.join(Duration.ofSeconds(30).toMillis());
  }

  @Test
  void threadThatWaitsForEverIsNamed() {
    holdUp();

    assertThat(locks.threadThatWaits(0)).isEmpty();
    assertThat(locks.threadThatWaits(FOR_EVER - 1)).isEmpty();
    assertThat(locks.threadThatWaits(FOR_EVER)).contains(WAITING);
  }

  @Test
  void threadThatGotTheLockIsNotNamed() throws InterruptedException {
    holdUp();
    locks.threadThatWaits(0);
    lock.unlock();
    waiting.join(Duration.ofSeconds(30).toMillis());

    assertThat(locks.threadThatWaits(FOR_EVER)).isEmpty();
  }

  private void holdUp() {
    lock.lock();
    waiting.start();
    await()
        .until(() -> lock.hasQueuedThread(waiting) && waiting.getState() == Thread.State.WAITING);
  }

  private void lockForAMoment() {
    lock.lock();
    lock.unlock();
  }
}
