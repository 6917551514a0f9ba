package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationKeeper.Ending;
import io.novakms.journal.JournalException.Problem;
import io.novakms.journal.JournalRewrite.Source;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.StoreTotals;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The journal under one master secret, from the moment it begins to be read until it is closed. */
final class JournalOpening {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final Set<Problem> LASTING =
      EnumSet.of(Problem.DAMAGED, Problem.LATER, Problem.HEAP);

  /** These failures may end, but each attempt can read the whole journal. */
  private static final Set<Problem> COSTLY = EnumSet.of(Problem.UNREADABLE, Problem.CROWDED);

  private static final Duration COSTLY_PAUSE = Duration.ofSeconds(15);

  /** What to do with the files that are there. */
  enum Mode {
    /** Read the journals of the newest generation. */
    READ,
    /** Read those of older generations as well, as an operator has allowed. */
    READ_OLDER,
    /** Set all of them aside. */
    AFRESH
  }

  /** What the store holds of the journals of older generations. */
  enum Memory {
    /** Possibly not everything. */
    PARTIAL,
    /** Everything, and possibly records that no journal has. */
    COMPLETE,
    /** Everything, and nothing that is not on the disk. */
    DURABLE
  }

  private final MasterSecret secret;
  private final Mode mode;
  private final Optional<DamageRemedy> remedy;
  private final Runnable nudged;
  private final JournalParts parts;
  private final CompletableFuture<Journal> done = new CompletableFuture<>();
  private volatile long records;
  private volatile boolean nudges;
  private volatile Throwable failure;
  private volatile InheritedJournals inherited;
  private volatile Journal journal;
  private volatile OlderJournals older;

  /** Null in generation 0, which has nothing to replace. */
  private volatile Source source;

  private volatile JournalRewrite rewrite;
  private volatile JournalReplacement replacement;
  private volatile long failedAtMs;

  /**
   * One that was not begun.
   *
   * @param remedy what to do about the damage that the previous opening found
   * @param nudged called at the end where {@link #nudge} was called before
   */
  JournalOpening(
      MasterSecret secret,
      Mode mode,
      Optional<DamageRemedy> remedy,
      JournalParts parts,
      Runnable nudged) {
    this.parts = parts;
    this.secret = secret;
    this.remedy = remedy;
    this.mode = mode;
    this.nudged = nudged;
  }

  MasterSecret secret() {
    return secret;
  }

  SecretHash hash() {
    return secret.hash();
  }

  Mode mode() {
    return mode;
  }

  RewriteState rewriteState() {
    Journal open = journal;
    if (open == null) {
      return RewriteState.UNKNOWN;
    }
    if (source == null || open.isRewritten()) {
      return RewriteState.COMPLETE;
    }
    return isUnread(open) ? RewriteState.UNREAD : RewriteState.REWRITING;
  }

  /**
   * Returns whether an older journal that was not read may have records that {@code read} lacks.
   */
  boolean isUnread(Journal read) {
    return source == Source.MEMBERS && !read.isRewritten();
  }

  Ending ending(Journal read) {
    if (!read.isWhole() || source != null && !read.isRewritten()) {
      return Ending.DOUBTFUL;
    }
    return read.wasSealed() ? Ending.SEALED : Ending.UNSEALED;
  }

  /**
   * Whether it failed for a reason that may be over now. To read all of a damaged journal again and
   * again is of no use.
   */
  boolean mayBeRepeated(long nowMs) {
    if (!(failure instanceof JournalException known)) {
      return failure != null;
    }
    boolean isPaused =
        COSTLY.contains(known.problem()) && Math.abs(nowMs - failedAtMs) < COSTLY_PAUSE.toMillis();
    return !isPaused && !LASTING.contains(known.problem());
  }

  /** Returns the damage that kept the journal from being read, or that has failed it since. */
  Optional<DamagedException> damage() {
    Throwable found =
        journal()
            .flatMap(open -> open.failure().or(open::decay))
            .map(Throwable.class::cast)
            .orElse(failure);
    return found instanceof JournalException known
            && (known.problem() == Problem.DAMAGED || known.problem() == Problem.DECAYED)
        ? Optional.of((DamagedException) known.getCause())
        : Optional.empty();
  }

  /**
   * Returns whether a {@link DamageRemedy} applies. It does not if the damage appeared after the
   * check, because the store then has a part of the journal.
   */
  boolean awaitsRemedy() {
    return failure != null && damage().isPresent() && records == 0 && mode != Mode.READ_OLDER;
  }

