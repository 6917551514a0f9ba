package io.novakms.disk;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Ticker;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * The one thread that reads and writes a group of files. Its tasks run in the order in which they
 * were submitted, so a write that completes late never replaces a newer one. Thread-safe.
 */
public final class FileLane {
  private static final System.Logger LOG = LogContext.logger("io.novakms.disk");

  private final String name;
  private final NodeFiles owner;
  private final Executor thread;
  private final Ticker ticker;
  private volatile Optional<Long> busySince = Optional.empty();

  // Guarded by the lock of this object.
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private Update replaceable;

  /** Whether the journal has to wait for an update. */
  public enum Order {
    /** The files only follow the node's progress, and may lag behind it. */
    ANY,
    /** The journal changes nothing until the update has ended, successfully or not. */
    BEFORE_JOURNAL
  }

  private static final class Update {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private Runnable write;
  }

  FileLane(String name, NodeFiles owner, Executor threads, Ticker ticker) {
    this.name = name;
    this.owner = owner;
    this.thread = new BoundedThreads(threads, 1);
    this.ticker = ticker;
  }

  /**
   * Returns the data directory, which only this lane's tasks may use.
   *
   * @throws java.util.NoSuchElementException if the node has none
   */
  public Disk directory() {
    return owner.directoryOfLanes();
  }

  /** Measures the use of a file beside the keystore. Only this lane's tasks may call it. */
  public <T> T besideKeystore(String suffix, DiskWork<T> work) throws IOException {
    return owner.besideKeystore(suffix, work);
  }

  /**
   * Submits a write, and returns at once. It replaces the preceding update if that has not begun,
   * so it must bring all of the lane's files up to date, and report its own failures.
   */
  public void update(Order order, Runnable write) {
    Update update;
    boolean isNew;
    synchronized (this) {
      isNew = replaceable == null;
      update = isNew ? new Update() : replaceable;
      update.write = write;
      replaceable = update;
      last = update.ended;
    }
    if (order == Order.BEFORE_JOURNAL) {
      owner.holdJournalUntil(update.ended);
    }
    if (isNew) {
      thread.execute(() -> run(() -> write(update), update.ended));
    }
  }

  private Void write(Update update) {
    try {
      begin(update).run();
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, name + " could not be written", e);
    }
    return null;
  }

  private synchronized Runnable begin(Update update) {
    if (replaceable == update) {
      replaceable = null;
    }
    return update.write;
  }

  /**
   * Does {@code work} after all earlier tasks, and waits for its result. The caller must hold no
   * lock.
   *
   * @throws DiskStalledException after {@link NodeFiles#TIME_LIMIT}, or at once if an earlier task
   *     has run for that long. Work that has begun still takes effect
   */
  public <T> T call(DiskWork<T> work) throws IOException {
    long limit = NodeFiles.TIME_LIMIT.toNanos();
    if (busySince.filter(start -> ticker.nanos() - start >= limit).isPresent()) {
      throw owner.stalled(name);
    }
    CompletableFuture<T> result = submit(work);
    if (!owner.endsWithin(NodeFiles.TIME_LIMIT, result) && result.cancel(false)) {
      throw owner.stalled(name);
    }
    return outcome(result);
  }

  /** Like {@link #call}, but waits for as long as the disk takes. Only for the disk's threads. */
  public <T> T callWithoutLimit(DiskWork<T> work) throws IOException {
    CompletableFuture<T> result = submit(work);
    owner.awaitEnd(result);
    return outcome(result);
  }

  /** Returns a future that completes when all tasks submitted so far have ended. */
  synchronized CompletableFuture<?> idle() {
    return last;
  }

  private <T> CompletableFuture<T> submit(DiskWork<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    synchronized (this) {
      replaceable = null;
      last = result;
    }
    thread.execute(() -> run(work, result));
    return result;
  }

  private <T> void run(DiskWork<T> work, CompletableFuture<T> result) {
    if (result.isCancelled()) {
      return;
    }
    busySince = Optional.of(ticker.nanos());
    try {
      result.complete(work.run());
    } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError e) {
      result.completeExceptionally(e);
    } finally {
      busySince = Optional.empty();
    }
  }

  private static <T> T outcome(CompletableFuture<T> result) throws IOException {
    try {
      return result.getNow(null);
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
