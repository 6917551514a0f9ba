package io.novakms.debt;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import io.novakms.trust.Debt;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Keeps the {@link JournalNote} and the {@link TrustNote} beside the keystore. An enclave has no
 * such place. Not thread-safe.
 */
final class JournalNotes {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final Optional<SealedSecrets> place;
  private final boolean keepsJournal;
  private Optional<TrustNote> supplement = Optional.empty();
  private Optional<MembershipLog> memberships = Optional.empty();
  private Optional<JournalNote> note = Optional.empty();
  private String stored = "";
  private boolean isLoaded;
  private boolean isReported;

  JournalNotes(Optional<SealedSecrets> place, boolean keepsJournal) {
    this.place = place;
    this.keepsJournal = keepsJournal;
  }

  /** Reads the note once. Must be called before this process stores a master secret. */
  void load() {
    if (isLoaded || place.isEmpty()) {
      return;
    }
    isLoaded = true;
    supplement = keepsJournal ? readSupplement() : Optional.empty();
    try {
      Optional<String> text = place.get().journalNote();
      stored = text.orElse("");
      if (text.isPresent()) {
        note = text.filter(line -> !line.equals(JournalNote.NONE)).map(JournalNote::parse);
      } else if (keepsJournal) {
        note = place.get().latest().map(JournalNotes::ofEarlierRelease);
      }
    } catch (IOException | TeeException e) {
      LOG.log(
          Level.WARNING,
          "can't read from the keystore's directory whether this node has had a journal",
          e);
      note = Optional.of(JournalNote.UNKNOWN);
    }
    if (note.isEmpty()) {
      store(JournalNote.NONE, Optional.empty());
    } else if (!keepsJournal) {
      LOG.log(
          Level.WARNING,
          "this node has had a journal, but KMS_DATA_DIR is not set: it starts without its data");
    }
  }

  /** Releases before 1.4.0 wrote no note, but they began a journal as soon as they had a secret. */
  private static JournalNote ofEarlierRelease(MasterSecret secret) {
    try {
      return new JournalNote(Optional.of(secret.firstHash()), Optional.empty(), false);
    } finally {
      secret.destroy();
    }
  }

  private Optional<TrustNote> readSupplement() {
    String problem =
        "can't read the .trust file beside the keystore, so this node takes the last settled"
            + " membership from the registry and the other members";
    try {
      Optional<String> text = place.orElseThrow().trustNote();
      Optional<TrustNote> read = text.flatMap(TrustNote::parse);
      if (text.isPresent() && read.isEmpty()) {
        LOG.log(Level.WARNING, problem);
      }
      return read;
    } catch (IOException e) {
      LOG.log(Level.WARNING, problem, e);
      return Optional.empty();
    }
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

  /** Sets the memberships for the next {@link #store}. */
  void know(MembershipLog known) {
    memberships = Optional.of(known);
  }

  /** Stores what a restart must know. A failure is logged once, and the next call tries again. */
  void store(Trust trust) {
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
    store(text, Optional.of(next).filter(any -> supplement.filter(next::saysTheSameAs).isEmpty()));
  }

  private void store(String text, Optional<TrustNote> changed) {
    if (place.isEmpty()) {
      return;
    }
    try {
      if (!text.equals(stored)) {
        place.get().keepJournalNote(text);
        stored = text;
      }
      if (changed.isPresent()) {
        place.get().keepTrustNote(changed.get().text());
        supplement = changed;
      }
      isReported = false;
    } catch (IOException e) {
      LOG.log(
          isReported ? Level.DEBUG : Level.WARNING,
          "can't write the .journal file beside the keystore, so this node may not notice a lost"
              + " journal: let it write to that directory",
          e);
      isReported = true;
    }
  }
}
