package io.novakms.trust;

import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.trust.Debt.Cause;
import io.novakms.trust.JournalNote.Reach;
import io.novakms.trust.Trust.Outcome;
import java.util.Optional;

/** Computes one step of {@link Trust#after}. Its fields are the parts of the next state. */
final class Transition {
  private final Trust before;
  private final Wallet self;
  private Optional<JournalNote> note;
  private Optional<Debt> debt;
  private Optional<Directory> directory;
  private Outcome outcome;

  Transition(Trust before) {
    this.before = before;
    this.self = before.subject().self();
    this.note = before.note();
    this.debt = before.debt();
    this.directory = before.directory();
    this.outcome = before.outcome();
  }

  Trust after(TrustEvent event) {
    switch (event) {
      case TrustEvent.Read read -> read(read.directory());
      case TrustEvent.Reached reached -> reached(reached.position());
      case TrustEvent.Reported report -> reported(report.member(), report.position());
      case TrustEvent.Merged merged -> merged(merged.coverage());
      case TrustEvent.Searched search -> searched(search);
      case TrustEvent.Restored backup ->
          settleIf(backup.loss() == before.currentLoss(), Outcome.RESTORED);
      case TrustEvent.DamageAccepted consent ->
          settleIf(
              before.lostBytes() > 0 && consent.loss() == before.currentLoss(), Outcome.SETTLED);
      case TrustEvent.SalvageAllowed consent -> {
        if (before.hasUnreadDamage() && consent.loss() == before.currentLoss()) {
          because(Cause.SALVAGE_ALLOWED);
        }
      }
      case TrustEvent.Simple simple -> happened(simple);
    }
    long number = before.number() + (before.debt().isPresent() && debt.isEmpty() ? 1 : 0);
    return new Trust(before.subject(), note, debt, directory, outcome, number);
  }

  private void happened(TrustEvent.Simple event) {
    switch (event) {
      case DAMAGE_FOUND -> damageFound();
      case SNAPSHOT_TAKEN -> settleIf(before.isEmptyStart(), outcome);
      // With KMS_EMPTY_START=accept, the setting is the consent.
      case SERVED_APPS -> settleIf(!before.needsData(), outcome);
      case LOSS_ACCEPTED -> settleIf(true, Outcome.SETTLED);
      case READY -> outcome = outcome == Outcome.RESTORED ? Outcome.SETTLED : outcome;
    }
  }

  /** Changes no note, because an intact copy of the journal may take the damaged one's place. */
  private void damageFound() {
    if (!before.hasUnreadDamage()) {
      debt = debt.or(() -> Optional.of(Debt.of(Cause.STARTING, Debt.ANY_JOURNAL)));
      because(Cause.UNREAD_DAMAGE);
    }
  }

  private void because(Cause cause) {
    debt = debt.map(open -> open.because(cause));
  }

  /** The first way out of a debt: the journal is back. */
  private void read(Directory found) {
    long lostBytes = found.lostBytes(self, note.orElse(JournalNote.UNKNOWN));
    if (lostBytes > 0) {
      damaged(found, lostBytes);
      return;
    }
    if (before.hasUnreadDamage()) {
      because(Cause.STARTING);
    }
    if (isProven() && !found.is(Reading.WITHOUT_OLDER)) {
      // The memory has everything, and the node writes a new journal from it.
      return;
    }
    directory = Optional.of(found);
    JournalNote expected = note.orElse(JournalNote.UNKNOWN);
    // Until an older journal is read or replaced, the node vouches for nothing anyway.
    boolean isPostponed = found.mayHide(expected) && limit() == Debt.ANY_JOURNAL;
    if (isPostponed || found.covers(self, expected, limit())) {
      debt = Optional.empty();
      note = note.map(JournalNote::present);
    } else if (note.isPresent() && (expected.isLost() || !found.is(Reading.SET_ASIDE))) {
      owe(expected, cause(found), Optional.empty());
    } else if (before.hasUnreadJournal()) {
      debt = debt.or(() -> Optional.of(Debt.of(Cause.STARTING, Debt.ANY_JOURNAL)));
    }
  }

