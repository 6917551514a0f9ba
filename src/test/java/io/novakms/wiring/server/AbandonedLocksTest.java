package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

    assertThat(locks.threadThatWaits(0, List.of())).isEmpty();
    assertThat(locks.threadThatWaits(FOR_EVER - 1, List.of())).isEmpty();
    assertThat(locks.threadThatWaits(FOR_EVER, List.of())).contains(WAITING);
  }

  @Test
  void virtualThreadIsNamedOnlyIfItWaitsForALock() {
    lock.lock();
    Thread stuck = Thread.ofVirtual().name(WAITING).start(this::lockForAMoment);
    CompletableFuture<Void> members = new CompletableFuture<>();
    Thread patient = Thread.startVirtualThread(members::join);
    List<Thread> both = List.of(patient, stuck);
    await().until(() -> both.stream().allMatch(one -> one.getState() == Thread.State.WAITING));

    assertThat(locks.threadThatWaits(0, both)).isEmpty();
    assertThat(locks.threadThatWaits(FOR_EVER, both)).contains(WAITING);
    assertThat(locks.threadThatWaits(FOR_EVER, List.of(patient))).isEmpty();
    members.complete(null);
  }

  @Test
  void threadThatGotTheLockIsNotNamed() throws InterruptedException {
    holdUp();
    locks.threadThatWaits(0, List.of());
    lock.unlock();
    waiting.join(Duration.ofSeconds(30).toMillis());

    assertThat(locks.threadThatWaits(FOR_EVER, List.of())).isEmpty();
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
