package io.novakms.quorum;

import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.trust.Coverage;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Whether this node has caught up: whether it holds everything that a majority can have
 * acknowledged before its memory began. Once it has caught up it does so until that memory ends:
 * what is acknowledged later is held by a majority, of which each majority of caught-up members has
 * a member.
 *
 * <p>How a memory catches up:
 *
 * <ul>
 *   <li>It was there before the secret was on the chain, as this process made the secret: from its
 *       start, since nothing was acknowledged before.
 *   <li>The memory of a former secret is back as it was set aside: if it had caught up by then. A
 *       node that was away keeps what it knew.
 *   <li>The incarnation of a former process goes on, as its journal was loaded whole ({@link
 *       KnownIncarnations}): if that one had caught up.
 *   <li>Any other, after a restart, with a seed or with a recovered secret: once it has {@link
 *       #merged} what enough caught-up members hold, or each other member is accounted for ({@link
 *       MemoryRecovery}). Where no member has caught up, as among seeded nodes, or after all were
 *       lost at once, all do as soon as they have compared with each other.
 *   <li>No other member: the node has all there is. That lasts as long as it is so.
 * </ul>
 *
 * <p>A node with a debt ({@link Trust}) does not catch up, and its data counts for no other node:
 * every majority must contain a member without debt whose data is here ({@link Coverage}).
 *
 * <p>After a long orderly stop, or an operator's consent to a loss, a node is {@link #voting}
 * before it has caught up. Until then, no other node gives up a journal or ends a debt on its word.
 *
 * <p>A member that was never seen is waited for like one that is away: it may hold something. An
 * operator's word ends that, {@link #lost}. Legacy members can't be asked: each has to be pulled
 * from in full. A member that joins later changes nothing for a memory that has caught up.
 *
 * <p>What a member gave counts only where it knew of this node's present incarnation by then: else
 * it could acknowledge a record afterwards, and count together with an acknowledgement of this
 * node's former incarnation. So where the number of this node's incarnation is raised ({@link
 * KnownIncarnations}), it starts over. Safe for use by many threads.
 */
public final class CatchUp {
  /** How many secrets are remembered; a further one does not count as created or returned. */
  private static final int MOST_SECRETS = 64;

  private final KnownIncarnations incarnations;
  private final TrustKeeper trust;
  private final Memberships memberships = new Memberships();

  // All guarded by the lock of this object.
  private final Set<SecretHash> begun = new HashSet<>();
  private final Set<SecretHash> aside = new HashSet<>();
  private final Set<Wallet> pulled = new HashSet<>();
  private final Set<Wallet> mergedInDebt = new HashSet<>();
  private final Set<Wallet> lost = new HashSet<>();
  private final Set<Wallet> givenUp = new HashSet<>();
  private Predicate<Wallet> isDown = _ -> false;
  private Optional<SecretHash> under = Optional.empty();
  private Optional<Members> members = Optional.empty();
  private MemoryRecovery recovery = new MemoryRecovery();
  private long incarnation;
  private boolean isCaughtUp;
  private boolean created;

  /**
   * What an operator sees.
   *
   * @param isCaughtUp whether this node has caught up
   * @param waitingFor the members that are to be accounted for before it does; none where it does
   * @param lost the members of which an operator declared that what they held is lost
   */
  public record Status(boolean isCaughtUp, Set<Wallet> waitingFor, Set<Wallet> lost) {
    /** Copies, in the order of the wallets. */
    public Status {
      waitingFor = new TreeSet<>(waitingFor);
      lost = new TreeSet<>(lost);
    }
  }

  /** A node that has no memory of any secret yet, and knows no members. */
  public CatchUp(KnownIncarnations incarnations, TrustKeeper trust) {
    this.incarnations = incarnations;
    this.trust = trust;
  }

  /** Sets the test of whether a member is known to be down, which must return at once. */
  public synchronized void watch(Predicate<Wallet> test) {
    isDown = test;
  }

  /** Returns whether this node's store can be trusted. */
  public Trust trust() {
    return trust.current();
  }

  /** The memory of the present secret is about to be set aside. */
  public synchronized void end() {
    settle();
    if (isCaughtUp && under.isPresent() && aside.size() < MOST_SECRETS) {
      aside.add(under.get());
    }
    under = Optional.empty();
    startOver(incarnations.incarnation());
  }

  /**
   * The memory of the secret with this hash has begun.
   *
   * @param isIntact whether it has all that this process ever stored under that secret
   * @param isMadeHere whether this process made the secret, while the chain had none
   */
  public synchronized void begin(SecretHash hash, boolean isIntact, boolean isMadeHere) {
    boolean isFirst = begun.size() < MOST_SECRETS && begun.add(hash);
    boolean wasCaughtUp = aside.remove(hash);
    under = Optional.of(hash);
    startOver(incarnations.incarnation());
    created = isFirst && isMadeHere;
    isCaughtUp = created || wasCaughtUp && isIntact;
    settle();
  }

