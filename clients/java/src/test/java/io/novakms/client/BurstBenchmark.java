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

  /** Prints the result. An optional argument replaces the default deadline, such as PT5M. */
  public static void main(String[] args) throws IOException {
    try (DevNode node = new DevNode()) {
      NovaKms kms =
          node.direct().within(args.length > 0 ? Duration.parse(args[0]) : NovaKms.DEADLINE);
      // All phases together fit the node's default burst allowance of 6,000 requests.
      int failed = failures(kms, CALLS, 8);
      Duration start = cpu();
      failed += failures(kms, CALLS / 2, 8);
      Duration burstStart = cpu();
      failed += failures(kms, CALLS, CALLS);
      Duration burst = cpu().minus(burstStart);
      // Half of the steady calls follow the burst, so that the JIT compiler favours neither.
      failed += failures(kms, CALLS / 2, 8);
      Duration steady = cpu().minus(start).minus(burst);
      System.out.printf(
          "CPU per call: %d us with 8 at once, %d us with %d at once, ratio %.2f; %d failed%n",
          steady.toNanos() / 1000 / CALLS,
          burst.toNanos() / 1000 / CALLS,
          CALLS,
          (double) burst.toNanos() / steady.toNanos(),
          failed);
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
