package io.novakms.simulation;

import java.time.Duration;
import java.util.function.Consumer;

/** Checks that the traffic between nodes comes to rest once calls and faults have ended. */
final class IdleTraffic {
  private static final Duration WINDOW = Duration.ofSeconds(30);

  /** Covers the probes and the comparisons of equal stores that one node sends to another. */
  private static final long MAX_BYTES_PER_PAIR = 30_000;

  private IdleTraffic() {}

  /**
   * Lets time pass until one window is quiet.
   *
   * @return whether that happened within {@code patience}
   */
  static boolean isReached(Lines lines, int nodes, Consumer<Duration> pass, Duration patience) {
    for (long windows = patience.dividedBy(WINDOW); windows > 0; windows--) {
      long before = lines.bytes();
      pass.accept(WINDOW);
      if (lines.bytes() - before <= MAX_BYTES_PER_PAIR * nodes * (nodes - 1)) {
        return true;
      }
    }
    return false;
  }
}