  /** The memories of the {@code earlier} hashes belong to {@code hash} after a rotation. */
  public synchronized void rotate(List<SecretHash> earlier, SecretHash hash) {
    under = under.map(now -> earlier.contains(now) ? hash : now);
    if (aside.removeAll(earlier)) {
      aside.add(hash);
    }
  }

  /** The members now; for each tick, since they become more and fewer. */
  public synchronized void know(Members now) {
    members = Optional.of(now);
    pulled.retainAll(now.all());
    settle();
  }

  /**
   * Everything that a member held is merged here.
   *
   * @param begun this node's {@link #incarnation} when that began; where it is over, nothing counts
   * @param given the member's memory, as it reported before it gave the first of it, or the last
   */
  public synchronized void merged(long begun, MemoryState given) {
    refresh();
    if (begun != incarnation) {
      return;
    }
    IncarnationView view = given.view();
    pulled.add(view.member());
    if (view.incarnation() == 0 || view.known().of(incarnations.own().member()) == incarnation) {
      recovery.merged(view, given.isCaughtUp());
      if (given.isInDebt()) {
        mergedInDebt.add(view.member());
      } else {
        mergedInDebt.remove(view.member());
      }
    }
    settle();
  }

  /**
   * An operator says that what these members held, and no other member holds, is lost. It counts
   * until this incarnation ends.
   *
   * @throws KmsException NOT_FOUND where one of them is no other member; nothing has changed then
   */
  public synchronized void lost(Collection<Wallet> named) {
    refresh();
    Set<Wallet> known = members.map(Members::all).orElse(Set.of());
    for (Wallet wallet : named) {
      if (!known.contains(wallet)) {
        throw new KmsException(Kind.NOT_FOUND, "no other member has the wallet " + wallet);
      }
    }
    named.forEach(incarnations::awaitWordOf);
    named.stream().filter(lost::add).forEach(recovery::lost);
    settle();
  }

  /** Returns whether an operator has declared {@code member} lost, and it has been silent since. */
  public boolean isGone(Wallet member) {
    return incarnations.isSilent(member) && isLost(Set.of(member));
  }

  /** Whether an operator declared so of each of {@code named}. */
  public synchronized boolean isLost(Collection<Wallet> named) {
    refresh();
    return lost.containsAll(named);
  }

  /**
   * What this node states of the memory under that secret, where it has caught up. It has to be
   * asked before the memory is: what a member gave meanwhile is in the memory first.
   */
  public synchronized Optional<IncarnationView> caughtUpView(SecretHash hash) {
    settle();
    return isCaughtUp() && under.equals(Optional.of(hash))
        ? Optional.of(incarnations.own())
        : Optional.empty();
  }

  /** As {@link #caughtUpView}, also where this node has not caught up. */
  public synchronized MemoryState state(SecretHash hash) {
    Optional<IncarnationView> caughtUpView = caughtUpView(hash);
    return new MemoryState(
        caughtUpView.orElseGet(incarnations::own),
        caughtUpView.isPresent(),
        caughtUpView.isEmpty() && !trust().mayVouch());
  }

  /**
   * As {@link #state}, for the quorums of reads, absences and claims. In those, a node also counts
   * if it holds everything that it has acknowledged, apart from what an operator has given up.
   */
  public synchronized MemoryState voting(SecretHash hash) {
    MemoryState own = state(hash);
    Basis basis = incarnations.basis();
    boolean votes =
        (basis == Basis.ORDERLY_STOP || basis == Basis.ACCEPTED_LOSS)
            && under.equals(Optional.of(hash))
            && !own.isInDebt()
            && own.view().incarnation() == incarnations.incarnation();
    return votes ? new MemoryState(own.view(), true) : own;
  }

  /**
   * Returns whether this process began to vote without the data of {@code member}, by an operator's
   * consent. A later process does not know, because the member may have taken part since.
   */
  public synchronized boolean isGivenUp(Wallet member) {
    settle();
    return givenUp.contains(member);
  }

  /**
   * As {@link #state}, to be reported to a member that may count it in a quorum: returns once a
   * restart of this node does not forget what it states.
   *
   * @throws KmsException UNAVAILABLE where the journal is not read, or does not take it
   */
  public MemoryState durableState(SecretHash hash) {
    return durable(state(hash));
  }

  /** As {@link #durableState}, for a statement that has just been made. */
  public MemoryState durable(MemoryState stated) {
    // Not under the lock: it waits for the disk.
    incarnations.durable();
    return stated;
  }

  /**
   * Whether this memory was there before anything was acknowledged under its secret: nothing was
   * forgotten then.
   */
  public synchronized boolean isFirst() {
    refresh();
    return created;
  }

  /** The number of this node's present incarnation. */
  public long incarnation() {
    return incarnations.incarnation();
  }

