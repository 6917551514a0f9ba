package io.novakms.sync.push;

import io.novakms.model.AppId;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the writes that the batches of one app have in progress. Further batches wait in the order
 * of their arrival. Thread-safe.
 *
 * <p>A busy node that began every batch would replicate none of them in time. The clients would
 * retry them all, and a retry needs a claim, which makes the node busier still.
 *
 * <p>A refusal costs CPU time too. Each one therefore lengthens the pause that the app's clients
 * are asked for, and the pause shrinks as time passes. A long pause shows a lasting overload, in
 * which batches wait only briefly, because a long wait would make all of them late.
 */
public final class BatchQueue {
  /** The records of one push, with the default {@code SYNC_BATCH_SIZE}. */
  static final int MAX_WRITES = 500;

  /** Half of the time within which a first attempt must be stored to need no claim. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private static final Duration MAX_WAIT_IN_OVERLOAD = Duration.ofMillis(200);

  private static final Duration PAUSE_PER_REFUSAL = Duration.ofMillis(250);

  /** Half of the clients' default time limit for a call. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(15);

  private final Scheduler scheduler;
  private final Ticker ticker;

  /** The apps with batches in progress or a pause. Guarded by this object's lock. */
  private final Map<AppId, AppQueue> queues = new HashMap<>();

  private record Batch(int writes, CompletableFuture<Void> turn) {}

  private final class AppQueue {
    /** The running batches, followed by the waiting ones. */
    private final List<Batch> batches = new ArrayList<>();

    private long pauseEndNanos = ticker.nanos();
  }

  BatchQueue(Scheduler scheduler, Ticker ticker) {
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /**
   * Runs {@code work} on the calling thread, once the app's earlier batches leave room for it.
   *
   * @param writes the number of its puts and deletions. A batch without any never waits
   * @return its result; empty if it did not start, because there was no room in time
   */
  public <T> Optional<T> run(AppId app, int writes, Supplier<T> work) {
    if (writes == 0) {
      return Optional.of(work.get());
    }
    Batch batch = new Batch(writes, new CompletableFuture<>());
    try {
      start(add(app, batch));
      if (!batch.turn().isDone()) {
        Waits.atMost(maxWait(app), batch.turn(), scheduler);
      }
      return batch.turn().isDone() ? Optional.of(work.get()) : Optional.empty();
    } finally {
      start(remove(app, batch));
    }
  }

  /** Returns how long a refused client of {@code app} should pause: 1 to 15 whole seconds. */
  public Duration retryAfter(AppId app) {
    return Duration.ofSeconds(Math.max(1, Math.round(pauseNanos(app) / 1e9)));
  }

  private synchronized long pauseNanos(AppId app) {
    AppQueue queue = queues.get(app);
    return queue == null ? 0 : Math.max(0, queue.pauseEndNanos - ticker.nanos());
  }

  private synchronized List<Batch> add(AppId app, Batch batch) {
    AppQueue queue = queues.computeIfAbsent(app, _ -> new AppQueue());
    queue.batches.add(batch);
    return withinLimit(queue.batches);
  }

  private Duration maxWait(AppId app) {
    boolean isOverloaded = pauseNanos(app) > MAX_WAIT.toNanos();
    return isOverloaded ? MAX_WAIT_IN_OVERLOAD : MAX_WAIT;
  }

  private synchronized List<Batch> remove(AppId app, Batch batch) {
    AppQueue queue = queues.get(app);
    queue.batches.remove(batch);
    if (!batch.turn().isDone()) {
      long pause = Math.min(pauseNanos(app) + PAUSE_PER_REFUSAL.toNanos(), MAX_PAUSE.toNanos());
      queue.pauseEndNanos = ticker.nanos() + pause;
    }
    if (queue.batches.isEmpty() && pauseNanos(app) == 0) {
      queues.remove(app);
    }
    return withinLimit(queue.batches);
  }

  private static List<Batch> withinLimit(List<Batch> queue) {
    List<Batch> first = new ArrayList<>();
    int writes = 0;
    for (Batch batch : queue) {
      writes += batch.writes();
      if (writes > MAX_WRITES) {
        break;
      }
      first.add(batch);
    }
    return first;
  }

  private static void start(List<Batch> batches) {
    batches.forEach(batch -> batch.turn().complete(null));
  }
}
