package io.novakms.debt;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.FileLane;
import io.novakms.disk.NodeFiles;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.journal.JournalListener;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.tee.Tee;
import io.novakms.trust.Directory;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Holds the {@link Trust} of a node's store, and keeps it on the disk. It makes no decision itself.
 * Thread-safe.
 *
 * <p>A change takes effect at once, and the files follow on a thread of the disk, so callers may
 * hold other locks. The journal writes nothing until they have followed, unless only its position
 * has advanced.
 */
public final class StoreTrust implements TrustKeeper, JournalListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final Parts parts;
  private final FileLane lane;
  private final Optional<NoteFiles> files;
  private volatile Trust state = Trust.NO_STORE;
  private volatile boolean isLoaded;
  private volatile boolean missesMembers;
  private volatile long acceptedLosses;

  // Guarded by the lock of this object.
  private final JournalNotes notes;
  private final Map<SecretHash, Trust> formerSecrets = new HashMap<>();
  private Optional<DebtMarks> marks = Optional.empty();
  private long openingsBefore;

  /**
   * The parts and settings of the node.
   *
   * @param isReady whether the last tick found the node ready, even if it is drained
   * @param openings how often the gate has opened to apps
   * @param asks {@code KMS_EMPTY_START=ask}
   */
  public record Parts(
      Tee tee,
      NodeFiles files,
      KnownIncarnations incarnations,
      BooleanSupplier isReady,
      LongSupplier openings,
      boolean asks) {}

  /** Creates an instance that has read nothing yet. It must listen to the journal. */
  public StoreTrust(Parts parts) {
    this.parts = parts;
    boolean keepsJournal = parts.files().hasDirectory();
    this.notes = new JournalNotes(keepsJournal);
    this.lane = parts.files().newLane("the notes about its journal");
    this.files = parts.tee().sealedSecrets().map(place -> new NoteFiles(place, lane, keepsJournal));
  }

  /**
   * Reads the notes, once. Must be called before the master secret is checked, and without a lock.
   *
   * @throws io.novakms.disk.DiskStalledException if the disk hangs
   */
  public void load() {
    if (!isLoaded && files.isPresent()) {
      try {
        restore(lane.call(files.get()::read));
      } catch (IOException e) {
        throw new IllegalStateException("the notes handle their own failures", e);
      }
    }
  }

  private synchronized void restore(NoteFiles.Found found) {
    if (!isLoaded) {
      notes.restore(found);
      isLoaded = true;
    }
  }

  /**
   * Turns to the store of the secret with this origin, if that is not the present one.
   *
   * @param isNew whether this process knows that nothing was stored under that secret
   * @return the memberships that were noted for that store; empty if nothing has changed
   */
  synchronized Optional<MembershipLog> use(SecretHash origin, boolean isNew) {
    if (isAbout(origin)) {
      return Optional.empty();
    }
    state.subject().origin().ifPresent(former -> formerSecrets.put(former, state));
    Trust.Subject subject =
        new Trust.Subject(Optional.of(origin), parts.tee().wallet(), parts.asks());
    long number = 1 + formerSecrets.values().stream().mapToLong(Trust::number).max().orElse(0);
    state =
        formerSecrets.getOrDefault(
            origin, Trust.start(subject, notes.about(origin), notes.limit(origin), isNew, number));
    marks =
        parts.files().hasDirectory()
            ? Optional.of(new DebtMarks(lane.directory(), origin))
            : Optional.empty();
    openingsBefore = parts.openings().getAsLong();
    return Optional.of(notes.memberships(origin, subject.self()));
  }

  boolean isAbout(SecretHash origin) {
    return state.subject().origin().equals(Optional.of(origin));
  }

  @Override
  public Trust current() {
    return state;
  }

  @Override
  public void apply(TrustEvent event) {
    long lostBytes = lostBytes();
    long incarnation = parts.incarnations().incarnation();
    long loss = state.currentLoss();
    if (step(event)) {
      parts.incarnations().end();
    } else if (event.isConsent() && loss != 0 && state.currentLoss() == 0) {
      parts.incarnations().relyOn(Basis.CONSENT, incarnation);
    } else if (lostBytes() != lostBytes) {
      // The journal's last incarnation says whether this debt lasts.
      parts.incarnations().saveAgain();
    }
  }

  /**
   * Waits until a restart would remember a consent, which can't be repeated once it has ended the
   * debt. Throws as {@link KnownIncarnations#durable} does.
   */
  public void awaitConsentStored() {
    if (parts.incarnations().basis() != Basis.NONE) {
      parts.incarnations().durable();
    }
  }

  /** Returns how many debts of this process an operator has ended, by consent or with a backup. */
  public long acceptedLosses() {
    return acceptedLosses;
  }

  @Override
  public void awaitStored() {
    parts.files().awaitNotes();
  }

  /**
   * Returns whether the incarnation must end. Its acknowledgements must not count once its journal
   * is lost, and the journal of the debt must look old once the lost one is back.
   */
  private synchronized boolean step(TrustEvent event) {
    Trust before = state;
    Trust after = before.after(event);
    boolean isRead = event instanceof TrustEvent.Read;
    if (isRead || !after.equals(before)) {
      store(after, event instanceof TrustEvent.Reached && isSameJournal(before, after));
      state = after;
    }
    if (after.isLost() && !before.isLost()) {
      LOG.log(Level.ERROR, "{0}", problem().orElseThrow());
    } else if (before.isLost() && after.debt().isEmpty()) {
      if (event.isConsent()) {
        acceptedLosses++;
      }
      LOG.log(
          Level.WARNING,
          "this node no longer waits for its lost data: {0}",
          LossMessages.ending(event));
    }
    return before.owesJournal() ? isRead : after.owesJournal();
  }

  /** Returns whether both states have noted a position in the same incarnation and generation. */
  private static boolean isSameJournal(Trust before, Trust after) {
    Optional<JournalPosition> from = reach(before);
    Optional<JournalPosition> to = reach(after);
    return from.isPresent()
        && to.isPresent()
        && from.get().incarnation() == to.get().incarnation()
        && from.get().generation() == to.get().generation();
  }

  private static Optional<JournalPosition> reach(Trust trust) {
    return trust.note().flatMap(JournalNote::reach).map(JournalNote.Reach::position);
  }

  /** Begins to update the files. Set {@code mayLag} if only the position has changed. */
  private void store(Trust trust, boolean mayLag) {
    if (marks.isEmpty()) {
      return;
    }
    Optional<TrustNote> former = notes.content().supplement();
    notes.follow(trust);
    NoteFiles.Content content = notes.content();
    DebtMarks ofSecret = marks.get();
    lane.update(
        mayLag && content.supplement().equals(former)
            ? FileLane.Order.ANY
            : FileLane.Order.BEFORE_JOURNAL,
        () -> {
          files.ifPresent(both -> both.write(content));
          ofSecret.store(trust);
        });
  }

  /** Notes the memberships, and repeats any write of a note or a mark that has failed. */
  synchronized void keep(MembershipLog memberships) {
    notes.know(memberships);
    store(state, true);
  }

  /** Applies what the gate has done, and returns the resulting state. */
  public Trust followGate() {
    if (parts.isReady().getAsBoolean()) {
      apply(TrustEvent.Simple.READY);
    }
    synchronized (this) {
      if (parts.openings().getAsLong() > openingsBefore) {
        step(TrustEvent.Simple.SERVED_APPS);
      }
      return state;
    }
  }

  /**
   * Notes that the journal is damaged, and that the other members cannot replace it now.
   *
   * @param areAnyAbsent whether one of them might, once it serves
   */
  public void damageFound(boolean areAnyAbsent) {
    missesMembers = areAnyAbsent;
    apply(TrustEvent.Simple.DAMAGE_FOUND);
  }

  /** Returns what was lost and what to do; empty if nothing is known to be missing. */
  public Optional<String> problem() {
    return LossMessages.problem(state, missesMembers);
  }

  /** As {@link #problem()}, but shows the progress of a running transfer in place of remedies. */
  public Optional<String> problem(Optional<String> transfer) {
    return transfer.isPresent() ? LossMessages.duringTransfer(state, transfer.get()) : problem();
  }

  @Override
  public void found(SecretHash origin, FoundJournals found) throws IOException {
    Optional<DebtMarks> ofSecret = marksOf(origin);
    if (ofSecret.isEmpty()) {
      return;
    }
    Set<FoundJournals.Found> marked =
        lane.callWithoutLimit(() -> ofSecret.get().among(found.journals(), state.note()));
    if (read(origin, new Directory(found, marked, parts.incarnations().incarnation()))) {
      parts.incarnations().end();
    }
  }

  private synchronized Optional<DebtMarks> marksOf(SecretHash origin) {
    return marks.filter(any -> isAbout(origin));
  }

  private synchronized boolean read(SecretHash origin, Directory directory) {
    return isAbout(origin) && step(new TrustEvent.Read(directory));
  }

  @Override
  public void vanished() {
    // Until it was noticed, acknowledgements were not durable, and the positions now begin again.
    parts.incarnations().end();
  }

  @Override
  public boolean lacksData() {
    return state.isLost() || state.needsData();
  }

  @Override
  public long lostBytes() {
    return state.lostBytes();
  }

  @Override
  public boolean holdsSalvage() {
    return state.holdsSalvage();
  }

  /**
   * Returns whether this node counts as a holder of writes, once a restart would agree. Waits and
   * throws as {@link #awaitStored} does.
   */
  public boolean isHolder() {
    boolean mayVouch = state.mayVouch();
    if (mayVouch) {
      awaitStored();
    }
    return mayVouch;
  }

  /** Returns whether the node reports a loss to its operator. */
  public boolean isLost() {
    return state.isLost();
  }
}
