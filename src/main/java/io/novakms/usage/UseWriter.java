package io.novakms.usage;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.secret.VerifiedSecret;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Moves this process's notes into the replicated records, without holding a thread. Notes that
 * could not be written stay in memory for the next pass. Thread-safe.
 */
public final class UseWriter {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private static final long PAUSE_AFTER_FAILURE_NANOS = Duration.ofMinutes(1).toNanos();

  /** The pause after a write, which limits an app's traffic to 250 bytes a second. */
  private static final long PAUSE_NANOS_PER_BYTE = Duration.ofMillis(4).toNanos();

  private final UseNotes notes;
  private final UseRecords records;
  private final LongSupplier latestChange;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final Map<AppId, Long> pausedUntil = new ConcurrentHashMap<>();
  private final AtomicLong writtenUpTo = new AtomicLong();

  // Guarded by the lock of this object. Passes run one after another, and never fail.
  private CompletableFuture<Void> latestPass = CompletableFuture.completedFuture(null);
  private boolean isLatestPassWhole;

  /**
   * Creates a writer.
   *
   * @param latestChange returns the position of the latest change of this node's store
   */
  public UseWriter(
      UseNotes notes,
      UseRecords records,
      LongSupplier latestChange,
      Scheduler scheduler,
      Ticker ticker) {
    this.notes = notes;
    this.records = records;
    this.latestChange = latestChange;
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /** Starts to write the notes of the apps whose pause is over, unless a pass is running. */
  synchronized void writeDue(VerifiedSecret secret) {
    if (latestPass.isDone()) {
      notes.forgetWritten();
      long now = ticker.nanos();
      pausedUntil.values().removeIf(end -> end - now <= 0);
      start(
          secret, notes.unwritten().stream().filter(app -> !pausedUntil.containsKey(app)).toList());
      isLatestPassWhole = false;
    }
  }

  /** Starts to write all notes, and returns a future that completes when the attempt has ended. */
  synchronized CompletableFuture<Void> writeAll(VerifiedSecret secret) {
    if (latestPass.isDone() || !isLatestPassWhole) {
      start(secret, notes.unwritten());
      isLatestPassWhole = true;
    }
    return latestPass.copy();
  }

  /** Returns whether this node's store has all notes. */
  boolean hasWrittenAll() {
    return notes.unwritten().isEmpty();
  }

  /** Returns a position of this node's changes that includes every written note. */
  long writtenUpTo() {
    return writtenUpTo.get();
  }

  private void start(VerifiedSecret secret, List<AppId> apps) {
    if (!apps.isEmpty()) {
      latestPass =
          latestPass
              .thenComposeAsync(done -> writeEach(secret, records.batch(secret), apps), scheduler)
              .exceptionally(UseWriter::logged);
    }
  }

  /** Writes one app at a time, because budgets and locks wait in the same queue of claims. */
  private CompletableFuture<Void> writeEach(
      VerifiedSecret secret, UseRecords.Batch batch, List<AppId> apps) {
    CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
    for (AppId app : apps) {
      chain =
          chain
              .thenComposeAsync(done -> write(secret, batch, app), scheduler)
              .exceptionally(failure -> failed(app, failure));
    }
    return chain;
  }

  private CompletableFuture<Void> write(VerifiedSecret secret, UseRecords.Batch batch, AppId app) {
    return notes
        .copy(app)
        .map(
            copy ->
                batch
                    .merge(app, copy.use())
                    .thenRunAsync(() -> wrote(secret, app, copy), scheduler))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private void wrote(VerifiedSecret secret, AppId app, UseNotes.Copy copy) {
    writtenUpTo.accumulateAndGet(latestChange.getAsLong(), Math::max);
    notes.written(app, copy);
    pausedUntil.put(app, ticker.nanos() + records.storedBytes(secret, app) * PAUSE_NANOS_PER_BYTE);
  }

  private Void failed(AppId app, Throwable failure) {
    pausedUntil.put(app, ticker.nanos() + PAUSE_AFTER_FAILURE_NANOS);
    return logged(failure);
  }

  private static Void logged(Throwable failure) {
    LOG.log(Level.DEBUG, "the use of keys will be written later: {0}", failure.getMessage());
    return null;
  }
}
