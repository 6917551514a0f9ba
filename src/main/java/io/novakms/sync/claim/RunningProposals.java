package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.model.DoublingDelay;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the upkeep of claims which open proposals to leave alone. It would otherwise overtake a
 * proposal that is still in flight, and would repeat one that keeps failing at every tick.
 * Thread-safe.
 */
final class RunningProposals {
  private static final DoublingDelay BACK_OFF =
      new DoublingDelay(Duration.ofSeconds(2), Duration.ofMinutes(1));

  private final Ticker ticker;

  // Guarded by the lock of this object.
  private final Map<RecordKey, Attempts> byKey = new HashMap<>();

  private static final class Attempts {
    private final Set<CompletableFuture<?>> running = new HashSet<>();
    private int failures;
    private long dueAt;
  }

  RunningProposals(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Notes that this node proposes something for {@code key} until {@code operation} ends. */
  synchronized void proposing(RecordKey key, CompletableFuture<?> operation) {
    if (byKey.computeIfAbsent(key, none -> new Attempts()).running.add(operation)) {
      operation.whenComplete((decided, failure) -> ended(key, operation, failure == null));
    }
  }

  private synchronized void ended(
      RecordKey key, CompletableFuture<?> operation, boolean isDecided) {
    Attempts attempts = byKey.get(key);
    attempts.running.remove(operation);
    if (!isDecided) {
      attempts.dueAt = ticker.nanos() + BACK_OFF.after(attempts.failures++).toNanos();
    } else if (attempts.running.isEmpty()) {
      byKey.remove(key);
    }
  }

  /** Returns those of the {@code open} keys that are due, and forgets old failures. */
  synchronized List<RecordKey> due(List<RecordKey> open) {
    long now = ticker.nanos();
    byKey
        .values()
        .removeIf(one -> one.running.isEmpty() && now - one.dueAt > BACK_OFF.max().toNanos());
    return open.stream().filter(key -> isDue(byKey.get(key), now)).toList();
  }

  private static boolean isDue(Attempts attempts, long now) {
    return attempts == null || attempts.running.isEmpty() && now - attempts.dueAt >= 0;
  }
}