  /** What this node states now, whether or not it has caught up. */
  public IncarnationView own() {
    return incarnations.own();
  }

  /** As {@link #own}, to be sent to other members; see {@link KnownIncarnations#reported}. */
  public Optional<IncarnationView> reported() {
    return incarnations.reported();
  }

  /** Remembers which incarnations a member knows of; see {@link KnownIncarnations#learn}. */
  public void learn(IncarnationView view) {
    incarnations.learn(view);
  }

  /** Returns the memberships that quorums are counted in. */
  public Memberships memberships() {
    return memberships;
  }

  /** The other members; empty before they are known. */
  public synchronized Optional<Members> members() {
    return members;
  }

  /** What an operator sees. */
  public synchronized Status status() {
    settle();
    Set<Wallet> waiting = isCaughtUp() ? Set.of() : members.map(this::waitingFor).orElse(Set.of());
    return new Status(isCaughtUp(), waiting, lost);
  }

  /** The node is all there is only as long as that is so: it is not remembered. */
  private boolean isCaughtUp() {
    return under.isPresent()
        && incarnations.reported().isPresent()
        && trust().mayVouch()
        && (isCaughtUp || members.filter(known -> known.all().isEmpty()).isPresent());
  }

  private void settle() {
    refresh();
    if (!trust().mayVouch() && under.isPresent() && members.isPresent()) {
      Set<Wallet> sources = recovery.caughtUpMembers(incarnations.own());
      trust.apply(new TrustEvent.Merged(repayment(members.get(), sources)));
    }
    if (!trust().mayVouch()) {
      return;
    }
    if (!isCaughtUp && under.isPresent()) {
      isCaughtUp =
          members
              .filter(known -> !known.all().isEmpty() && waitingFor(known).isEmpty())
              .isPresent();
    }
    if (isCaughtUp) {
      incarnations.complete(incarnation);
    } else if (under.isPresent() && incarnations.basis() == Basis.CONSENT) {
      members.ifPresent(this::giveUpThoseThatAreDown);
    }
  }

  /**
   * A consent covers only the writes that no running member has. A node that reaches no majority
   * may itself be cut off, and then can't tell which members run.
   */
  private void giveUpThoseThatAreDown(Members known) {
    Set<Wallet> waiting = waitingFor(known);
    int reached = recovery.mergedMembers(incarnations.own()).size() + 1;
    if (reached >= known.majority().size() && waiting.stream().allMatch(isDown)) {
      givenUp.addAll(waiting);
      incarnations.relyOn(Basis.ACCEPTED_LOSS, incarnation);
    }
  }

  private Set<Wallet> waitingFor(Members known) {
    Set<Wallet> waiting = new HashSet<>(known.legacy());
    waiting.removeAll(pulled);
    waiting.removeAll(lost);
    waiting.addAll(recovery.waitingFor(incarnations.own(), known.askable()));
    waiting.addAll(recovery.waitingInChange(incarnations.own(), memberships));
    if (!trust().mayVouch()) {
      waiting.addAll(known.all());
    } else if (waiting.isEmpty()) {
      Set<Wallet> sources = recovery.mergedMembers(incarnations.own());
      sources.removeAll(mergedInDebt);
      sources.add(incarnations.own().member());
      waiting.addAll(new Coverage(List.of(withSelf(known)), sources, lost).awaited());
    }
    return waiting;
  }

  /** Returns whether the data of {@code sources}, which have caught up, would end a debt. */
  public synchronized boolean wouldRepay(Set<Wallet> sources) {
    return members.filter(known -> repayment(known, sources).awaited().isEmpty()).isPresent();
  }

  /** A debtor may have acknowledged writes in any membership that is still in force. */
  private Coverage repayment(Members known, Set<Wallet> sources) {
    List<Set<Wallet>> inForce = new ArrayList<>(List.of(withSelf(known)));
    if (memberships.isCoordinated()) {
      memberships.log().active().forEach(roster -> inForce.add(roster.members()));
    }
    Set<Wallet> gone = new HashSet<>(memberships.departed());
    gone.addAll(lost);
    return new Coverage(inForce, sources, gone);
  }

  private Set<Wallet> withSelf(Members known) {
    Set<Wallet> all = new HashSet<>(known.askable());
    all.add(incarnations.own().member());
    return all;
  }

  private void refresh() {
    long now = incarnations.incarnation();
    if (now != incarnation) {
      // Another process with this wallet may have acknowledged writes since the secret was created.
      boolean wasCreated = created && !incarnations.wasSuperseded();
      startOver(now);
      created = wasCreated;
      isCaughtUp = wasCreated || incarnations.isComplete(now);
    }
  }

  private void startOver(long now) {
    incarnation = now;
    recovery = new MemoryRecovery();
    pulled.clear();
    mergedInDebt.clear();
    lost.clear();
    givenUp.clear();
    isCaughtUp = false;
    created = false;
  }
}
