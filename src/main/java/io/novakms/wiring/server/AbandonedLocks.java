package io.novakms.wiring.server;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  private record Wait(long thread, String name, long number, String lockClass, int lock) {}

  /**
   * Looks at the threads.
   *
   * @param now a monotonic time in nanoseconds
   * @param requests virtual threads. Java does not count their waits, but each serves one request
   * @return the name of a thread that has waited for one lock for {@link #FOR_EVER}, as far as
   *     former calls saw it
   */
  Optional<String> threadThatWaits(long now, List<Thread> requests) {
    Map<Wait, Long> former = waits;
    waits =
        Stream.concat(
                Stream.of(threads.getThreadInfo(watched.get())).flatMap(AbandonedLocks::waitOf),
                requests.stream().flatMap(AbandonedLocks::waitOf))
            .filter(wait -> wait.lockClass().startsWith(LOCKS))
            .collect(Collectors.toMap(wait -> wait, wait -> former.getOrDefault(wait, now)));
    return waits.keySet().stream()
        .filter(wait -> now - waits.get(wait) >= FOR_EVER.toNanos())
        .map(Wait::name)
        .findAny();
  }

  /** Takes null for a thread that has ended. */
  private static Stream<Wait> waitOf(ThreadInfo thread) {
    return Stream.ofNullable(thread == null ? null : thread.getLockInfo())
        .map(
            lock ->
                new Wait(
                    thread.getThreadId(),
                    thread.getThreadName(),
                    thread.getWaitedCount(),
                    lock.getClassName(),
                    lock.getIdentityHashCode()));
  }

  private static Stream<Wait> waitOf(Thread thread) {
    return Stream.ofNullable(LockSupport.getBlocker(thread))
        .map(
            lock ->
                new Wait(
                    thread.threadId(),
                    thread.getName(),
                    0,
                    lock.getClass().getName(),
                    System.identityHashCode(lock)));
  }
}