  /** Returns whether a remedy applies, and no file that could be put back is missing. */
  boolean canBeSalvaged() {
    return awaitsRemedy() && !(damage().orElseThrow() instanceof MissingSegmentException);
  }

  /** Completes when the journal can be used; fails with the reason where it can't. */
  CompletableFuture<Journal> done() {
    return done.thenApply(first -> journal);
  }

  /** Returns the replacement of the present journal, if one has begun. */
  Optional<JournalReplacement> replacement() {
    return Optional.ofNullable(replacement).filter(begun -> begun.isOf(journal));
  }

  /** Lets {@link #close} end {@code begun}, which has taken over the present journal. */
  void beginReplacement(JournalReplacement begun) {
    replacement = begun;
  }

  /** Continues with the journal that the {@link #replacement} has opened. */
  void replaceWith(Journal next) {
    journal = next;
  }

  /** Reads the journal. If that finds damage, applies the remedy, and reads the replacement. */
  Journal read(Memory memory) {
    try {
      return readWhole(memory);
    } catch (JournalException e) {
      if (remedy.isEmpty() || e.problem() != Problem.DAMAGED || records > 0) {
        throw e;
      }
    }
    RecordsUnderSecret store = store();
    Journal.whileClosed(
        parts.setup(),
        () -> new DamagedJournals(parts, secret).replace(remedy.get(), replay(store), store));
    return readWhole(memory);
  }

  private RecordsUnderSecret store() {
    return parts.store().under(hash());
  }

  private StoreReplay replay(RecordsUnderSecret store) {
    boolean takesSalvage =
        mode == Mode.READ_OLDER || remedy.equals(Optional.of(DamageRemedy.SALVAGE));
    return new StoreReplay(
        parts.store(), store, parts.setup().heap(), takesSalvage, () -> records++);
  }

  /** Returns the journals that {@link #read} has read; {@code own} is its result. */
  FoundJournals found(Journal own) {
    Wallet self = parts.self().get();
    int generation = secret.generation();
    List<Found> all = new ArrayList<>(inherited.found());
    all.addAll(older.found());
    own.loadedPosition().ifPresent(at -> all.add(new Found(self, at, own.isRewritten())));
    if (inherited.isAnyIncomplete()) {
      dropDependentsOfGap(all, generation);
    }
    older.incompleteGenerations().forEach(incomplete -> dropDependentsOfGap(all, incomplete));
    Reading reading = isUnread(own) ? Reading.WITHOUT_OLDER : Reading.COMPLETE;
    Map<Wallet, IncarnationMark> afterDamage = othersAfterDamage();
    own.formerIncarnation()
        .filter(mark -> mark.lostBytes() > 0)
        .ifPresent(mark -> afterDamage.put(self, mark));
    return new FoundJournals(
        mode == Mode.AFRESH ? Reading.SET_ASIDE : reading, generation, all, afterDamage);
  }

  private Map<Wallet, IncarnationMark> othersAfterDamage() {
    Map<Wallet, IncarnationMark> marks = older.afterDamage();
    marks.putAll(inherited.afterDamage());
    return marks;
  }

  /** Marks a new journal before it gets salvaged records, so that they never appear unmarked. */
  private void inheritDamage(Journal read) {
    if (read.formerIncarnation().isEmpty()) {
      othersAfterDamage().values().stream()
          .max(Comparator.comparing(IncarnationMark::isSalvage))
          .ifPresent(
              mark -> {
                read.markDamageWith(next -> next.afterDamage(mark.lostBytes(), mark.isSalvage()));
                read.append(mark);
              });
    }
  }

  /**
   * Handles an incomplete journal that no journal of the same generation makes up for. Those of
   * older generations are then out of date, and later ones count only if they have replaced it.
   */
  private static void dropDependentsOfGap(List<Found> all, int generation) {
    if (all.stream().noneMatch(found -> found.position().generation() == generation)) {
      all.removeIf(found -> found.position().generation() < generation || !found.isRewritten());
    }
  }

  /** How many records were read by now. */
  long records() {
    return records;
  }

  /** Where this did not end yet, its end is to be told. */
  void nudge() {
    nudges = true;
  }

  /** The journal, where it can be used. */
  Optional<Journal> journal() {
    return Optional.ofNullable(journal);
  }

