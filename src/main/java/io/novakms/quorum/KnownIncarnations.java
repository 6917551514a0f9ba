package io.novakms.quorum;

import io.novakms.journal.IncarnationKeeper;
import io.novakms.journal.IncarnationLog;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The incarnation of this node, and the latest incarnation of each other member that it knows of.
 * An incarnation begins with the process, and anew whenever the store is emptied. Its number is the
 * time at which it began, in Unix milliseconds, and is raised above each that another member names
 * for this node's wallet: a node whose clock was set back over a restart is not taken for its
 * former incarnation.
 *
 * <p>With a journal, the incarnation goes on where that journal was read whole, and the node had
 * stopped in order or was not away for long: all that it ever reported of what it stores is true of
 * what was read. So what decides that is written to the journal: the incarnation, the incarnations
 * known, and whether the memory is complete. Before the journal was read there is no incarnation,
 * and nothing may be stated.
 *
 * <p>Only reports of authenticated members count. Incarnations of wallets that are no members are
 * dropped, so that it never holds more than there are members. Safe for use by many threads.
 */
public final class KnownIncarnations implements IncarnationKeeper {
  /**
   * How often the journal is told that an incarnation goes on, in the time that a node may be away.
   */
  private static final int REPORTED_AGAIN = 8;

  /**
   * How far in the future an incarnation may lie that one member says of another. No clock gave a
   * later one; received once, it would be passed on for ever, and no incarnation could follow it.
   */
  private static final Duration FARTHEST = Duration.ofDays(365);

  private final Supplier<Wallet> self;
  private final Supplier<UUID> memory;
  private final Predicate<Wallet> isOtherMember;
  private final Clock clock;
  private final Optional<IncarnationLog> log;
  private final Optional<Duration> longestAway;

  private volatile LongPredicate isMemberSince = _ -> false;
  private final Set<Wallet> silent = ConcurrentHashMap.newKeySet();

