package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.Disk;
import io.novakms.journal.DurableLog;
import io.novakms.journal.JournalListener;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.process.LossListener;
import io.novakms.sync.process.LossReports;
import io.novakms.sync.snapshot.OwnData;
import io.novakms.sync.snapshot.SnapshotPull;
import io.novakms.tee.Tee;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Notices that a node lacks data that it or its cluster once had. The evidence is a note beside the
 * keystore, a position that another member remembers, or an {@link EmptyStart}.
 *
 * <p>Such a node opens only with a member's snapshot, and confirms the absence of a value only
 * after it has merged enough members that have caught up. A complete backup or an operator's
 * consent ends both restrictions. Thread-safe.
 */
public final class JournalLoss implements JournalListener, LossListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private static final String STARTED_EMPTY =
      "this node started empty, and has found no member with the cluster's data";
  private static final String MOUNT =
      "Mount the volume or put the journal back, start members that have the data,";
  private static final String REMEDY =
      " or restore a complete backup at one node. To accept the loss, run 'nova-kms node lost self'";

  private final Parts parts;
  private final Start start;

  // Guarded by the lock of this object.
  private final JournalNotes notes;
  private final EmptyStart emptyStart;
  private Findings findings = new Findings(null, 0);
  private long losses;

  private volatile State state = new State(Optional.empty(), 0, OwnData.KEPT);

  /** What this process has found out under one master secret and its rotations. */
  private static final class Findings {
    private final SecretHash origin;
    private final long openingsBefore;

    /** Tests whether the journal that this process first read covers a note; null until then. */
    private Predicate<JournalNote> covers;

    /** What has happened to the journal; empty if it is not lost. */
    private Optional<String> journal = Optional.empty();

    /** Whether the journal in use belongs to this secret. */
    private boolean hasOwnJournal;

    private boolean foundNoData;
    private boolean isRestored;

    /** Whether a loss has ended. Members may still report it, which must not begin another. */
    private boolean isSettled;

    Findings(SecretHash origin, long openingsBefore) {
      this.origin = origin;
      this.openingsBefore = openingsBefore;
    }
  }

  /**
   * The conclusions, for threads that must not wait for the lock.
   *
   * @param loss what was lost, in words for an operator
   * @param number see {@link #currentLoss}
   */
  private record State(Optional<String> loss, long number, OwnData data) {}

  /**
   * The parts that decide about a start without data.
   *
   * @param asks {@code KMS_EMPTY_START=ask}
   * @param isNew tests whether this process knows that nothing was stored under a secret
   */
  public record Start(
      boolean asks,
      Predicate<VerifiedSecret> isNew,
      Optional<Disk> disk,
      Gate gate,
      LossReports members) {}

  /** The parts of the node; {@code journal} is empty if it keeps none. */
  public record Parts(
      Tee tee,
      Optional<NodeJournal> journal,
      DurableLog log,
      KnownIncarnations incarnations,
      CatchUp catchUp,
      SnapshotPull pull) {}

  /**
   * Creates an instance that has read nothing yet. It must listen to the journal and the members.
   */
  public JournalLoss(Parts parts, Start start) {
    this.start = start;
    this.emptyStart = new EmptyStart(start.disk());
    this.parts = parts;
    this.notes = new JournalNotes(parts.tee().sealedSecrets());
  }

  /** Reads the note, once. Must be called before the master secret is checked. */
  public synchronized void load() {
    notes.load(parts.journal().isPresent());
  }

  /** Must be called at each tick, before the store takes records under {@code secret}. */
  synchronized void begin(VerifiedSecret secret) {
    SecretHash origin = secret.secret().firstHash();
    if (!origin.equals(findings.origin)) {
      findings = new Findings(origin, start.gate().openings());
      losses++;
      if (start.isNew().test(secret)) {
        emptyStart.end(origin);
      }
    }
    findings.isRestored &= !start.gate().isReady();
    publish();
  }

  @Override
  public synchronized void found(
      SecretHash secret, Optional<JournalPosition> position, boolean hasOthers) {
    if (!secret.equals(findings.origin)) {
      return;
    }
    Predicate<JournalNote> covers =
        note -> note.isCoveredBy(parts.tee().wallet(), position, hasOthers);
    if (findings.covers == null) {
      findings.covers = covers;
    }
    emptyStart.found(secret, position, hasOthers, parts.incarnations().incarnation());
    Optional<JournalNote> note = notes.get().filter(known -> known.isAbout(secret));
    if (note.isPresent() && !covers.test(note.get())) {
      lose(note.get(), describe(note.get(), position));
    } else if (note.filter(JournalNote::isLost).isPresent()) {
      // The journal that was begun instead must look old if it ever shows again.
      parts.incarnations().end();
      findings.covers = covers;
      end("the lost journal is back");
    }
    publish();
  }

  @Override
  public synchronized void seenAt(Wallet member, JournalPosition position) {
    if (findings.covers == null || findings.isSettled || findings.journal.isPresent()) {
      return;
    }
    JournalNote seen = noteOf(position);
    if (!findings.covers.test(seen)) {
      lose(
          seen,
          "this node's journal is missing or an old copy, since member "
              + member
              + " has seen a later one");
    }
  }

  private void lose(JournalNote note, String what) {
    // Stored before the journal gets a new incarnation, which would hide the loss from a restart.
    notes.set(note.lost());
    findings.journal = Optional.of(what);
    publish();
    parts.incarnations().end();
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
    return state.loss().isPresent();
  }

  /** Also counts an empty start that is not yet known to be a loss. */
  @Override
  public long currentLoss() {
    return state.number();
  }

  /** Returns what was lost and what to do; empty if nothing is missing. */
  public Optional<String> problem() {
    String first = parts.journal().isPresent() ? MOUNT : "Start members that have the data,";
    return state
        .loss()
        .map(what -> what + ", so acknowledged values may be missing. " + first + REMEDY);
  }

  /** Returns why no backup of this node is complete, whatever the members confirm. */
  public synchronized Optional<String> backupObstacle() {
    publish();
    return startedEmpty()
        ? Optional.of(
            "this node started empty, and has not received the cluster's data from a member or a"
                + " complete backup")
        : Optional.empty();
  }

  /**
   * Lets the node go on with the data that it has now. Does nothing if no data is missing.
   *
   * @param why the reason, for the log
   */
  public synchronized void accept(String why) {
    if (currentLoss() != 0) {
      findings.isSettled = true;
      end(why);
    }
  }

  /** Ends the loss, if there is one, because the store has all records of a complete backup. */
  synchronized void restored(String why) {
    findings.isRestored |= currentLoss() != 0;
    accept(why);
  }

  @Override
  public synchronized void restoredBy(Wallet member, long loss) {
    if (loss == currentLoss()) {
      restored("a complete backup was restored at member " + member);
    }
  }

  /** Returns whether a backup has ended a loss, and no tick has opened the gate since. */
  boolean isAboutToOpen() {
    return state.data() == OwnData.RESTORED && !start.gate().isReady();
  }

  private void end(String why) {
    if (isLost()) {
      LOG.log(Level.WARNING, "this node no longer waits for its lost data: {0}", why);
    }
    losses++;
    findings.journal = Optional.empty();
    emptyStart.end(findings.origin);
    notes
        .get()
        .filter(JournalNote::isLost)
        .ifPresent(lost -> notes.set(new JournalNote(lost.origin(), Optional.empty(), false)));
    publish();
  }

  private boolean startedEmpty() {
    return findings.origin != null && emptyStart.isPending(findings.origin);
  }

  /** Draws the conclusions from the findings, and passes them to the parts that enforce them. */
  private void publish() {
    if (startedEmpty() && !start.asks() && start.gate().openings() > findings.openingsBefore) {
      // The setting is the consent, and apps now work with this store.
      emptyStart.end(findings.origin);
    }
    boolean wasLost = isLost();
    Optional<String> loss =
        findings.journal.or(
            () -> Optional.of(STARTED_EMPTY).filter(any -> startedEmpty() && findings.foundNoData));
    state = new State(loss, loss.isPresent() || startedEmpty() ? losses : 0, ownData());
    parts.incarnations().setLostJournal(state.data() == OwnData.LOST);
    parts.pull().setOwnData(state.data());
    if (isLost() && !wasLost) {
      LOG.log(Level.ERROR, "{0}", problem().orElseThrow());
    }
  }

  private OwnData ownData() {
    if (findings.journal.isPresent()) {
      return OwnData.LOST;
    }
    if (startedEmpty()) {
      return start.asks() ? OwnData.LOST : OwnData.EMPTY;
    }
    return findings.isRestored ? OwnData.RESTORED : OwnData.KEPT;
  }

  /**
   * Takes a snapshot as {@link SnapshotPull#missing} does, and names a loss as the reason to wait.
   */
  Optional<NotReady> missingSnapshot(VerifiedSecret secret, PeerSet peers) {
    Optional<NotReady> missing = parts.pull().missing(secret, peers);
    pulled(missing.isEmpty());
    return missing.map(
        waits ->
            problem()
                .filter(any -> waits.reason() == Reason.AWAITING_SNAPSHOT)
                .map(problem -> new NotReady(Reason.JOURNAL_LOST, problem))
                .orElse(waits));
  }

  private synchronized void pulled(boolean mayOpen) {
    findings.hasOwnJournal = true;
    if (parts.pull().giver().filter(member -> start.members().of(member).isEmpty()).isPresent()) {
      emptyStart.end(findings.origin);
    }
    if (mayOpen && ownData() == OwnData.LOST) {
      acceptIfReplaced();
    }
    findings.foundNoData =
        mayOpen ? start.asks() : findings.foundNoData || parts.pull().findsNoSource();
    publish();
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
  public void notePosition() {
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
    if (!isLost() && findings.hasOwnJournal) {
      parts.journal().flatMap(NodeJournal::position).map(this::noteOf).ifPresent(notes::set);
    }
  }

  private JournalNote noteOf(JournalPosition position) {
    JournalNote.Reach reach = new JournalNote.Reach(parts.tee().wallet(), position);
    return new JournalNote(Optional.of(findings.origin), Optional.of(reach), false);
  }
}
