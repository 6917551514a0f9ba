package io.novakms.disk;

import io.novakms.model.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Times file operations, and knows those that hang, are slow or have failed. Thread-safe. */
final class DiskMonitor {
  private static final Duration SLOW_SYNC = Duration.ofSeconds(1);
  private static final Duration SLOW_WINDOW = Duration.ofMinutes(1);

  /** A single slow sync is common on a healthy disk. */
  private static final int MIN_SLOW_SYNCS = 3;

  /** An operation has the time limit once for each such amount of data, and at least once. */
  private static final int BYTES_PER_TIME_LIMIT = 1 << 20;

  private static final Duration RECENT = Duration.ofSeconds(5);

  private final Ticker ticker;
  private final DiskListener listener;
  private final AtomicReference<Failure> lastFailure = new AtomicReference<>();

  // Guarded by the lock of this object. Both are in the order of their start.
  private final Deque<Operation> running = new ArrayDeque<>();
  private final Deque<SlowSync> slowSyncs = new ArrayDeque<>();

  /** Two running operations may be equal, and it then does not matter which of them ends. */
  private record Operation(DiskOperation kind, String file, long start, Duration limit) {}

  private record SlowSync(String file, long end, long nanos) {}

  DiskMonitor(Ticker ticker, DiskListener listener) {
    this.ticker = ticker;
    this.listener = listener;
  }

  /** Does {@code work} on the calling thread, and holds no lock meanwhile. */
  <T> T measure(DiskOperation kind, String file, DiskWork<T> work) throws IOException {
    return measure(kind, file, 0, work);
  }

  /** Measures {@code work} that moves up to {@code bytes}, for which a healthy disk needs time. */
  <T> T measure(DiskOperation kind, String file, long bytes, DiskWork<T> work) throws IOException {
    Duration limit = NodeFiles.TIME_LIMIT.multipliedBy(Math.max(1, bytes / BYTES_PER_TIME_LIMIT));
    Operation operation = begin(kind, file, limit);
    boolean hasFailed = true;
    try {
      T result = work.run();
      hasFailed = false;
      return result;
    } catch (IOException e) {
      if (kind == DiskOperation.WRITE || kind == DiskOperation.SYNC) {
        lastFailure.set(
            new Failure(kind.on(file) + " failed: " + DiskFault.reason(e), ticker.nanos()));
      }
      throw e;
    } finally {
      listener.ended(kind, end(operation), hasFailed);
    }
  }

  private synchronized Operation begin(DiskOperation kind, String file, Duration limit) {
    Operation operation = new Operation(kind, file, ticker.nanos(), limit);
    running.add(operation);
    return operation;
  }

  private synchronized long end(Operation operation) {
    running.remove(operation);
    long now = ticker.nanos();
    long nanos = now - operation.start();
    if (operation.kind() == DiskOperation.SYNC && nanos > SLOW_SYNC.toNanos()) {
      slowSyncs.addLast(new SlowSync(operation.file(), now, nanos));
      if (slowSyncs.size() > MIN_SLOW_SYNCS) {
        slowSyncs.removeFirst();
      }
    }
    return nanos;
  }

  /** Describes the oldest running operation that has exceeded its time limit. */
  synchronized Optional<String> stall() {
    for (Operation operation : running) {
      if (ticker.nanos() - operation.start() >= operation.limit().toNanos()) {
        return Optional.of(
            operation.kind().on(operation.file()) + NodeFiles.tooLong(operation.limit()));
      }
    }
    return Optional.empty();
  }

  /** Describes the latest slow sync, if there were several of them recently. */
  synchronized Optional<String> slowness() {
    if (slowSyncs.size() < MIN_SLOW_SYNCS
        || ticker.nanos() - slowSyncs.getFirst().end() > SLOW_WINDOW.toNanos()) {
      return Optional.empty();
    }
    SlowSync latest = slowSyncs.getLast();
    long millis = Duration.ofNanos(latest.nanos()).toMillis();
    return Optional.of(DiskOperation.SYNC.on(latest.file()) + " took " + millis + " ms");
  }

  /** Describes the latest write or sync that has failed. */
  Optional<String> lastFailure() {
    return Optional.ofNullable(lastFailure.get()).map(Failure::text);
  }

  /** Forgets the latest failure, unless it is so recent that the journal may not report it yet. */
  void works() {
    lastFailure.updateAndGet(
        last -> last != null && ticker.nanos() - last.at() < RECENT.toNanos() ? last : null);
  }

  private record Failure(String text, long at) {}
}
