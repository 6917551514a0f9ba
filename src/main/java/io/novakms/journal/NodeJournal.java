package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFault;
import io.novakms.journal.JournalOpening.Memory;
import io.novakms.journal.JournalOpening.Mode;
import io.novakms.journal.JournalState.Ended;
import io.novakms.journal.JournalState.InUse;
import io.novakms.journal.JournalState.Outdated;
import io.novakms.journal.JournalState.Reading;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.DataStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the journal of a node's store: opens that of the verified master secret, hands what is in
 * it to the store, and then lets the store write to it. When the secret changes, the former one's
 * journal is closed and stays on the disk; it is opened again when that secret comes back.
 *
 * <p>After a rotation, the node writes to a new journal at once, and a {@link JournalRewrite} makes
 * it replace the old one. A node that starts before that is complete reads the old journal only
 * with an operator's consent, because anyone with the old secret could have forged it.
 *
 * <p>If the journal fails, is damaged or is removed while the node runs, a {@link
 * JournalReplacement} writes a new one from memory. The gate stays open meanwhile. Damage that is
 * found while the journal is read waits for a {@link DamageRemedy}.
 *
 * <p>Nothing here keeps a tick waiting for longer than a moment: a journal is read on the threads
 * of the disk. Safe for use by many threads.
 */
public final class NodeJournal {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  /** How long a tick waits for a journal to be read; a small one is by then. */
  private static final Duration MOMENT = Duration.ofSeconds(2);

  /** A partly filled segment, the spare one, and one for the writes during the rewrite. */
  private static final long REWRITE_MARGIN_SEGMENTS = 3;

  private final JournalSetup setup;
  private final JournalParts parts;
  private final DataStore store;
  private final DurableLog log;
  private final IncarnationKeeper incarnations;
  private final Runnable opened;
  private final JournalMaintenance maintenance;
  private volatile JournalListener listener = JournalListener.NONE;

  // These are replaced only under the lock of this object.
  private volatile JournalState state = new JournalState.Unopened();
  private volatile Optional<JournalPosition> base = Optional.empty();
  private volatile Wallet lastUser;

  /** The secret whose journals the next opening sets aside, or null. */
  private SecretHash aside;

  /** The secret under which an operator has allowed reading older journals, or null. */
  private SecretHash olderAllowed;

  /** The epoch of a store that holds everything in the older journals, or null. */
  private volatile UUID completeEpoch;

  /**
   * A journal that is not open yet.
   *
   * @param self this node's wallet
   * @param store what is read goes there
   * @param log the log of that store
   * @param incarnations decides in which incarnation the node is, and knows which wallets may be
   *     alive
   * @param opened called when a journal that a tick did not wait for was read; returns at once
   */
  public NodeJournal(
      JournalSetup setup,
      Supplier<Wallet> self,
      DataStore store,
      DurableLog log,
      IncarnationKeeper incarnations,
      Scheduler scheduler,
      Runnable opened) {
    this.setup = setup;
    Predicate<Wallet> wasLastUser = wallet -> wallet.equals(lastUser);
    this.parts = new JournalParts(setup, self, wasLastUser, store, log, incarnations, scheduler);
    this.store = store;
    this.log = log;
    this.incarnations = incarnations;
    this.opened = opened;
    this.maintenance =
        new JournalMaintenance(
            () -> state.latest().orElseThrow(),
            parts,
            this::heal,
            this::vanished,
            () -> listener.lacksData());
  }

  /** Reports to {@code next} from now on; to be called before the first tick. */
  public void reportTo(JournalListener next) {
    listener = next;
  }

  /**
   * Names the wallet that last used the data directory before this process, which shows that no
   * other wallet's journal is later. Must be called before the journal is read.
   */
  public synchronized void wasLastUsedBy(Wallet wallet) {
    lastUser = wallet;
  }

  /** Returns how far the journal reached that this process found at its start, if it found one. */
  public Optional<JournalPosition> base() {
    return base;
  }

