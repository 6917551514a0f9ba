package io.novakms.sync.claim;

import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MemoryRecovery;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Whether this member forgot no promise and no proposal. It has all once {@link ClaimJournal} has
 * restored them, or it has taken over what enough others keep, by the rules for records ({@link
 * MemoryRecovery}). A restored member still asks the others, in case its journal is an old copy.
 * Its incarnations are those of processes, so that nothing counts that a former process accepted.
 *
 * <p>Beside native members: if more than one member left within a lease, majorities before and
 * after may share none. It begins anew then, and needs what every other member keeps. Safe for use
 * by many threads.
 */
final class ClaimRecovery {
  private final KnownIncarnations incarnations;
  private final CatchUp records;
  private final BooleanSupplier isIntroduced;
  private final Ticker ticker;
  private final Duration lease;
  private final long forgottenUntilMs;
  private final long forgottenUntilNanos;

  // Guarded by the lock of this object.
  private final Map<Wallet, Long> left = new HashMap<>();
  private final Set<Wallet> merged = new HashSet<>();
  private Set<Wallet> others = Set.of();
  private Set<Wallet> withoutClaims = Set.of();
  private MemoryRecovery recovery = new MemoryRecovery();
  private boolean isKnown;
  private boolean needsAll;
  private long incarnation;
  private long restoredIn;
  private ChainPosition restoredMembership = ChainPosition.START;
  private boolean hasMerged;
  private volatile boolean isCaughtUp;

  /**
   * A member that has nothing yet.
   *
   * @param incarnations of this process, kept nowhere
   * @param records whether this node has all records
   * @param isIntroduced whether the members could object to this process's journal
   * @param ahead how far a ballot may be ahead of this node's clock
   * @param lease how long a node may go without hearing that a member left
   */
  ClaimRecovery(
      KnownIncarnations incarnations,
      CatchUp records,
      BooleanSupplier isIntroduced,
      Clock clock,
      Ticker ticker,
      Duration ahead,
      Duration lease) {
    this.incarnations = incarnations;
    this.records = records;
    this.isIntroduced = isIntroduced;
    this.ticker = ticker;
    this.lease = lease;
    this.forgottenUntilMs = clock.millis() + ahead.toMillis();
    this.forgottenUntilNanos = ticker.nanos() + ahead.toNanos();
  }

  /** The members now; for each tick. */
  synchronized void know(PeerSet peers, Wallet self) {
    Set<Wallet> now = peers.wallets();
    now.remove(self);
    long nanos = ticker.nanos();
    left.values().removeIf(at -> nanos - at > lease.toNanos());
    // A coordinated membership change itself keeps the majorities intersecting.
    Set<Wallet> gone = new HashSet<>(records.memberships().isCoordinated() ? Set.of() : others);
    gone.removeAll(now);
    gone.forEach(member -> left.put(member, nanos));
    others = Set.copyOf(now);
    isKnown = true;
    if (!gone.isEmpty() && left.size() > 1) {
      startOver();
      needsAll = true;
    }
    settle();
  }

  /** Notes the members that this process has itself seen to be native. */
  synchronized void knowWithoutClaims(Set<Wallet> members) {
    withoutClaims = Set.copyOf(members);
  }

  /**
   * Returns whether the next process may rely on this one's claims. Beside native members it may
   * not, because it would not know who has left.
   */
  synchronized boolean outlastsRestart() {
    settle();
    return (hasMerged || restoredIn == records.incarnation()) && withoutClaims.isEmpty();
  }

  /**
   * Notes that the journal had all claims. That holds until the records' incarnation ends.
   *
   * @param membership where the former process had seen its newest membership
   */
  synchronized void restored(long recordsIncarnation, ChainPosition membership) {
    settle();
    restoredIn = recordsIncarnation;
    restoredMembership = membership;
    settle();
  }

  /**
   * Returns whether this member has forgotten no claim of a ledger. Ledgers also work beside
   * members without claims, which have none to hand over and are therefore not awaited.
   */
  synchronized boolean hasClaimsOfLedgers() {
    settle();
    if (isCaughtUp || withoutClaims.isEmpty()) {
      return isCaughtUp;
    }
    return withoutClaims.containsAll(
        needsAll ? missing() : recovery.waitingFor(incarnations.own(), others));
  }

  /** Whether the members were told. */
  synchronized boolean isKnown() {
    return isKnown;
  }

  /** Whether members left in such a number that nothing is decided until each node knows it. */
  synchronized boolean isChanging() {
    long nanos = ticker.nanos();
    return !isKnown
        || left.values().stream().filter(at -> nanos - at <= lease.toNanos()).count() > 1;
  }

  /**
   * All that {@code given} keeps was taken over, since this node had the incarnation {@code begun}.
   */
  synchronized void merged(long begun, MemoryState given) {
    settle();
    IncarnationView view = given.view();
    if (begun == incarnation && view.known().of(incarnations.own().member()) == incarnation) {
      merged.add(view.member());
      recovery.merged(view, given.isCaughtUp());
      settle();
    }
  }

  /** The members from which that is still to be taken over; none where this one has all. */
  synchronized Set<Wallet> missing() {
    settle();
    Set<Wallet> missing = new TreeSet<>(hasMerged ? Set.of() : others);
    // A member that has restarted since it was merged no longer counts, and is asked again.
    missing.removeAll(needsAll ? merged : recovery.mergedMembers(incarnations.own()));
    return missing;
  }

  /** What this member states now; it has caught up where it forgot nothing. */
  synchronized MemoryState state() {
    settle();
    return new MemoryState(incarnations.own(), isCaughtUp);
  }

  /**
   * Up to which time it may have forgotten a promise, in Unix milliseconds; negative where it
   * forgot none. Reads one field in the usual case.
   */
  long forgottenMs() {
    return isCaughtUp ? -1 : forgottenUntilMs;
  }

  private void settle() {
    if (incarnations.incarnation() != incarnation) {
      startOver();
    }
    hasMerged = hasMerged || isKnown && hasMergedEnough();
    isCaughtUp = hasMerged || restoredIn == records.incarnation() && mayUseRestored();
  }

  /**
   * The members must have had their chance to report an old copy. And a member whose claims were
   * copied for a new membership must not vote without knowing that membership.
   */
  private boolean mayUseRestored() {
    ChainPosition seen =
        records.memberships().log().newest().map(Roster::seenAt).orElse(ChainPosition.START);
    return isIntroduced.getAsBoolean() && !seen.isBefore(restoredMembership);
  }

  private boolean hasMergedEnough() {
    if (needsAll) {
      return others.stream().allMatch(one -> merged.contains(one) || records.isLost(Set.of(one)));
    }
    // A member that was given up may still run, and rely on a promise that this one forgot.
    boolean haveBallotsEnded = ticker.nanos() - forgottenUntilNanos > 0;
    others.stream()
        .filter(one -> records.isLost(Set.of(one)) || haveBallotsEnded && records.isGivenUp(one))
        .forEach(recovery::lost);
    return records.isFirst()
        || recovery.waitingFor(incarnations.own(), others).isEmpty()
            && recovery.waitingInChange(incarnations.own(), records.memberships()).isEmpty();
  }

  private void startOver() {
    incarnation = incarnations.incarnation();
    recovery = new MemoryRecovery();
    merged.clear();
    restoredIn = 0;
    hasMerged = false;
    isCaughtUp = false;
    needsAll = false;
  }
}
