package io.novakms.node;

import io.novakms.disk.DiskState;
import io.novakms.disk.DiskStatus;
import io.novakms.journal.JournalStatus;
import io.novakms.journal.NodeJournal;
import io.novakms.journal.RewriteState;
import java.util.Optional;

/**
 * The node's journal at one moment.
 *
 * @param state whether it takes records
 * @param journal the rest; empty where it is off, or not open
 * @param rewrite whether it has been rewritten under the newest generation; empty if it is off
 * @param disk the condition of the disk, which has the files beside the keystore even without a
 *     journal
 * @param damagedFiles how many files of damaged journals are still set aside
 */
public record JournalSnapshot(
    State state,
    Optional<JournalStatus> journal,
    Optional<RewriteState> rewrite,
    DiskStatus disk,
    int damagedFiles) {
  /** Whether a journal takes records. */
  public enum State {
    /** None is kept: {@code KMS_DATA_DIR} is {@code none}. */
    OFF,
    /** It is not open: not read yet, or not usable. */
    NOT_OPEN,
    /** It does. */
    OPEN,
    /** Not until there is room on the disk. */
    FULL,
    /** Not until the disk makes files again. */
    NO_SEGMENT,
    /** Not until the node has written a new journal, because the disk failed to write. */
    FAILED
  }

  /** Whether records can be stored: also where no journal is kept. */
  public boolean takesRecords() {
    return state == State.OFF || state == State.OPEN && !disk.isStalled();
  }

  /** Returns what is wrong with the journal, or was wrong with the one that it has replaced. */
  public Optional<String> problem() {
    Optional<String> damage = disk.cause().filter(_ -> disk.state() == DiskState.DAMAGED);
    String replaced = "a damaged journal was replaced, and its files are kept as former-*";
    return journal
        .flatMap(JournalStatus::problem)
        .or(() -> damage.map("damaged: "::concat))
        .or(() -> Optional.of(replaced).filter(_ -> damagedFiles > 0));
  }

  /** Returns what {@code journal} knows about its disk. */
  public static DiskStatus diskStatusOf(NodeJournal journal) {
    DiskState state =
        switch (journal.status().map(JournalStatus::state).orElse(JournalStatus.State.OPEN)) {
          case FULL -> DiskState.FULL;
          case NO_SEGMENT, FAILED -> DiskState.FAILED;
          case OPEN, CLOSED -> DiskState.WORKING;
        };
    // A damaged journal fails until it is replaced, but the damage is the cause.
    Optional<String> damage = journal.damage();
    return new DiskStatus(damage.isPresent() ? DiskState.DAMAGED : state, damage);
  }

  static JournalSnapshot off(DiskStatus disk) {
    return new JournalSnapshot(State.OFF, Optional.empty(), Optional.empty(), disk, 0);
  }

  static JournalSnapshot of(NodeJournal journal, DiskStatus disk) {
    Optional<JournalStatus> status = journal.status();
    State state =
        switch (status.map(JournalStatus::state).orElse(JournalStatus.State.CLOSED)) {
          case OPEN -> State.OPEN;
          case FULL -> State.FULL;
          case NO_SEGMENT -> State.NO_SEGMENT;
          case FAILED -> State.FAILED;
          case CLOSED -> State.NOT_OPEN;
        };
    return new JournalSnapshot(
        state, status, Optional.of(journal.rewriteState()), disk, journal.damagedFiles());
  }
}
