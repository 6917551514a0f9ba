package io.novakms.wiring.server;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Locks of this process that threads wait for as if they were never released. For one thread at a
 * time.
 */
final class AbandonedLocks {
  /** Nothing that answers requests holds a lock for so long. */
  static final Duration FOR_EVER = Duration.ofMinutes(1);

  /**
   * Those of {@code java.util.concurrent.locks}; {@code synchronized} always ends with its block.
   */
  private static final String LOCKS = "java.util.concurrent.locks.Reentrant";

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Supplier<long[]> watched;
  private Map<Wait, Long> waits = Map.of();

  /** Looks only at the threads whose ids {@code watched} gives. */
  AbandonedLocks(Supplier<long[]> watched) {
    this.watched = watched;
  }

  /** One wait of a thread: it is over where the thread waited once more since. */
  private record Wait(long thread, long number, int lock) {}

  /**
   * Looks at the threads.
   *
   * @param now a monotonic time in nanoseconds
   * @return the name of a thread that has waited for one lock for {@link #FOR_EVER}, as far as
   *     former calls saw it
   */
  Optional<String> threadThatWaits(long now) {
    Map<Wait, Long> waiting = new HashMap<>();
    Optional<String> longest = Optional.empty();
    for (ThreadInfo thread : threads.getThreadInfo(watched.get())) {
      if (isForLock(thread)) {
        Wait wait =
            new Wait(
                thread.getThreadId(),
                thread.getWaitedCount(),
                thread.getLockInfo().getIdentityHashCode());
        long since = waits.getOrDefault(wait, now);
        waiting.put(wait, since);
        if (now - since >= FOR_EVER.toNanos()) {
          longest = Optional.of(thread.getThreadName());
        }
      }
    }
    waits = waiting;
    return longest;
  }

  private static boolean isForLock(ThreadInfo thread) {
    return Optional.ofNullable(thread)
        .map(ThreadInfo::getLockInfo)
        .map(LockInfo::getClassName)
        .filter(name -> name.startsWith(LOCKS))
        .isPresent();
  }
}