  /** Returns how far the journal in use reaches on the disk; empty while none is in use. */
  public Optional<JournalPosition> position() {
    return state
        .latest()
        .flatMap(JournalOpening::journal)
        .filter(journal -> state instanceof Ended || log.isOf(journal))
        .flatMap(Journal::position);
  }

  /**
   * Sees to it that the journal of {@code secret} is open, or is being read. Waits a moment for it.
   * The store has to be that of this secret.
   *
   * @param secret verified to be the cluster's
   * @param replacement says why the other members cannot replace an unread journal of an older
   *     generation; empty if they can
   * @return why it is not open yet; empty where it is
   */
  public Optional<NotReady> missing(MasterSecret secret, Supplier<Optional<NotReady>> replacement) {
    Optional<JournalOpening> latest = opening(secret);
    if (latest.isEmpty()) {
      return Optional.of(new NotReady(Reason.STOPPING, "the node stops"));
    }
    JournalOpening opening = latest.get();
    try {
      Journal journal = parts.scheduler().await(opening.done(), MOMENT);
      boolean isReplaced = log.isOf(journal) && incarnations.hasCaughtUp();
      Optional<NotReady> lacking =
          opening.isUnread(journal) && !isReplaced ? replacement.get() : Optional.empty();
      if (lacking.isEmpty()) {
        // The store may have been another secret's meanwhile, and this one's again.
        use(journal, opening);
      }
      return lacking;
    } catch (TimeoutException e) {
      opening.nudge();
      return loading(opening);
    } catch (ExecutionException e) {
      return Optional.of(new NotReady(Reason.JOURNAL_UNUSABLE, words(e.getCause())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return loading(opening);
    }
  }

  /**
   * Checks this wallet's journal under {@code secret}, which must not be open, and uses nothing in
   * it. Takes as long as reading it once, and then requests a tick.
   *
   * @return whether it is intact, and reaches each of {@code positions} in the same incarnation
   */
  public CompletableFuture<Boolean> reaches(MasterSecret secret, List<JournalPosition> positions) {
    SegmentFiles files = parts.files(secret);
    CompletableFuture<Boolean> result =
        CompletableFuture.supplyAsync(
                () ->
                    Journal.whileClosed(setup, () -> SegmentHistory.of(files).position())
                        .filter(end -> positions.stream().allMatch(end::continues))
                        .isPresent(),
                setup.executor())
            .exceptionally(_ -> false);
    result.thenRun(opened);
    return result;
  }

  /**
   * The journal under that secret is not to be read any more, nor those of former wallets. Their
   * files stay on the disk, under names that begin with {@code former-}, and {@link #missing}
   * begins a new one.
   */
  public synchronized void setAside(SecretHash secret) {
    aside = secret;
    state = state.outdated(Optional.empty());
  }

  /**
   * Allows the next tick to read the unread journals of older generations. The consent is not
   * remembered over a restart.
   *
   * @throws KmsException CONFLICT unless the state is {@link RewriteState#UNREAD}
   */
  public synchronized void readOlderJournal() {
    if (rewriteState() != RewriteState.UNREAD) {
      throw new KmsException(
          Kind.CONFLICT,
          "this node has no unread journal of an older generation; its journal's state is '"
              + rewriteState().word()
              + "'. Nothing was changed");
    }
    olderAllowed = state.latest().map(JournalOpening::hash).orElse(null);
    state = state.outdated(Optional.empty());
  }

  /** Returns which file is damaged and how, until the journal has been replaced. Does no I/O. */
  public Optional<String> damage() {
    return state.latest().flatMap(JournalOpening::damage).map(Throwable::getMessage);
  }

  /** Returns whether the attempt to open the journal has ended, and left it unused. */
  public boolean isUnusable() {
    return state
        .latest()
        .filter(opening -> opening.done().isDone() && opening.journal().filter(log::isOf).isEmpty())
        .isPresent();
  }

  /** Returns how many files of damaged journals are still set aside. Does no I/O. */
  public int damagedFiles() {
    return maintenance.damagedFiles();
  }

  /** Returns whether the journal was found damaged, and stays unread until {@link #apply}. */
  public boolean awaitsRemedy() {
    return state.latest().filter(JournalOpening::awaitsRemedy).isPresent();
  }

  /**
   * Returns whether {@link DamageRemedy#SALVAGE} applies. A journal that lacks a file is not
   * salvaged, because putting the file back would lose nothing.
   */
  public boolean canBeSalvaged() {
    return state.latest().filter(JournalOpening::canBeSalvaged).isPresent();
  }

  /** Lets the next call of {@link #missing} apply {@code chosen}, if it applies. */
  public synchronized void apply(DamageRemedy chosen) {
    if (chosen == DamageRemedy.SALVAGE ? canBeSalvaged() : awaitsRemedy()) {
      state = state.outdated(Optional.of(chosen));
    }
  }

  /**
   * Begins to apply {@link DamageRemedy#SALVAGE} on a thread of the disk, if it applies and no
   * other remedy has been chosen.
   */
  public synchronized void beginSalvage() {
    if (canBeSalvaged() && !(state instanceof Outdated)) {
      apply(DamageRemedy.SALVAGE);
      opening(state.latest().orElseThrow().secret()).ifPresent(JournalOpening::nudge);
    }
  }

  /** Returns whether the journal has replaced those of older generations. */
  public RewriteState rewriteState() {
    return state.latest().map(JournalOpening::rewriteState).orElse(RewriteState.UNKNOWN);
  }

  /**
   * Returns how many bytes the disk lacks for the rewrite after a rotation; 0 if it has enough. The
   * old journal stays until the new one is complete.
   */
  public long spaceMissingForRewrite() throws IOException {
    // Both are upper bounds: the store counts its overhead, and the journal replaced records.
    long data =
        Math.min(store.totals().bytes(), status().map(JournalStatus::bytes).orElse(Long.MAX_VALUE));
    long needed = data + REWRITE_MARGIN_SEGMENTS * setup.segmentBytes();
    return Math.max(0, needed - setup.disk().freeBytes());
  }

  /** The journal now; empty while it is not open. */
  public Optional<JournalStatus> status() {
    return state
        .latest()
        .flatMap(JournalOpening::journal)
        .map(journal -> journal.status(healingProblem()));
  }

  private Optional<String> healingProblem() {
    return state instanceof InUse used ? used.healingProblem() : Optional.empty();
  }

  private synchronized void noteHealing(JournalOpening opening, Optional<String> problem) {
    if (state instanceof InUse used && used.isAt(opening)) {
      state = new InUse(opening, used.writer(), problem);
    }
  }

  /**
   * Takes nothing more, writes what waits, and seals the journal.
   *
   * @return completes once that is done; fails where it could not be
   */
  public CompletableFuture<Void> close() {
    Optional<JournalOpening> last;
    synchronized (this) {
      last = state.latest();
      state = new Ended(last);
      maintenance.end();
    }
    log.shut();
    return last.map(JournalOpening::close).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  private void vanished(JournalOpening opening) {
    JournalState now = state;
    if (!(now instanceof Ended) && now.latest().equals(Optional.of(opening))) {
      listener.vanished();
    }
  }

  /** Tries once to replace the failed journal of {@code opening}. Runs on a thread of the disk. */
  private void heal(JournalOpening opening) {
    try {
      if (listener.lacksData() && opening.replacement().isEmpty()) {
        // A debtor reads its directory again, which would close its gate while the disk fails.
        opening.journal().orElseThrow().requireWorkingDisk();
      }
      replacement(opening)
          .flatMap(JournalReplacement::attempt)
          .ifPresent(next -> continueWith(next, opening));
    } catch (KmsException e) {
      Optional<String> problem =
          Optional.of("The latest attempt to write a new journal failed: " + cause(e));
      if (!problem.equals(healingProblem())) {
        LOG.log(Level.WARNING, "{0}", problem.get());
      }
      noteHealing(opening, problem);
    }
  }

  private static String cause(KmsException failure) {
    return failure.getCause() instanceof IOException system
        ? DiskFault.reason(system)
        : failure.getMessage();
  }

  /** Returns the replacement to attempt; empty if the next tick opens the journal again instead. */
  private Optional<JournalReplacement> replacement(JournalOpening opening) {
    synchronized (this) {
      Journal broken = opening.journal().orElseThrow();
      if (!state.isAt(opening) || !log.isOf(broken)) {
        return Optional.empty();
      }
      if (opening.replacement().isPresent()) {
        return opening.replacement();
      }
      if (!listener.lacksData() && !opening.isUnread(broken)) {
        opening.beginReplacement(
            new JournalReplacement(parts, opening.secret(), broken, listener::vanished));
        return opening.replacement();
      }
      // A store that lacks data replaces nothing: the files may be a volume that mounted late.
      log.shut();
      state = state.outdated(Optional.empty());
    }
    opened.run();
    return Optional.empty();
  }

  private void continueWith(Journal next, JournalOpening opening) {
    next.markDamageWith(this::withDebt);
    synchronized (this) {
      Journal broken = opening.journal().orElseThrow();
      opening.replaceWith(next);
      noteHealing(opening, Optional.empty());
      store.whileUnder(
          opening.hash(),
          () -> {
            if (log.isOf(broken)) {
              incarnations.keepIn(next::append);
              openLog(next, opening);
            }
          });
    }
    LOG.log(Level.WARNING, "wrote a new journal from memory; this node takes writes again");
    // The tick compares the data with the other members, whose pushes were refused.
    opened.run();
  }

  private static Optional<NotReady> loading(JournalOpening opening) {
    return Optional.of(
        new NotReady(
            Reason.JOURNAL_LOADING,
            "this node reads its journal; " + opening.records() + " records so far"));
  }

  private IncarnationMark withDebt(IncarnationMark mark) {
    // In this order, a debt that ends in between leaves a mark that is too cautious.
    boolean holdsSalvage = listener.holdsSalvage();
    long lostBytes = listener.lostBytes();
    return mark.afterDamage(lostBytes, holdsSalvage && lostBytes > 0);
  }

  /** Returns the opening under {@code secret}, which may begin now; empty if the node stops. */
  private synchronized Optional<JournalOpening> opening(MasterSecret secret) {
    if (state instanceof Ended) {
      return Optional.empty();
    }
    return state
        .latest()
        .filter(now -> state.isAt(now) && now.hash().equals(secret.hash()))
        .filter(now -> !now.mayBeRepeated(setup.clock().millis()))
        // The memory that was being copied may have been set aside.
        .filter(now -> now.replacement().isEmpty() || state.isUsedBy(store.feed().epoch()))
        .or(() -> Optional.of(begin(secret)));
  }

  private JournalOpening begin(MasterSecret secret) {
    log.shut();
    Optional<JournalOpening> former = state.latest();
    Optional<DamageRemedy> remedy =
        state instanceof Outdated due
            ? due.remedy().filter(any -> former.orElseThrow().hash().equals(secret.hash()))
            : Optional.empty();
    JournalOpening next = new JournalOpening(secret, mode(secret), remedy, parts, opened);
    boolean isHandedOver = former.isPresent() && handOver(former.get(), secret);
    state = new Reading(next);
    former
        .map(last -> last.close().handle((none, failure) -> failure == null))
        .orElseGet(() -> CompletableFuture.completedFuture(false))
        .thenAcceptAsync(isClosed -> open(next, isHandedOver && isClosed), setup.executor());
    return next;
  }

  /** Returns what the next opening under {@code secret} does with the files. */
  private Mode mode(MasterSecret secret) {
    if (aside != null && secret.continues(aside)) {
      return Mode.AFRESH;
    }
    return secret.hash().equals(olderAllowed) ? Mode.READ_OLDER : Mode.READ;
  }

  /** Returns whether this is a rotation, and the store holds everything that was ever journaled. */
  private boolean handOver(JournalOpening former, MasterSecret secret) {
    UUID epoch = store.feed().epoch();
    Optional<Journal> used =
        former
            .journal()
            .filter(journal -> secret.earlierHashes().contains(former.hash()))
            .filter(journal -> state.isUsedBy(epoch) && !former.isUnread(journal));
    if (used.isEmpty()) {
      return false;
    }
    completeEpoch = epoch;
    try {
      used.get().claims().end();
      incarnations.leave(used.get()::append);
    } catch (KmsException e) {
      LOG.log(
          Level.WARNING, "the journal from before the rotation is failing: {0}", e.getMessage());
    }
    return true;
  }

  private void open(JournalOpening opening, boolean isDurable) {
    try {
      if (opening.mode() == Mode.AFRESH) {
        FormerFiles.setAside(parts, opening.secret());
        forgetAside(opening);
      }
      Memory complete = isDurable ? Memory.DURABLE : Memory.COMPLETE;
      Memory memory = store.feed().epoch().equals(completeEpoch) ? complete : Memory.PARTIAL;
      Journal journal = opening.read(memory);
      if (opening.mode() != Mode.AFRESH) {
        noteBase(journal);
      }
      reportOrClose(journal, opening);
      opening.logReading(journal);
      if (!opening.isUnread(journal)) {
        useOrClose(journal, opening);
      }
      opening.complete(journal);
    } catch (KmsException e) {
      LOG.log(Level.ERROR, e.getMessage(), e.getCause());
      opening.fail(e, setup.clock().millis());
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.ERROR, "the journal could not be opened", e);
      opening.fail(e, setup.clock().millis());
    }
  }

  private synchronized void noteBase(Journal journal) {
    base = base.or(journal::loadedPosition);
  }

  private void reportOrClose(Journal journal, JournalOpening opening) {
    try {
      listener.found(opening.secret().firstHash(), opening.found(journal));
    } catch (IOException e) {
      journal.close();
      throw JournalException.of(e);
    }
  }

  /** A journal that stayed open would keep the directory locked. */
  private void useOrClose(Journal journal, JournalOpening opening) {
    try {
      use(journal, opening);
    } catch (KmsException e) {
      journal.close();
      throw e;
    }
  }

  private synchronized void forgetAside(JournalOpening done) {
    if (state.latest().equals(Optional.of(done))) {
      aside = null;
    }
  }

  /** Unless the node ended, or the secret changed, while it was read. */
  private synchronized void use(Journal journal, JournalOpening opening) {
    boolean isReplaced = opening.journal().filter(now -> now != journal).isPresent();
    if (!state.isAt(opening) || isReplaced) {
      return;
    }
    store.whileUnder(opening.hash(), () -> writeTo(journal, opening));
    maintenance.begin();
  }

  private void writeTo(Journal journal, JournalOpening opening) {
    if (log.isOf(journal)) {
      return;
    }
    journal.markDamageWith(this::withDebt);
    UUID epoch = store.feed().epoch();
    state = new InUse(opening, epoch, Optional.empty());
    if (opening.mode() == Mode.READ_OLDER) {
      olderAllowed = null;
    }
    // Before any record of this incarnation, so that none is there without it.
    if (epoch.equals(completeEpoch)) {
      incarnations.keepIn(journal::append);
    } else {
      if (opening.isUnread(journal)) {
        incarnations.abandon();
      }
      incarnations.begin(
          opening.hash(), journal.formerIncarnation(), opening.ending(journal), journal::append);
    }
    openLog(journal, opening);
  }

  private void openLog(Journal journal, JournalOpening opening) {
    log.open(journal);
    opening.beginRewrite(journal);
  }

  private static String words(Throwable cause) {
    return cause instanceof KmsException
        ? String.valueOf(cause.getMessage())
        : "it could not be opened; the node's log has more";
  }
}
