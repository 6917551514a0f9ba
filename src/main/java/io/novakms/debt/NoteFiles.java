package io.novakms.debt;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskWork;
import io.novakms.disk.FileLane;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.tee.TeeException;
import io.novakms.trust.JournalNote;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * The files {@code KEYSTORE.journal} and {@code KEYSTORE.trust}. Only the tasks of its lane may use
 * it.
 */
final class NoteFiles {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final SealedSecrets place;
  private final FileLane lane;
  private final boolean keepsJournal;
  private Optional<Found> found = Optional.empty();
  private String storedText = "";
  private Optional<TrustNote> storedSupplement = Optional.empty();
  private boolean isReported;

  /** The content of both files; {@code text} is the line of the journal's note. */
  record Content(String text, Optional<TrustNote> supplement) {}

  /** What a new process finds; {@code note} is empty if the node has had no journal. */
  record Found(Optional<JournalNote> note, Content content) {}

  NoteFiles(SealedSecrets place, FileLane lane, boolean keepsJournal) {
    this.place = place;
    this.lane = lane;
    this.keepsJournal = keepsJournal;
  }

  /** Reads the files once. Must be called before this process stores a master secret. */
  Found read() {
    if (found.isEmpty()) {
      storedSupplement = keepsJournal ? readSupplement() : Optional.empty();
      Optional<JournalNote> note = readNote();
      if (note.isEmpty()) {
        write(new Content(JournalNote.NONE, Optional.empty()));
      } else if (!keepsJournal) {
        LOG.log(
            Level.WARNING,
            "this node has had a journal, but KMS_DATA_DIR is none: it starts without its data");
      }
      found = Optional.of(new Found(note, new Content(storedText, storedSupplement)));
    }
    return found.get();
  }

  private Optional<JournalNote> readNote() {
    try {
      Optional<String> text = load(Note.JOURNAL);
      storedText = text.orElse("");
      if (text.isPresent() || !keepsJournal) {
        return text.filter(line -> !line.equals(JournalNote.NONE)).map(JournalNote::parse);
      }
      return lane.besideKeystore(".secrets", place::latest).map(NoteFiles::ofEarlierRelease);
    } catch (IOException | TeeException e) {
      LOG.log(
          Level.WARNING,
          "can't read from the keystore's directory whether this node has had a journal",
          e);
      return Optional.of(JournalNote.UNKNOWN);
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
      Optional<String> text = load(Note.TRUST);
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

  /** Replaces the files that differ. A failure is logged once, and the next call tries again. */
  void write(Content next) {
    try {
      if (!next.text().equals(storedText)) {
        store(Note.JOURNAL, next.text());
        storedText = next.text();
      }
      if (next.supplement().isPresent() && !next.supplement().equals(storedSupplement)) {
        store(Note.TRUST, next.supplement().get().text());
        storedSupplement = next.supplement();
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

  private Optional<String> load(Note note) throws IOException {
    return lane.besideKeystore(note.suffix(), () -> place.note(note));
  }

  private void store(Note note, String line) throws IOException {
    lane.besideKeystore(note.suffix(), DiskWork.of(() -> place.keepNote(note, line)));
  }
}
