package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFault;
import io.novakms.journal.JournalOpening.Memory;
import io.novakms.journal.JournalOpening.Mode;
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
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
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
  private final Succession succession;
  private final Supplier<Wallet> self;
  private final DataStore store;
  private final DurableLog log;
  private final IncarnationKeeper incarnations;
  private final Scheduler scheduler;
  private final Runnable opened;
  private final JournalMaintenance maintenance;
  private volatile JournalOpening current;
  private volatile boolean ended;
  private volatile JournalListener listener = JournalListener.NONE;
  private volatile Optional<JournalPosition> base = Optional.empty();
  private volatile Wallet lastUser;
  private SecretHash aside;
  private boolean isOutdated;

  /** The master secret of {@link #current}. */
  private MasterSecret openedWith;

  /** What the next opening does about the damage that {@link #current} has found. */
  private Optional<DamageRemedy> remedy = Optional.empty();

  /** Why the latest attempt to replace the journal failed; empty once one has succeeded. */
  private volatile Optional<String> healingProblem = Optional.empty();

  /** The secret under which an operator has allowed to read older journals. */
  private SecretHash consent;

  /** The epoch of the store that wrote to {@link #current}; null if none did. */
  private UUID usedBy;

  /** The epoch of a store that holds everything in the journals of older generations. */
  private volatile UUID completeMemory;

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
    this.succession =
        new Succession(
            incarnations::isOtherMember,
            wallet -> wallet.equals(lastUser),
            store.limits().tombstoneRetention());
    this.self = self;
    this.store = store;
    this.log = log;
    this.incarnations = incarnations;
    this.scheduler = scheduler;
    this.opened = opened;
    this.maintenance =
        new JournalMaintenance(
            () -> current,
            store,
            log,
            incarnations,
            scheduler,
            setup.executor(),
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
  public void wasLastUsedBy(Wallet wallet) {
    lastUser = wallet;
  }

  /** Returns how far the journal reached that this process found at its start, if it found one. */
  public Optional<JournalPosition> base() {
    return base;
  }

  /** Returns how far the journal in use reaches on the disk; empty while none is in use. */
  public Optional<JournalPosition> position() {
    return Optional.ofNullable(current)
        .flatMap(JournalOpening::journal)
        .filter(journal -> ended || log.isOf(journal))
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
    JournalOpening opening = opening(secret);
    try {
      Journal journal = scheduler.await(opening.done(), MOMENT);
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
   * The journal under that secret is not to be read any more, nor those of former wallets. Their
   * files stay on the disk, under names that begin with {@code former-}, and {@link #missing}
   * begins a new one.
   */
  public synchronized void setAside(SecretHash secret) {
    aside = secret;
    isOutdated = true;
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
              + rewriteState().code()
              + "'. Nothing was changed");
    }
    consent = current.hash();
    isOutdated = true;
  }

  /** Returns which file is damaged and how, until the journal has been replaced. Does no I/O. */
  public Optional<String> damage() {
    return Optional.ofNullable(current).flatMap(JournalOpening::damage).map(Throwable::getMessage);
  }

  /** Returns whether the journal was found damaged, and stays unread until {@link #apply}. */
  public boolean awaitsRemedy() {
    return Optional.ofNullable(current).filter(JournalOpening::awaitsRemedy).isPresent();
  }

  /**
   * Lets the next call of {@link #missing} apply {@code chosen}, if the journal {@link
   * #awaitsRemedy}. A journal that lacks a file is not salvaged, because putting the file back
   * would lose nothing.
   */
  public synchronized void apply(DamageRemedy chosen) {
    if (awaitsRemedy()
        && (chosen == DamageRemedy.DISCARD
            || !(current.damage().orElseThrow() instanceof MissingSegmentException))) {
      remedy = Optional.of(chosen);
      isOutdated = true;
    }
  }

  /** Returns whether the journal has replaced those of older generations. */
  public RewriteState rewriteState() {
    JournalOpening now = current;
    return now == null ? RewriteState.UNKNOWN : now.rewriteState();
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
    return Optional.ofNullable(current)
        .flatMap(JournalOpening::journal)
        .map(Journal::status)
        .map(this::withHealingProblem);
  }

  private JournalStatus withHealingProblem(JournalStatus status) {
    return healingProblem
        .filter(any -> status.state() == JournalStatus.State.FAILED)
        .map(why -> status.withProblem(status.problem().orElseThrow() + ". " + why))
        .orElse(status);
  }

  /**
   * Takes nothing more, writes what waits, and seals the journal.
   *
   * @return completes once that is done; fails where it could not be
   */
  public CompletableFuture<Void> close() {
    JournalOpening last;
    synchronized (this) {
      ended = true;
      maintenance.end();
      last = current;
    }
    log.shut();
    return last == null ? CompletableFuture.completedFuture(null) : last.close(setup.executor());
  }

  private void vanished(JournalOpening opening) {
    if (!ended && current == opening) {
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
          .flatMap(begun -> begun.attempt(scheduler))
          .ifPresent(next -> continueWith(next, opening));
    } catch (KmsException e) {
      Optional<String> problem =
          Optional.of("The latest attempt to write a new journal failed: " + cause(e));
      if (!problem.equals(healingProblem)) {
        LOG.log(Level.WARNING, "{0}", problem.get());
      }
      healingProblem = problem;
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
      if (ended || current != opening || isOutdated || !log.isOf(broken)) {
        return Optional.empty();
      }
      if (opening.replacement().isPresent()) {
        return opening.replacement();
      }
      if (!listener.lacksData() && !opening.isUnread(broken)) {
        opening.beginReplacement(new JournalReplacement(replacementParts(), broken));
        return opening.replacement();
      }
      // A store that lacks data replaces nothing: the files may be a volume that mounted late.
      log.shut();
      isOutdated = true;
    }
    opened.run();
    return Optional.empty();
  }

  private JournalReplacement.Parts replacementParts() {
    return new JournalReplacement.Parts(
        setup,
        self.get(),
        openedWith,
        succession,
        store.under(current.hash()),
        incarnations,
        listener::vanished);
  }

  private void continueWith(Journal next, JournalOpening opening) {
    next.markDamageWith(listener::lostBytes);
    synchronized (this) {
      Journal broken = opening.journal().orElseThrow();
      opening.replaceWith(next);
      healingProblem = Optional.empty();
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

  private synchronized JournalOpening opening(MasterSecret secret) {
    JournalOpening now = current;
    if (now == null
        || !now.hash().equals(secret.hash())
        || now.mayBeRepeated(setup.clock().millis())
        || isOutdated
        // The memory that was being copied has been set aside.
        || now.replacement().isPresent() && !store.feed().epoch().equals(usedBy)) {
      now = begin(secret, now);
      current = now;
    }
    return now;
  }

  private JournalOpening begin(MasterSecret secret, JournalOpening former) {
    log.shut();
    isOutdated = false;
    JournalOpening next = new JournalOpening(secret.hash(), mode(secret), store, opened);
    boolean isHandedOver = former != null && handOver(former, secret);
    usedBy = null;
    openedWith = secret;
    Optional<DamageRemedy> chosen = remedy.filter(any -> former.hash().equals(secret.hash()));
    remedy = Optional.empty();
    CompletableFuture<Boolean> isSealed =
        former == null
            ? CompletableFuture.completedFuture(false)
            : former.close(setup.executor()).handle((none, failure) -> failure == null);
    isSealed.thenAcceptAsync(
        isClosed -> open(secret, next, chosen, isHandedOver && isClosed), setup.executor());
    return next;
  }

  private Mode mode(MasterSecret secret) {
    if (aside != null && secret.continues(aside)) {
      return Mode.AFRESH;
    }
    return secret.hash().equals(consent) ? Mode.READ_OLDER : Mode.READ;
  }

  /** Returns whether this is a rotation, and the store holds everything that was ever journaled. */
  private boolean handOver(JournalOpening former, MasterSecret secret) {
    Optional<Journal> used =
        former
            .journal()
            .filter(journal -> secret.earlierHashes().contains(former.hash()))
            .filter(journal -> store.feed().epoch().equals(usedBy) && !former.isUnread(journal));
    if (used.isEmpty()) {
      return false;
    }
    completeMemory = usedBy;
    try {
      incarnations.leave(used.get()::append);
    } catch (KmsException e) {
      LOG.log(
          Level.WARNING, "the journal from before the rotation is failing: {0}", e.getMessage());
    }
    return true;
  }

  private Memory memory(boolean isDurable) {
    if (!store.feed().epoch().equals(completeMemory)) {
      return Memory.PARTIAL;
    }
    return isDurable ? Memory.DURABLE : Memory.COMPLETE;
  }

  private void open(
      MasterSecret secret,
      JournalOpening opening,
      Optional<DamageRemedy> chosen,
      boolean isDurable) {
    try {
      if (chosen.isPresent()) {
        SegmentFiles own = new SegmentFiles(setup, self.get(), secret);
        opening.applyRemedy(chosen.get(), setup, own, succession);
      }
      if (opening.mode() == Mode.AFRESH) {
        FormerFiles.setAside(setup, self.get(), secret, succession);
        forgetAside(opening);
      }
      Journal journal =
          opening.read(
              setup,
              self.get(),
              secret,
              succession,
              store.under(secret.hash()),
              memory(isDurable),
              scheduler);
      if (opening.mode() != Mode.AFRESH) {
        base = base.or(journal::loadedPosition);
      }
      reportOrClose(secret, journal, opening);
      JournalStatus status = journal.status();
      LOG.log(Level.INFO, "read the journal: {0} records", status.loadedRecords());
      if (status.tornBytes() > 0) {
        LOG.log(
            Level.WARNING,
            "cut {0} bytes of the journal, from a write that a crash interrupted and that "
                + "was never acknowledged",
            status.tornBytes());
      }
      if (!status.others().isEmpty()) {
        LOG.log(
            Level.INFO,
            "{0} files in KMS_DATA_DIR belong to journals under other master secrets, and stay as"
                + " they are",
            status.others().size());
      }
      if (opening.isUnread(journal)) {
        LOG.log(
            Level.WARNING,
            "the journal was not rewritten after a rotation, so the older one is not read: this node"
                + " needs the data of other members, or an operator's consent");
      } else {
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

  private void reportOrClose(MasterSecret secret, Journal journal, JournalOpening opening) {
    try {
      listener.found(secret.firstHash(), opening.found(self.get(), journal, secret.generation()));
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
    if (current == done) {
      aside = null;
    }
  }

  /** Unless the node ended, or the secret changed, while it was read. */
  private synchronized void use(Journal journal, JournalOpening opening) {
    boolean isReplaced = opening.journal().filter(now -> now != journal).isPresent();
    if (ended || current != opening || isOutdated || isReplaced) {
      return;
    }
    store.whileUnder(opening.hash(), () -> writeTo(journal, opening));
    maintenance.begin();
  }

  private void writeTo(Journal journal, JournalOpening opening) {
    if (log.isOf(journal)) {
      return;
    }
    journal.markDamageWith(listener::lostBytes);
    usedBy = store.feed().epoch();
    consent = opening.mode() == Mode.READ_OLDER ? null : consent;
    // Before any record of this incarnation, so that none is there without it.
    if (usedBy.equals(completeMemory)) {
      incarnations.keepIn(journal::append);
    } else {
      if (opening.isUnread(journal)) {
        incarnations.abandon();
      }
      incarnations.begin(
          opening.hash(), journal.formerIncarnation(), opening.isWhole(journal), journal::append);
    }
    openLog(journal, opening);
  }

  private void openLog(Journal journal, JournalOpening opening) {
    log.open(journal);
    opening.beginRewrite(
        journal, store.under(opening.hash()), incarnations, scheduler, setup.executor());
  }

  private static String words(Throwable cause) {
    return cause instanceof KmsException
        ? Objects.toString(cause.getMessage())
        : "it could not be opened; the node's log has more";
  }
}
