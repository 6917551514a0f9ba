package io.novakms.trust;

import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.trust.Debt.Cause;
import java.util.Optional;

/**
 * Whether a node's store under one master secret can be trusted (docs/design/replication.md, "Lost
 * data"). A node with evidence of missing data has a {@link Debt}, which ends only if its journal
 * is back, if other members make up for it, or if an operator consents.
 *
 * @param note how far the journal is known to have reached; empty if none is known to have existed
 * @param directory what this process found on its disk; empty until then, and without a journal
 * @param number identifies the present or next debt within this process
 */
public record Trust(
    Subject subject,
    Optional<JournalNote> note,
    Optional<Debt> debt,
    Optional<Directory> directory,
    Outcome outcome,
    long number) {
  /** The state of a node that has no master secret yet, and so no store. */
  public static final Trust NO_STORE =
      start(
          new Subject(Optional.empty(), Wallet.NOBODY, false),
          Optional.empty(),
          Optional.empty(),
          true,
          1);

  /** The position of a debtor that knows none. Every journal is beyond it. */
  static final JournalPosition BEGINNING = new JournalPosition(1, 0, 0, 0);

  /**
   * The store in question.
   *
   * @param origin the hash of generation 0 of its master secret
   * @param asks {@code KMS_EMPTY_START=ask}
   */
  public record Subject(Optional<SecretHash> origin, Wallet self, boolean asks) {}

  /** What the end of a debt leaves behind for the rest of the process. */
  public enum Outcome {
    /** Nothing: a member's report can begin a debt. */
    OPEN,
    /** The data was replaced or given up, so reports about earlier processes are obsolete. */
    SETTLED,
    /**
     * As {@link #SETTLED}, and a complete backup stands in for the snapshot before the gate opens.
     */
    RESTORED
  }

  /**
   * Returns the state of a process that has just verified its master secret.
   *
   * @param limit the {@link Debt#limit} that the previous process stored with the note
   * @param isNew whether this process knows that nothing was stored under the secret
   */
  public static Trust start(
      Subject subject,
      Optional<JournalNote> note,
      Optional<Long> limit,
      boolean isNew,
      long number) {
    Optional<JournalNote> lost = note.filter(JournalNote::isLost);
    // Earlier releases store no limit, so any later incarnation may have been written in debt.
    long known = limit.or(() -> lost.map(JournalNote::nextIncarnation)).orElse(Debt.ANY_JOURNAL);
    Optional<Debt> debt =
        isNew && lost.isEmpty() ? Optional.empty() : Optional.of(Debt.of(Cause.STARTING, known));
    return new Trust(subject, note, debt, Optional.empty(), Outcome.OPEN, number);
  }

  /** Returns the state after {@code event}. */
  public Trust after(TrustEvent event) {
    return new Transition(this).after(event);
  }

  /** Returns whether this node counts as a holder of writes, and towards anyone's catching up. */
  public boolean mayVouch() {
    return !needsData() && !hasUnreadJournal();
  }

  /** Returns whether the gate must stay closed although no other member serves. */
  public boolean needsData() {
    return debt.isPresent() && (subject.asks() || !isEmptyStart() || hasUnreadDamage());
  }

  /** Returns whether the node reports a loss to its operator. */
  public boolean isLost() {
    return debt.filter(open -> open.cause() != Cause.STARTING).isPresent();
  }

  /** Returns about how much of a damaged journal was not used, while that debt lasts; else 0. */
  public long lostBytes() {
    return debt.map(Debt::lostBytes).orElse(0L);
  }

  /** Returns whether a damaged journal has caused the debt. */
  public boolean isDamaged() {
    return hasUnreadDamage() || lostBytes() > 0;
  }

  /** Returns whether the journal is damaged, and has been neither salvaged nor replaced. */
  public boolean hasUnreadDamage() {
    return isBecause(Cause.UNREAD_DAMAGE) || maySalvage();
  }

  /** Returns whether an operator has allowed a salvage that has not happened yet. */
  public boolean maySalvage() {
    return isBecause(Cause.SALVAGE_ALLOWED);
  }

  /** Returns whether the store has salvaged records, which keep the gate closed during the debt. */
  public boolean holdsSalvage() {
    return isBecause(Cause.SALVAGED);
  }

  private boolean isBecause(Cause cause) {
    return debt.filter(open -> open.cause() == cause).isPresent();
  }

  /** Returns whether an empty store is the only evidence for the debt. */
  public boolean isEmptyStart() {
    return debt.isPresent() && !owesJournal();
  }

  /** Returns whether a journal that is known to have existed is missing. */
  public boolean owesJournal() {
    return note.filter(JournalNote::isLost).isPresent();
  }

  /** Returns whether acknowledged writes may be in an unread journal from before a rotation. */
  public boolean hasUnreadJournal() {
    return directory.filter(read -> read.is(Reading.WITHOUT_OLDER)).isPresent();
  }

  /** Returns whether a complete backup lets the gate open without a snapshot. */
  public boolean isRestored() {
    return outcome == Outcome.RESTORED && debt.isEmpty();
  }

  /** Returns the number of the present debt; 0 if there is none. */
  public long currentLoss() {
    return debt.isPresent() ? number : 0;
  }

  /** Returns the incarnation from which the journal must be marked as written in debt, if any. */
  public Optional<Long> markFrom() {
    return directory
        .filter(read -> owesJournal() || debt.isPresent() && !read.is(Reading.SET_ASIDE))
        .map(
            read ->
                Math.max(read.incarnation(), note.map(JournalNote::nextIncarnation).orElse(0L)));
  }

  /** Returns whether the marks of journals that were written in debt are obsolete. */
  public boolean mayUnmark() {
    return directory.isPresent()
        && debt.isEmpty()
        && (!hasUnreadJournal() || outcome != Outcome.OPEN);
  }

  /** Returns whether there is a debt that a restart with the missing journal would end. */
  public boolean awaitsJournal() {
    return debt.filter(open -> open.limit() != Debt.NO_JOURNAL).isPresent();
  }

  /** Returns a number that grows whenever a debt ends, so that members can order its statements. */
  public long debtPhase() {
    return number - 1;
  }

  /**
   * Returns the position to tell members of a journal that has reached {@code actual}. A debtor
   * goes no further than the position that it owes, for as long as its journal can return. Members
   * would otherwise take that journal for an old copy.
   */
  public JournalPosition announced(JournalPosition actual) {
    JournalPosition owed = awaitsJournal() ? notedPosition().orElse(BEGINNING) : actual;
    return owed.isBefore(actual) ? owed : actual;
  }

  Optional<JournalPosition> notedPosition() {
    return note.flatMap(JournalNote::reach)
        .filter(reach -> reach.wallet().equals(subject.self()))
        .map(JournalNote.Reach::position);
  }
}