  // Changed under the lock of this object.
  private volatile IncarnationState state;
  private CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);
  private long savedAtMs;
  private boolean hasBegun;
  private volatile boolean wasSuperseded;

  /**
   * Begins an incarnation that ends with the process. With a log, {@link #begin} decides instead.
   *
   * @param self the wallet of this node; not asked for before something is received or reported
   * @param memory the epoch of the store: another one means that the store was emptied
   * @param isOtherMember whether a wallet is that of another member
   * @param clock gives the number of an incarnation
   * @param log where the incarnation is kept; empty where memory is all there is
   * @param longestAway for how long the node may have been away and remain caught up; empty if it
   *     never continues an incarnation: in an enclave the host can show an old journal
   */
  public KnownIncarnations(
      Supplier<Wallet> self,
      Supplier<UUID> memory,
      Predicate<Wallet> isOtherMember,
      Clock clock,
      Optional<IncarnationLog> log,
      Optional<Duration> longestAway) {
    this.self = self;
    this.memory = memory;
    this.isOtherMember = isOtherMember;
    this.clock = clock;
    this.log = log;
    this.longestAway = longestAway;
    this.state = born(memory.get(), Math.max(1, clock.millis()), 0, Incarnations.NONE);
  }

  /** Sets the test of whether this node's registration dates from before a Unix millisecond. */
  public void watchRegistration(LongPredicate test) {
    isMemberSince = test;
  }

  /** The number of this node's incarnation; one that may not come to be, before that is decided. */
  public long incarnation() {
    return current().incarnation();
  }

  /** The latest incarnation of each other member that is known. */
  public Incarnations others() {
    return state.others();
  }

  /**
   * What this node knows now: its incarnation, and the incarnations that it knows of, its own
   * included. It has no incarnation before that is decided.
   */
  public IncarnationView own() {
    IncarnationState now = current();
    Wallet wallet = self.get();
    long incarnation = now.isDecided() ? now.incarnation() : 0;
    return new IncarnationView(wallet, incarnation, now.others().with(wallet, incarnation));
  }

  /** As {@link #own}, to be sent to other members; empty before the incarnation is decided. */
  public Optional<IncarnationView> reported() {
    return Optional.of(own()).filter(now -> now.incarnation() > 0);
  }

  /**
   * What this node states to others where that may count in a quorum: returns once a restart does
   * not forget it.
   *
   * @throws KmsException UNAVAILABLE where the journal is not read, or does not take it
   */
  public IncarnationView durable() {
    IncarnationView reported = own();
    if (reported.incarnation() == 0) {
      throw new KmsException(Kind.UNAVAILABLE, "this node's journal is not open yet: try again");
    }
    log.ifPresent(kept -> kept.await(saved()));
    return reported;
  }

  /**
   * Remembers the incarnation of the member that reported something, and the incarnations that it
   * knew of.
   */
  public void learn(IncarnationView view) {
    silent.remove(view.member());
    Wallet wallet = self.get();
    long farthest = clock.millis() + FARTHEST.toMillis();
    Incarnations known = view.known().only((member, incarnation) -> incarnation <= farthest);
    Incarnations reported =
        view.incarnation() > 0 ? known.with(view.member(), view.incarnation()) : known;
    synchronized (this) {
      IncarnationState before = current();
      Incarnations others =
          before.others().join(reported).only((member, incarnation) -> isOtherMember.test(member));
      long named = Math.max(before.named(), reported.of(wallet));
      IncarnationState after = before.after(others, named);
      wasSuperseded |= before.named() == before.incarnation() && named > before.named();
      if (after.incarnation() > before.incarnation() || !others.equals(before.others())) {
        become(after);
      } else {
        state = after;
      }
    }
  }

  /**
   * The memory has all that a majority acknowledged before {@code incarnation}, if that is not
   * over.
   */
  public void complete(long incarnation) {
    if (current().isComplete()) {
      return;
    }
    synchronized (this) {
      IncarnationState before = current();
      if (before.incarnation() == incarnation && !before.isComplete()) {
        become(before.complete());
      }
    }
  }

  /**
   * Whether {@code incarnation} is not over, and {@link #complete} was said of it, or a former
   * process.
   */
  public boolean isComplete(long incarnation) {
    IncarnationState now = current();
    return now.isDecided() && now.isComplete() && now.incarnation() == incarnation;
  }

  @Override
  public synchronized void begin(
      SecretHash secret,
      Optional<IncarnationMark> former,
      Ending ending,
      Function<IncarnationMark, CompletableFuture<Void>> journal) {
    IncarnationState now = current();
    state =
        former
            .filter(mark -> !hasBegun && ending != Ending.DOUBTFUL && isLatest(mark, now))
            .map(mark -> following(mark, ending, now))
            .orElseGet(() -> now.decided(former));
    hasBegun = true;
    save(journal);
  }

  @Override
  public synchronized CompletableFuture<Void> keepIn(
      Function<IncarnationMark, CompletableFuture<Void>> journal) {
    save(journal);
    return saved;
  }

  @Override
  public synchronized void leave(Function<IncarnationMark, CompletableFuture<Void>> journal) {
    IncarnationState now = current();
    journal.apply(
        new IncarnationMark(now.incarnation(), false, now.others().byWallet(), clock.millis()));
  }

  @Override
  public synchronized void abandon() {
    IncarnationState now = current();
    state = born(now.memory(), now.incarnation() + 1, now.named(), now.others());
  }

  /** Ends the present incarnation, and any that the journal would continue. */
  public synchronized void end() {
    IncarnationState now = current();
    become(now.after(now.others(), Math.max(clock.millis(), now.incarnation() + 1)));
  }

  /** Appends the present incarnation to the journal again. */
  public synchronized void saveAgain() {
    become(current());
  }

  /** Begins to watch whether {@code member} states its incarnation again. */
  void awaitWordOf(Wallet member) {
    silent.add(member);
  }

  /** Returns whether {@code member} has stated nothing since {@link #awaitWordOf}. */
  boolean isSilent(Wallet member) {
    return silent.contains(member);
  }

  /** Returns whether members have ended an incarnation that they knew this process to be in. */
  boolean wasSuperseded() {
    return wasSuperseded;
  }

  @Override
  public boolean hasCaughtUp() {
    return isComplete(incarnation());
  }

  /** Returns what this node can rely on while it has not caught up. */
  public Basis basis() {
    IncarnationState now = current();
    return now.isDecided() ? now.basis() : Basis.NONE;
  }

  /** Records {@code basis} for {@code incarnation}, unless that is over or has caught up. */
  public synchronized void relyOn(Basis basis, long incarnation) {
    IncarnationState now = current();
    if (now.incarnation() == incarnation && !now.isComplete()) {
      become(now.relyingOn(basis));
    }
  }

  @Override
  public boolean isOtherMember(Wallet wallet) {
    return isOtherMember.test(wallet);
  }

  @Override
  public synchronized void goesOn() {
    long since = Math.abs(clock.millis() - savedAtMs);
    boolean isDue =
        longestAway.filter(most -> since > most.toMillis() / REPORTED_AGAIN).isPresent();
    if (isDue && current().isDecided()) {
      CompletableFuture<Void> before = saved;
      save();
      // Only the time is new, so no statement has to wait for it.
      if (before.isDone() && !before.isCompletedExceptionally()) {
        saved = before;
      }
    }
  }

  /**
   * An incarnation that another member knows to be over wrote to a journal of which this is an old
   * copy. In an enclave, any journal may be one.
   */
  private boolean isLatest(IncarnationMark former, IncarnationState now) {
    return now.named() <= former.incarnation() && longestAway.isPresent();
  }

  /**
   * After a long downtime, the node must catch up again. Otherwise the last member to return would
   * set its equally old journal aside, on the word of those that came before it. It votes meanwhile
   * unless the journal may be an old image of a running machine, or the members went on without it.
   */
  private IncarnationState following(IncarnationMark former, Ending ending, IncarnationState now) {
    if (Math.abs(clock.millis() - former.atMs()) <= longestAway.orElseThrow().toMillis()) {
      return now.resumed(former);
    }
    if (ending == Ending.SEALED && isMemberSince.test(former.atMs())) {
      return now.resumed(former)
          .relyingOn(former.isComplete() ? Basis.ORDERLY_STOP : former.basis());
    }
    boolean isWhole = former.isComplete() || former.basis().isWhole();
    return now.decided(Optional.of(former)).relyingOn(isWhole ? Basis.WHOLE_JOURNAL : Basis.NONE);
  }

  private IncarnationState current() {
    IncarnationState now = state;
    return now.memory().equals(memory.get()) ? now : emptied();
  }

  private synchronized IncarnationState emptied() {
    IncarnationState before = state;
    UUID now = memory.get();
    if (!now.equals(before.memory())) {
      long incarnation = Math.max(clock.millis(), before.incarnation() + 1);
      state = born(now, incarnation, before.named(), before.others());
    }
    return state;
  }

  private IncarnationState born(UUID now, long incarnation, long named, Incarnations others) {
    return new IncarnationState(now, incarnation, named, others, false, log.isEmpty(), Basis.NONE);
  }

  private void become(IncarnationState next) {
    state = next;
    if (next.isDecided()) {
      save();
    }
  }

  private void save() {
    log.ifPresent(kept -> save(kept::append));
  }

  private void save(Function<IncarnationMark, CompletableFuture<Void>> to) {
    savedAtMs = clock.millis();
    try {
      saved = to.apply(state.mark(savedAtMs));
    } catch (KmsException e) {
      // It is tried again before anything is stated.
      saved = CompletableFuture.failedFuture(e);
    }
  }

  private synchronized CompletableFuture<Void> saved() {
    if (saved.isCompletedExceptionally()) {
      save();
    }
    return saved;
  }
}
