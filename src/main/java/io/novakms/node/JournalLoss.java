package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.DurableLog;
import io.novakms.journal.JournalListener;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.snapshot.SnapshotPull;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Notices that a node has lost its journal, or was started with an old copy, by comparing the data
 * directory with a note beside the keystore. Such a node opens only with a member's snapshot, and
 * confirms the absence of a value only after it has merged enough members that have caught up. A
 * restored backup or an operator's consent ends both restrictions. Thread-safe.
 */
public final class JournalLoss implements JournalListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private static final String REMEDY =
      "Mount the volume or put the journal back, start members that have the data, or restore a"
          + " backup. To accept the loss, run 'nova-kms node lost self'";

  private final Parts parts;

  // Guarded by the lock of this object.
  private final JournalNotes notes;
  private SecretHash origin;

  /** What was lost, in words for an operator; empty if nothing was. */
  private volatile Optional<String> loss = Optional.empty();

  /** The parts of the node; {@code journal} is empty if it keeps none. */
  public record Parts(
      Tee tee,
      Optional<NodeJournal> journal,
      DurableLog log,
      KnownIncarnations incarnations,
      CatchUp catchUp,
      SnapshotPull pull) {}

  /** Creates an instance that has read nothing yet. It must be made the journal's listener. */
  public JournalLoss(Parts parts) {
    this.parts = parts;
    this.notes = new JournalNotes(parts.tee().sealedSecrets());
  }

  /** Reads the note, once. Must be called before the master secret is checked. */
  public synchronized void load() {
    notes.load(parts.journal().isPresent());
  }

  @Override
  public synchronized void found(
      SecretHash secret, Optional<JournalPosition> position, boolean hasOthers) {
    origin = secret;
    Optional<JournalNote> note = notes.get().filter(known -> known.isAbout(secret));
    if (note.isEmpty()) {
      setLoss(Optional.empty());
    } else if (!note.get().isCoveredBy(parts.tee().wallet(), position, hasOthers)) {
      // Stored before the new journal gets an incarnation, which would hide the loss from a
      // restart.
      notes.set(note.get().lost());
      parts.incarnations().end();
      setLoss(Optional.of(describe(note.get(), position)));
      LOG.log(Level.ERROR, "{0}", problem().orElseThrow());
    } else if (note.get().isLost()) {
      // The journal that was begun instead must look old if it ever shows again.
      parts.incarnations().end();
      accept("the lost journal is back");
    }
  }

  private static String describe(JournalNote note, Optional<JournalPosition> found) {
    if (found.isEmpty()) {
      return "this node has had a journal, but KMS_DATA_DIR has none";
    }
    return note.isLost()
        ? "this node lost its journal before its last restart"
        : "KMS_DATA_DIR has an old copy of this node's journal";
  }

  @Override
  public void vanished() {
    // Until it was noticed, acknowledgements were not durable, and the positions now begin again.
    parts.incarnations().end();
  }

  @Override
  public boolean isLost() {
    return loss.isPresent();
  }

  /** Returns what was lost and what to do; empty if nothing is missing. */
  public Optional<String> problem() {
    return loss.map(what -> what + ", so acknowledged values may be missing. " + REMEDY);
  }

  /**
   * Lets the node go on with the data that it has now. Does nothing if no journal was lost.
   *
   * @param why the reason, for the log
   */
  public synchronized void accept(String why) {
    if (isLost()) {
      LOG.log(
          Level.WARNING, "this node no longer waits for the data of its lost journal: {0}", why);
      setLoss(Optional.empty());
    }
    notes
        .get()
        .filter(JournalNote::isLost)
        .ifPresent(lost -> notes.set(new JournalNote(lost.origin(), Optional.empty(), false)));
  }

  private void setLoss(Optional<String> what) {
    loss = what;
    parts.incarnations().setLostJournal(what.isPresent());
    parts.pull().setLostJournal(what.isPresent());
  }

  /**
   * Takes a snapshot as {@link SnapshotPull#missing} does, and names a loss as the reason to wait.
   */
  Optional<NotReady> missingSnapshot(VerifiedSecret secret, PeerSet peers) {
    Optional<NotReady> missing = parts.pull().missing(secret, peers);
    if (missing.isEmpty() && isLost()) {
      acceptIfReplaced();
    }
    return missing.map(
        waits ->
            problem()
                .filter(any -> waits.reason() == Reason.AWAITING_SNAPSHOT)
                .map(problem -> new NotReady(Reason.JOURNAL_LOST, problem))
                .orElse(waits));
  }

  private void acceptIfReplaced() {
    // Legacy members never say that they have caught up, so their snapshot has to do.
    boolean hasOnlyLegacy =
        parts
            .catchUp()
            .members()
            .filter(known -> known.askable().isEmpty() && !known.legacy().isEmpty())
            .isPresent();
    if (hasOnlyLegacy || parts.catchUp().status().isCaughtUp()) {
      accept("it has the data of the other members");
    }
  }

  /**
   * Notes how far the journal reaches. A new journal is noted before it takes a write of an app.
   */
  public void notePosition(VerifiedSecret secret) {
    synchronized (this) {
      origin = secret.secret().firstHash();
    }
    if (parts.journal().isPresent() && parts.journal().get().position().isEmpty()) {
      try {
        parts.log().awaitDurable();
      } catch (KmsException e) {
        LOG.log(Level.DEBUG, "the next tick notes the journal: {0}", e.getMessage());
      }
    }
    note();
  }

  /** Notes how far the journal reaches now, without waiting for it. */
  public synchronized void note() {
    if (!isLost() && origin != null) {
      parts
          .journal()
          .flatMap(NodeJournal::position)
          .map(position -> new JournalNote.Reach(parts.tee().wallet(), position))
          .ifPresent(
              reach -> notes.set(new JournalNote(Optional.of(origin), Optional.of(reach), false)));
    }
  }
}
