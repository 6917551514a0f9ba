package io.novakms.caller;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * The pauses between the rounds of one call, in each of which all nodes failed. Not thread-safe.
 */
final class Pauses {
  /** Longer than a rate limit's bucket takes to fill, and shorter than a write may be repeated. */
  static final Duration DEADLINE = Duration.ofMinutes(2);

  private static final int MAX_ROUNDS_IN_OUTAGE = 3;
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final int MAX_DOUBLINGS = 3;
  private static final double MAX_SPREAD = 1.25;

  private final Ticker ticker;
  private final Predicate<Duration> sleep;
  private final Runnable onBusy;
  private final long end;
  private int roundsInOutage;
  private int busyRounds;

  /**
   * Starts the call's time.
   *
   * @param limit the time after which no pause for a busy node may end
   * @param sleep returns false if it was interrupted
   * @param onBusy runs before each such pause
   */
  Pauses(Duration limit, Ticker ticker, Predicate<Duration> sleep, Runnable onBusy) {
    this.ticker = ticker;
    this.sleep = sleep;
    this.onBusy = onBusy;
    this.end = ticker.nanos() + Math.min(limit.toNanos(), DEADLINE.toNanos());
  }

  /**
   * Waits before another round, if that may help. A busy node is awaited until the deadline. A node
   * that is closed or lacks its majority gets a few rounds, because that may last for hours.
   *
   * @param failures the latest failure of each node
   * @return false, without a pause, if the call must end
   */
  boolean await(Collection<CallException> failures) {
    Optional<Duration> asked =
        failures.stream()
            .filter(Pauses::isBusy)
            .map(failure -> failure.retryAfter().orElse(MIN_PAUSE))
            .min(Comparator.naturalOrder());
    if (asked.isEmpty()) {
      return failures.stream().anyMatch(failure -> failure.status() == 503)
          && ++roundsInOutage < MAX_ROUNDS_IN_OUTAGE
          && sleep.test(MIN_PAUSE);
    }
    // A node names the pause for one request, but a write may need a read before it.
    long leastMs = MIN_PAUSE.toMillis() << Math.min(busyRounds++, MAX_DOUBLINGS);
    // The commands of a fleet must not all return at the same moment.
    double spread = ThreadLocalRandom.current().nextDouble(1, MAX_SPREAD);
    Duration pause = Duration.ofMillis((long) (Math.max(asked.get().toMillis(), leastMs) * spread));
    if (pause.compareTo(Duration.ofNanos(end - ticker.nanos())) >= 0) {
      return false;
    }
    onBusy.run();
    return sleep.test(pause);
  }

  /** Sleeps, and returns false if the thread was interrupted. */
  static boolean sleep(Duration pause) {
    try {
      Thread.sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean isBusy(CallException failure) {
    return failure.status() == 429
        || failure.status() == 503
            && failure.retryAfter().isPresent()
            && !failure.code().equals("undecided");
  }
}
