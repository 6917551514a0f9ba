package io.novakms.sync.push;

import io.novakms.model.AppId;
import io.novakms.model.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Limits the writes that the batches of one app have in progress. Further batches wait in the order
 * of their arrival. Thread-safe.
 *
 * <p>A busy node that began every batch would replicate none of them in time. The clients would
 * retry them all, and a retry needs a claim, which makes the node busier still.
 */
public final class BatchQueue {
  /** The records of one push, with the default {@code SYNC_BATCH_SIZE}. */
  static final int MAX_WRITES = 500;

  /** Half of the time within which a first attempt must be stored to need no claim. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final Scheduler scheduler;

  /** Each app's running batches, followed by its waiting ones. Guarded by this object's lock. */
  private final Map<AppId, List<Batch>> queues = new HashMap<>();

  private record Batch(int writes, CompletableFuture<Void> turn) {}

  BatchQueue(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Runs {@code work} on the calling thread, once the app's earlier batches leave room for it.
   *
   * @param writes the number of its puts and deletions. A batch without any never waits
   * @return its result; empty if it did not start, because there was no room within a second
   */
  public <T> Optional<T> run(AppId app, int writes, Supplier<T> work) {
    if (writes == 0) {
      return Optional.of(work.get());
    }
    Batch batch = new Batch(writes, new CompletableFuture<>());
    try {
      start(add(app, batch));
      return awaitTurn(batch) ? Optional.of(work.get()) : Optional.empty();
    } finally {
      start(remove(app, batch));
    }
  }

  private synchronized List<Batch> add(AppId app, Batch batch) {
    List<Batch> queue = queues.computeIfAbsent(app, id -> new ArrayList<>());
    queue.add(batch);
    return withinLimit(queue);
  }

  private synchronized List<Batch> remove(AppId app, Batch batch) {
    List<Batch> queue = queues.get(app);
    queue.remove(batch);
    if (queue.isEmpty()) {
      queues.remove(app);
    }
    return withinLimit(queue);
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

  private boolean awaitTurn(Batch batch) {
    try {
      if (!batch.turn().isDone()) {
        scheduler.await(batch.turn(), MAX_WAIT);
      }
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
