package io.novakms.journal;

import io.novakms.journal.JournalException.Problem;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.store.Change;
import io.novakms.store.RecordsUnderSecret;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Writes to a journal that was just read what its store holds beside that. Whoever asks whether all
 * that is held is on the disk has to be told the truth. And cleaning keeps only what is held: of
 * two records that were joined it would lose both, and of one that was replaced in memory only, the
 * last that there is.
 *
 * @param store the store into which {@code journal} was replayed
 */
record UnwrittenRecords(RecordsUnderSecret store, Journal journal, Scheduler scheduler) {
  private static final long MOST_PENDING_BYTES = 1 << 20;
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /**
   * Writes those of {@code changes} that the store still holds, and waits until they are on disk.
   *
   * @throws KmsException if the journal does not take all of them in time
   */
  void write(List<Change> changes) {
    long pendingBytes = 0;
    for (Change change : changes) {
      append(change);
      pendingBytes += change.record().chargedBytes();
      if (pendingBytes > MOST_PENDING_BYTES) {
        pendingBytes = 0;
        await(journal.durable());
      }
    }
    if (pendingBytes > 0) {
      await(journal.durable());
    }
  }

  /** Waits for a result of the journal, and throws as {@link #write} does. */
  void await(CompletableFuture<Void> durable) {
    if (!endsWithin(LONGEST_WAIT, durable)) {
      throw tooSlow(null);
    }
  }

  /** The journal may have to make its next segment first. */
  private void append(Change change) {
    Runnable copy = () -> journal.append(change.app(), change.record());
    for (long pauses = LONGEST_WAIT.dividedBy(PAUSE); pauses > 0; pauses--) {
      try {
        store.ifHeld(change.app(), change.record(), copy);
        return;
      } catch (JournalException e) {
        if (e.problem() != Problem.BUSY) {
          throw e;
        }
      }
      endsWithin(PAUSE, new CompletableFuture<>());
    }
    throw tooSlow(null);
  }

  private boolean endsWithin(Duration time, CompletableFuture<Void> durable) {
    try {
      scheduler.await(durable, time);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KmsException known
          ? known
          : new IllegalStateException("the journal failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw tooSlow(e);
    }
  }

  private static KmsException tooSlow(InterruptedException cause) {
    return new KmsException(Kind.UNAVAILABLE, "the disk of this node's journal is too slow", cause);
  }
}
