package io.novakms.debt;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import io.novakms.trust.Debt;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import java.util.Optional;

/**
 * The current {@link JournalNote} and {@link TrustNote} in memory. {@link NoteFiles} writes them to
 * the disk. Not thread-safe.
 */
final class JournalNotes {
  private final boolean keepsJournal;
  private Optional<TrustNote> supplement = Optional.empty();
  private Optional<MembershipLog> memberships = Optional.empty();
  private Optional<JournalNote> note = Optional.empty();
  private String stored = "";

  JournalNotes(boolean keepsJournal) {
    this.keepsJournal = keepsJournal;
  }

  /** Continues with the notes of the previous process. */
  void restore(NoteFiles.Found found) {
    note = found.note();
    stored = found.content().text();
    supplement = found.content().supplement();
  }

  NoteFiles.Content content() {
    return new NoteFiles.Content(stored, supplement);
  }

  /** Returns the note; empty if this node keeps no journal, or has had none under that secret. */
  Optional<JournalNote> about(SecretHash origin) {
    return note.filter(known -> keepsJournal && known.isAbout(origin));
  }

  /** Returns the limit of the debt that was stored with the present note. */
  Optional<Long> limit(SecretHash origin) {
    return supplement
        .filter(known -> known.origin().equals(origin))
        .flatMap(TrustNote::debt)
        .filter(debt -> debt.note().equals(stored))
        .map(TrustNote.Limit::incarnation);
  }

  /** Returns the memberships that were stored by this wallet under that secret. */
  MembershipLog memberships(SecretHash origin, Wallet self) {
    return supplement
        .filter(known -> known.origin().equals(origin) && known.wallet().equals(self))
        .map(TrustNote::memberships)
        .orElse(MembershipLog.EMPTY);
  }

  /** Sets the memberships for the next {@link #follow}. */
  void know(MembershipLog known) {
    memberships = Optional.of(known);
  }

  /** Notes what a restart must know. */
  void follow(Trust trust) {
    if (!keepsJournal || trust.subject().origin().isEmpty()) {
      return;
    }
    SecretHash origin = trust.subject().origin().get();
    Wallet self = trust.subject().self();
    note = trust.note().or(() -> note);
    if (note.isPresent() && !note.get().isAbout(origin)) {
      // Both files stay with the former secret until this one has a journal.
      return;
    }
    String text = note.map(JournalNote::text).orElse(JournalNote.NONE);
    Optional<TrustNote.Limit> debt =
        trust
            .debt()
            .map(Debt::limit)
            .filter(limit -> limit != Debt.ANY_JOURNAL)
            .map(limit -> new TrustNote.Limit(text, limit));
    TrustNote next =
        new TrustNote(origin, self, memberships.orElseGet(() -> memberships(origin, self)), debt);
    stored = text;
    if (supplement.filter(next::saysTheSameAs).isEmpty()) {
      supplement = Optional.of(next);
    }
  }
}
