package io.novakms.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Compares the client's CPU time per call in a burst of 2,000 threads with that of 8 threads. The
 * node is another process. The README has the command.
 */
final class BurstBenchmark {
  private static final int CALLS = 2000;

  private BurstBenchmark() {}

  /** Prints one line for each of three rounds, after one round of warm-up. */
  public static void main(String[] args) throws IOException {
    for (int round = 0; round <= 3; round++) {
      // A new node each time, so that no round finds the rate limit used up.
      try (DevNode node = new DevNode()) {
        NovaKms kms = node.direct().within(NovaKms.DEADLINE);
        Duration start = cpu();
        int failed = failures(kms, CALLS, 8);
        Duration steady = cpu().minus(start);
        failed += failures(kms, CALLS, CALLS);
        Duration burst = cpu().minus(start).minus(steady);
        if (round > 0) {
          System.out.printf(
              "CPU per call: %d us with 8 at once, %d us with %d at once, ratio %.2f; %d failed%n",
              steady.toNanos() / 1000 / CALLS,
              burst.toNanos() / 1000 / CALLS,
              CALLS,
              (double) burst.toNanos() / steady.toNanos(),
              failed);
        }
      }
    }
  }

  /** Derives {@code calls} keys in threads that start together, and returns how many failed. */
  static int failures(NovaKms kms, int calls, int threads) {
    AtomicInteger failed = new AtomicInteger();
    CompletableFuture<Void> start = new CompletableFuture<>();
    Runnable share =
        () -> {
          start.join();
          for (int i = 0; i < calls / threads; i++) {
            try {
              kms.derive("burst/" + i);
            } catch (NovaKmsException e) {
              failed.incrementAndGet();
            }
          }
        };
    List<CompletableFuture<Void>> all =
        Stream.generate(() -> CompletableFuture.runAsync(share, task -> new Thread(task).start()))
            .limit(threads)
            .toList();
    start.complete(null);
    all.forEach(CompletableFuture::join);
    return failed.get();
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
