package io.novakms.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Compares the client's CPU time per call in a burst of 2,000 threads with that of 8 threads. The
 * node is another process. The README has the command.
 *
 * <p>It reports the CPU time of this whole process twice: from the release of the waiting threads
 * until the last call returns, and including the start and the end of those threads.
 */
final class BurstBenchmark {
  private static final int CALLS = 2000;
  private static final int FEW = 8;

  private BurstBenchmark() {}

  /** What some calls cost, without and with the start and the end of the calling threads. */
  record Cost(Duration calls, Duration withThreads, int failures) {
    Cost plus(Cost other) {
      return new Cost(
          calls.plus(other.calls), withThreads.plus(other.withThreads), failures + other.failures);
    }
  }

  /** Prints the result. An optional argument replaces the default deadline, such as PT5M. */
  public static void main(String[] args) throws IOException, InterruptedException {
    try (DevNode node = new DevNode()) {
      NovaKms kms =
          node.direct().within(args.length > 0 ? Duration.parse(args[0]) : NovaKms.DEADLINE);
      // All phases together fit the node's default burst allowance of 6,000 requests.
      Cost warmUp = measure(kms, CALLS, FEW);
      Cost before = measure(kms, CALLS / 2, FEW);
      Cost burst = measure(kms, CALLS, CALLS);
      // Half of the steady calls follow the burst, so that the JIT compiler favours neither.
      Cost steady = before.plus(measure(kms, CALLS / 2, FEW));
      print("CPU per call", steady.calls(), burst.calls());
      print("With the start and end of the threads", steady.withThreads(), burst.withThreads());
      System.out.println(warmUp.plus(steady).plus(burst).failures() + " calls failed");
    }
  }

  /** Derives {@code calls} keys in {@code count} threads that are released together. */
  static Cost measure(NovaKms kms, int calls, int count) throws InterruptedException {
    AtomicInteger failed = new AtomicInteger();
    Duration[] marks = new Duration[2];
    Phaser barrier =
        new Phaser(count) {
          @Override
          protected boolean onAdvance(int phase, int parties) {
            marks[phase] = cpu();
            return false;
          }
        };
    Runnable share =
        () -> {
          barrier.arriveAndAwaitAdvance();
          for (int i = 0; i < calls / count; i++) {
            try {
              kms.derive("burst/" + i);
            } catch (RuntimeException e) {
              failed.incrementAndGet();
            }
          }
          barrier.arriveAndAwaitAdvance();
        };
    Duration start = cpu();
    List<Thread> threads = Stream.generate(() -> new Thread(share)).limit(count).toList();
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    return new Cost(marks[1].minus(marks[0]), cpu().minus(start), failed.get());
  }

  private static void print(String label, Duration steady, Duration burst) {
    System.out.printf(
        "%s: %d us with %d at once, %d us with %d at once, ratio %.2f%n",
        label,
        steady.toNanos() / 1000 / CALLS,
        FEW,
        burst.toNanos() / 1000 / CALLS,
        CALLS,
        (double) burst.toNanos() / steady.toNanos());
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }
}
