package io.novakms.journal;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.JournalStatus.State;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Maintains the journal in use once a second: compacts it, appends the node's incarnation, logs
 * changes of its state, and heals it after a failure. Thread-safe.
 */
final class JournalMaintenance {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** How much is cleaned in each interval at most. */
  private static final long CLEANED_BYTES = JournalSetup.SEGMENT_BYTES;

  private final Supplier<JournalOpening> current;
  private final JournalParts parts;
  private final Consumer<JournalOpening> heal;
  private final Consumer<JournalOpening> vanished;
  private final BooleanSupplier isLost;
  private volatile boolean ended;
  private volatile int damagedFiles;
  private boolean begun;

  // For the one thread that maintains.
  private final HealingPauses pauses = new HealingPauses();
  private Journal last;
  private boolean isReplaced;
  private boolean isCounted;
  private State reported = State.OPEN;

  /**
   * One that did not begin.
   *
   * @param current the journal that was opened last; it is left alone while the log does not write
   *     to it
   * @param heal tries once to replace a journal that has failed
   * @param vanished is told that the files of the journal were removed or replaced
   * @param isLost whether the node waits for a lost journal
   */
  JournalMaintenance(
      Supplier<JournalOpening> current,
      JournalParts parts,
      Consumer<JournalOpening> heal,
      Consumer<JournalOpening> vanished,
      BooleanSupplier isLost) {
    this.current = current;
    this.parts = parts;
    this.heal = heal;
    this.vanished = vanished;
    this.isLost = isLost;
  }

  /** Begins, once there is a journal; further calls do nothing. */
  synchronized void begin() {
    if (!begun) {
      begun = true;
      again();
    }
  }

  /** The node ends. */
  void end() {
    ended = true;
  }

  private void again() {
    if (!ended) {
      parts.scheduler().after(INTERVAL, this::handOn);
    }
  }

  private void handOn() {
    try {
      parts.setup().executor().execute(this::run);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "the node is stopping: maintenance of its journal has ended");
    }
  }

  private void run() {
    try {
      JournalOpening now = current.get();
      if (now.journal().isPresent()) {
        // Before the log is asked: where the store is another one by then, this one is closed.
        CurrentRecords held = now.held();
        now.journal().filter(parts.log()::isOf).ifPresent(journal -> maintain(now, journal, held));
      }
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "the master secret has changed in the meantime: {0}", e.getMessage());
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "the maintenance of the journal failed", e);
    } finally {
      again();
    }
  }

  private void maintain(JournalOpening opening, Journal journal, CurrentRecords held) {
    if (journal != last) {
      last = journal;
      reported = State.OPEN;
      isReplaced = false;
      isCounted = false;
    }
    countDamagedFiles();
    if (!isReplaced && opening.replacement().isEmpty()) {
      noticeRemoval(opening, journal);
    }
    if (journal.failure().isEmpty()) {
      // An inherited journal must stay while its missing files may be put back.
      if (!isLost.getAsBoolean()) {
        opening.tidyInherited();
      }
      compact(journal, held);
      opening.advanceRewrite();
      parts.incarnations().goesOn();
      journal.failIfDecayed(held);
    }
    logStatus(journal.status());
    if (journal.failure().isEmpty()) {
      pauses.healthy();
    } else if (pauses.isDue()) {
      heal.accept(opening);
    }
  }

  /** Returns how many files of damaged journals are set aside. Does no I/O. */
  int damagedFiles() {
    return damagedFiles;
  }

  /** Only the opening of a journal adds such files, so a count of 0 needs no further listing. */
  private void countDamagedFiles() {
    try {
      if (!isCounted || damagedFiles > 0) {
        damagedFiles = FormerFiles.countDamaged(parts.setup().disk());
        isCounted = true;
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "the files that were set aside could not be counted", e);
    }
  }

  private void noticeRemoval(JournalOpening opening, Journal journal) {
    if (journal.hasVanished()) {
      isReplaced = true;
      journal.failAsReplaced();
      vanished.accept(opening);
    }
  }

  private void compact(Journal journal, CurrentRecords held) {
    // Twice this age leaves a quarter of a retention period for the compaction itself.
    long maxAgeMs = parts.store().limits().tombstoneRetention().toMillis() / 8 * 7;
    // The lost segments may be copied back, and would be deleted if their numbers were released.
    journal.maintain(held, CLEANED_BYTES, isLost.getAsBoolean() ? Long.MAX_VALUE : maxAgeMs);
  }

  /** Logs a change for the worse, and its end, once. */
  private void logStatus(JournalStatus status) {
    if (status.state() != reported && !ended) {
      reported = status.state();
      LOG.log(
          reported == State.OPEN ? Level.INFO : Level.ERROR,
          "{0}",
          status.problem().orElse("the journal takes records again"));
    }
  }
}
