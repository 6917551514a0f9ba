package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.UnixOperatingSystemMXBean;
import io.novakms.client.NovaKmsException.Unavailable;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls that time out or are interrupted at any moment leave no file and no thread behind. */
@Tag("soak")
class SoakIT {
  private static final int CALLS = 20_000;
  private static final int CALLERS = 8;

  /** Longer than the client keeps idle threads, and than either side keeps idle connections. */
  private static final Duration IDLE = Duration.ofMinutes(3);

  private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final LongAdder failures = new LongAdder();

  @AfterEach
  void stop() {
    callers.shutdownNow();
    timer.shutdownNow();
  }

  @Test
  void timeOutsAndInterruptsLeakNothing() throws Exception {
    try (DevNode node =
        new DevNode(
            "--set",
            "NONCE_RATE_LIMIT_PER_MINUTE=10000000",
            "--set",
            "RATE_LIMIT_PER_MINUTE=10000000")) {
      NovaKms kms = node.direct();
      byte[] key = kms.derive("p");
      run(kms, key, 100);
      long files = openFiles();
      int threads = Thread.activeCount();

      run(kms, key, CALLS - 100);

      Deadline idle = Deadline.in(IDLE);
      while ((openFiles() > files || Thread.activeCount() > threads) && !idle.hasPassed()) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
      System.out.printf(
          "%d of %d calls were cut short; files %d, then %d; threads %d, then %d%n",
          failures.sum(), CALLS, files, openFiles(), threads, Thread.activeCount());
      assertThat(openFiles()).isLessThanOrEqualTo(files);
      assertThat(Thread.activeCount()).isLessThanOrEqualTo(threads);
      assertThat(failures.sum()).isBetween(CALLS / 10L, CALLS * 9L / 10);
      assertThat(kms.derive("p")).isEqualTo(key);
    }
  }

  private void run(NovaKms kms, byte[] key, int calls) throws Exception {
    AtomicInteger left = new AtomicInteger(calls);
    Callable<Void> caller =
        () -> {
          // The limit follows the calls' latency, so that they end in every phase.
          double nanos = Duration.ofMillis(20).toNanos();
          while (left.getAndDecrement() > 0) {
            Duration limit =
                Duration.ofNanos(1 + ThreadLocalRandom.current().nextLong((long) (2 * nanos)));
            nanos *= succeeds(kms, key, limit) ? 0.9 : 1.1;
          }
          return null;
        };
    for (Future<Void> done :
        callers.invokeAll(Collections.nCopies(CALLERS, caller), 1, TimeUnit.HOURS)) {
      done.get();
    }
  }

  private boolean succeeds(NovaKms kms, byte[] key, Duration limit) {
    boolean isInterrupted = ThreadLocalRandom.current().nextBoolean();
    FutureTask<byte[]> call =
        new FutureTask<>(() -> (isInterrupted ? kms : kms.within(limit)).derive("p"));
    if (isInterrupted) {
      timer.schedule(() -> call.cancel(true), limit.toNanos(), TimeUnit.NANOSECONDS);
    }
    call.run();
    Thread.interrupted();
    Throwable failure = catchThrowable(() -> assertThat(call.get()).isEqualTo(key));
    if (failure != null) {
      assertThat(call.isCancelled() || failure.getCause() instanceof Unavailable)
          .as("%s", failure)
          .isTrue();
      failures.increment();
    }
    return failure == null;
  }

  private static long openFiles() {
    return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getOpenFileDescriptorCount();
  }
}
