package io.novakms.node;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Keeps the {@link JournalNote} beside the keystore. An enclave has no such place, and keeps the
 * note in memory only. Not thread-safe.
 */
final class JournalNotes {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final Optional<SealedSecrets> place;
  private Optional<JournalNote> note = Optional.empty();
  private String stored = "";
  private boolean isLoaded;
  private boolean isReported;

  JournalNotes(Optional<SealedSecrets> place) {
    this.place = place;
  }

  /** Reads the note once. Must be called before this process stores a master secret. */
  void load(boolean keepsJournal) {
    if (isLoaded || place.isEmpty()) {
      return;
    }
    isLoaded = true;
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
      store(JournalNote.NONE);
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

  /** Returns the note; empty if this node has had no journal. */
  Optional<JournalNote> get() {
    return note;
  }

  /** Replaces the note. A failure is logged once, and the next call tries again. */
  void set(JournalNote next) {
    note = Optional.of(next);
    store(next.text());
  }

  private void store(String text) {
    if (place.isEmpty() || text.equals(stored)) {
      return;
    }
    try {
      place.get().keepJournalNote(text);
      stored = text;
      isReported = false;
    } catch (IOException e) {
      if (!isReported) {
        isReported = true;
        LOG.log(
            Level.WARNING,
            "can't write the .journal file beside the keystore, so this node may not notice a lost"
                + " journal: let it write to that directory",
            e);
      }
    }
  }
}