  /**
   * Reads the journal into the store, and those of former wallets before it, and writes to it what
   * the store holds beside what it has. The store need not be empty: a former reading may have
   * failed halfway, and records that were set aside with their secret may include some that the
   * journal failed to write.
   *
   * <p>After a rotation, a running node only creates the new journal here. {@link JournalRewrite}
   * copies the records later, so that the time for which the gate is closed does not depend on
   * them.
   *
   * @throws KmsException where it can't be used
   */
  private Journal readWhole(Memory memory) {
    JournalSetup setup = parts.setup();
    Wallet self = parts.self().get();
    RecordsUnderSecret store = store();
    StoreReplay replay = replay(store);
    SegmentFiles own = parts.files(secret);
    older = new OlderJournals(parts, secret);
    inherited = new InheritedJournals(parts);
    if (memory == Memory.DURABLE && Journal.whileClosed(setup, () -> own.numbers().isEmpty())) {
      source = Source.STORE;
      return Journal.open(setup, self, secret, replay);
    }
    // The node may have caught up and begun to delete the older journals since the consent.
    if (mode == Mode.READ_OLDER
        && !Journal.whileClosed(setup, () -> SegmentHistory.of(own).isRewritten())) {
      older.read(replay);
    }
    if (mode != Mode.AFRESH) {
      inherited = InheritedJournals.read(parts, own, replay);
    }
    if (secret.generation() > 0) {
      boolean isUnread =
          mode == Mode.READ
              && memory == Memory.PARTIAL
              && Journal.whileClosed(
                  setup, () -> older.areNeededBeside(secret.generation(), inherited));
      source = isUnread ? Source.MEMBERS : Source.JOURNAL;
    }
    // What others wrote is not in this node's journal yet.
    store.beginReplay();
    Journal read = Journal.open(setup, self, secret, replay);
    try {
      replay.requireComplete();
      inheritDamage(read);
      new UnwrittenRecords(store, read, parts.scheduler()).write(store.notReplayed());
      return read;
    } catch (RuntimeException e) {
      read.close();
      throw e;
    }
  }

  /** Starts the rewrite that {@code read} needs, if any, now that the store writes to it. */
  void beginRewrite(Journal read) {
    RecordsUnderSecret store = store();
    if (source != null) {
      rewrite = new JournalRewrite(parts, source, read, store, older);
      advanceRewrite();
    }
  }

  /** Resumes the rewrite, if one is unfinished. Returns at once. */
  void advanceRewrite() {
    Optional.ofNullable(rewrite).ifPresent(JournalRewrite::advance);
  }

  /** Logs what {@link #read} has found. */
  void logReading(Journal read) {
    JournalStatus status = read.status();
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
    if (isUnread(read)) {
      LOG.log(
          Level.WARNING,
          "the journal was not rewritten after a rotation, so the older one is not read: this node"
              + " needs the data of other members, or an operator's consent");
    }
  }

  void complete(Journal read) {
    journal = read;
    done.complete(read);
    end();
  }

  void fail(Throwable cause, long nowMs) {
    failedAtMs = nowMs;
    failure = cause;
    done.completeExceptionally(cause);
    end();
  }

  private void end() {
    if (nudges) {
      nudged.run();
    }
  }

  /** Closes the journal, once it was read; completes when that is done, and fails as it does. */
  CompletableFuture<Void> close() {
    Executor executor = parts.setup().executor();
    JournalReplacement begun = replacement;
    if (begun != null) {
      return begun.cancel().thenComposeAsync(Journal::close, executor);
    }
    return done.handleAsync(
            (read, failed) ->
                failed == null ? read.close() : CompletableFuture.<Void>completedFuture(null),
            executor)
        .thenCompose(closing -> closing);
  }

  /** Those of former wallets; there are none before {@link #journal} is there. */
  void tidyInherited() {
    inherited.tidy(store());
  }

  /** What the store holds, as the journal asks for it. */
  CurrentRecords held() {
    RecordsUnderSecret records = store();
    StoreTotals totals = parts.store().totals();
    return new CurrentRecords() {
      @Override
      public void ifCurrent(AppId app, DataRecord record, Runnable copy) {
        records.ifHeld(app, record, copy);
      }

      @Override
      public long journalBytes() {
        return EntryCodec.frameBytes(totals.records(), totals.contentBytes());
      }
    };
  }
}
