package io.novakms.journal;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.store.Change;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.StoreWalk;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes the journal of a rotated master secret replace those of older generations, while the node
 * serves. It copies the records that the journal lacks, appends the completion mark, and deletes
 * the older journals once the mark is on the disk. Thread-safe.
 */
final class JournalRewrite {

  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  /** Where the records of the older journals are when the new one is opened. */
  enum Source {
    /** In the new journal, if there are any. */
    JOURNAL,
    /** In the store, from which they have to be copied. */
    STORE,
    /** At other members, because the older journals were not read. */
    MEMBERS
  }

  private final Source source;
  private final Journal journal;
  private final RecordsUnderSecret store;
  private final UnwrittenRecords copies;
  private final OlderJournals older;
  private final JournalParts parts;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile boolean isOver;

  // Used by one run at a time.
  private final StoreWalk walk;
  private List<Change> slice = List.of();
  private String problem;

  /** Creates a rewrite; every later change of {@code store} must go to {@code journal}. */
  JournalRewrite(
      JournalParts parts,
      Source source,
      Journal journal,
      RecordsUnderSecret store,
      OlderJournals older) {
    this.source = source;
    this.journal = journal;
    this.store = store;
    this.copies = new UnwrittenRecords(store, journal, parts.scheduler());
    this.older = older;
    this.parts = parts;
    this.walk = store.walk();
  }

  /** Starts or resumes the work on a thread of the disk, unless it is running or over. */
  void advance() {
    if (!isOver && isRunning.compareAndSet(false, true)) {
      try {
        parts.setup().executor().execute(this::run);
      } catch (RejectedExecutionException e) {
        isRunning.set(false);
      }
    }
  }

  private void run() {
    try {
      if (!journal.isRewritten()
          && (source != Source.MEMBERS || parts.incarnations().hasCaughtUp())) {
        copy();
        mark();
      }
      isOver = journal.isRewritten() && older.delete();
    } catch (KmsException e) {
      report("the journal is not yet rewritten under the new key: " + e.getMessage(), null);
    } catch (IOException e) {
      report("the journal from before the rotation cannot be deleted; check the disk", e);
    } finally {
      isRunning.set(false);
    }
  }

  private void copy() {
    // A slice that failed is written again; a record that is there twice does no harm.
    copies.write(slice);
    while (source == Source.STORE && walk.hasNext()) {
      slice = walk.next();
      copies.write(slice);
    }
    slice = List.of();
  }

  private void mark() {
    // A store that was set aside looks empty.
    store.requireOpen();
    // The mark lets a restart continue the last incarnation in the journal, so that must be this
    // one.
    copies.await(parts.incarnations().keepIn(journal::append));
    copies.await(journal.markRewritten());
    LOG.log(Level.INFO, "the journal is complete under the newest generation of the master secret");
  }

  /** Logs a problem once, although the work is tried again every second. */
  private void report(String message, Throwable cause) {
    if (!message.equals(problem)) {
      problem = message;
      LOG.log(Level.WARNING, message, cause);
    }
  }
}
