package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalException.Problem;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The journal under one master secret, from the moment it begins to be read until it is closed. */
final class JournalOpening {
  private static final Set<Problem> LASTING =
      EnumSet.of(Problem.DAMAGED, Problem.LATER, Problem.UNREADABLE);

  private final SecretHash hash;
  private final boolean isAfresh;
  private final Runnable nudged;
  private final CompletableFuture<Journal> done = new CompletableFuture<>();
  private volatile long records;
  private volatile boolean nudges;
  private volatile Throwable failure;
  private volatile InheritedJournals inherited;
  private volatile Journal journal;

  /**
   * One that was not begun.
   *
   * @param isAfresh whether the files that there are have to be set aside first
   * @param nudged called at the end where {@link #nudge} was called before
   */
  JournalOpening(SecretHash hash, boolean isAfresh, Runnable nudged) {
    this.hash = hash;
    this.isAfresh = isAfresh;
    this.nudged = nudged;
  }

  SecretHash hash() {
    return hash;
  }

  boolean isAfresh() {
    return isAfresh;
  }

  /**
   * Whether it failed for a reason that may be over now. To read all of a damaged journal again and
   * again is of no use.
   */
  boolean mayBeRepeated() {
    return failure != null
        && !(failure instanceof JournalException known && LASTING.contains(known.problem()));
  }

  /** Completes when the journal can be used; fails with the reason where it can't. */
  CompletableFuture<Journal> done() {
    return done.copy();
  }

  /** How many records were read by now. */
  long records() {
    return records;
  }

  /** Where this did not end yet, its end is to be told. */
  void nudge() {
    nudges = true;
  }

  /** The journal, where it can be used. */
  Optional<Journal> journal() {
    return Optional.ofNullable(journal);
  }

  /**
   * Reads the journal into {@code store}, and those of former wallets before it, and writes to it
   * what the store holds beside what it has. The store need not be empty: a former reading may have
   * failed halfway, and records that were set aside with their secret may include some that the
   * journal failed to write.
   *
   * @throws KmsException where it can't be used
   */
  Journal read(
      JournalSetup setup,
      Wallet self,
      MasterSecret secret,
      Succession succession,
      RecordsUnderSecret store,
      Scheduler scheduler) {
    inherited =
        isAfresh
            ? new InheritedJournals(setup, succession)
            : InheritedJournals.read(
                setup,
                new SegmentFiles(setup, self, secret),
                succession,
                change -> replay(change, store));
    // What others wrote is not in this node's journal yet.
    store.beginReplay();
    Journal read = Journal.open(setup, self, secret, change -> replay(change, store));
    try {
      new UnwrittenRecords(store, read, scheduler).write();
      return read;
    } catch (RuntimeException e) {
      read.close();
      throw e;
    }
  }

  private void replay(Change change, RecordsUnderSecret store) {
    store.replay(change.app(), change.record());
    records++;
  }

  void complete(Journal read) {
    journal = read;
    done.complete(read);
    end();
  }

  void fail(Throwable cause) {
    failure = cause;
    done.completeExceptionally(cause);
    end();
  }

  private void end() {
    if (nudges) {
      nudged.run();
    }
  }

  /** Closes the journal, once it was read; completes when that is done, and fails as it does. */
  CompletableFuture<Void> close(Executor executor) {
    return done.handleAsync(
            (read, failed) ->
                failed == null ? read.close() : CompletableFuture.<Void>completedFuture(null),
            executor)
        .thenCompose(closing -> closing);
  }

  /** Those of former wallets; there are none before {@link #journal} is there. */
  void tidyInherited(DataStore store) {
    inherited.tidy(store.under(hash));
  }

  /** What {@code store} holds, as the journal asks for it. */
  CurrentRecords held(DataStore store) {
    RecordsUnderSecret records = store.under(hash);
    return new CurrentRecords() {
      @Override
      public void ifCurrent(AppId app, DataRecord record, Runnable copy) {
        records.ifHeld(app, record, copy);
      }

      @Override
      public long journalBytes() {
        return EntryCodec.frameBytes(store.totals().records(), store.totals().contentBytes());
      }
    };
  }
}