  /** Damage shows that a journal existed, so this is never an empty start that settings accept. */
  private void damaged(Directory found, long lostBytes) {
    directory = Optional.of(found);
    JournalNote unnoted = new JournalNote(before.subject().origin(), Optional.empty(), false);
    boolean isSalvage = found.hasSalvage(self, note.orElse(JournalNote.UNKNOWN));
    owe(note.orElse(unnoted), isSalvage ? Cause.SALVAGED : Cause.DAMAGED, Optional.empty());
    debt = debt.map(open -> open.withLostBytes(lostBytes));
  }

  private Cause cause(Directory found) {
    if (before.owesJournal() && (before.isLost() || found.hasJournalOf(self))) {
      boolean staysTheSame = before.isLost() && !before.isDamaged();
      return staysTheSame ? debt.orElseThrow().cause() : Cause.EARLIER;
    }
    return found.hasJournalOf(self) || found.is(Reading.WITHOUT_OLDER)
        ? Cause.OLD_COPY
        : Cause.MISSING;
  }

  private void reached(JournalPosition position) {
    if (isProven()) {
      note = Optional.of(noteOf(position));
    }
  }

  private void reported(Wallet member, JournalPosition position) {
    if (outcome != Outcome.OPEN || directory.isEmpty() || position.equals(Trust.BEGINNING)) {
      return;
    }
    Directory found = directory.get();
    JournalNote seen = noteOf(position);
    boolean isLater = before.notedPosition().map(noted -> noted.isBefore(position)).orElse(true);
    if (before.owesJournal()) {
      note = isLater ? Optional.of(seen.lost()) : note;
    } else if (found.mayHide(seen)) {
      note = isLater ? Optional.of(seen) : note;
    } else if (!found.is(Reading.SET_ASIDE) && !found.covers(self, seen, Debt.ANY_JOURNAL)) {
      owe(seen, Cause.OLD_COPY, Optional.of(member));
    }
  }

  /** The second way out: other members make up for the missing data. */
  private void merged(Coverage coverage) {
    if (coverage.sources().isEmpty()) {
      return;
    }
    boolean isCovered = coverage.awaited().isEmpty();
    settleIf(isCovered || before.isEmptyStart(), isCovered ? Outcome.SETTLED : outcome);
    if (isCovered && before.hasUnreadJournal()) {
      directory = directory.map(Directory::replaced);
      outcome = Outcome.SETTLED;
    }
  }

  private void searched(TrustEvent.Searched search) {
    if (before.isEmptyStart()) {
      boolean isLost =
          search.mayOpen() ? before.needsData() : before.isLost() || search.foundNoSource();
      debt = debt.map(open -> open.because(isLost ? Cause.NO_SOURCE : Cause.STARTING));
    }
  }

  private void owe(JournalNote owed, Cause cause, Optional<Wallet> witness) {
    Directory found = directory.orElseThrow();
    long begins = Math.max(found.incarnation(), owed.nextIncarnation());
    note = Optional.of(owed.lost());
    Optional<Wallet> reporter = witness.or(() -> debt.flatMap(Debt::witness));
    debt = Optional.of(new Debt(cause, reporter, Math.min(limit(), begins), 0));
  }

  /** Ends the debt without its journal, whose position then no longer matters. */
  private void settleIf(boolean isDue, Outcome next) {
    // Unread damage would begin the debt again as soon as the journal is read.
    if (isDue && debt.isPresent() && !before.hasUnreadDamage()) {
      debt = Optional.empty();
      outcome = next;
      if (before.owesJournal()) {
        note = note.map(lost -> new JournalNote(lost.origin(), Optional.empty(), false));
      }
    }
  }

  private boolean isProven() {
    return directory.isPresent() && debt.isEmpty() && !before.hasUnreadJournal();
  }

  private long limit() {
    return debt.map(Debt::limit).orElse(Debt.ANY_JOURNAL);
  }

  private JournalNote noteOf(JournalPosition position) {
    return new JournalNote(
        before.subject().origin(), Optional.of(new Reach(self, position)), false);
  }
}
