package io.novakms.sync.claim;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteName;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Quorum;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.claim.ChangeFunction.End;
import io.novakms.sync.claim.ChangeFunction.Propose;
import io.novakms.sync.claim.ChangeFunction.Replace;
import io.novakms.sync.claim.ChangeFunction.Result;
import io.novakms.sync.claim.ChangeFunction.Step;
import io.novakms.sync.claim.Found.Answer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One operation on its way to a decision: it asks the members for a promise, has a majority accept
 * what follows from their answers, and begins anew where another one comes in between. Safe for use
 * by many threads; holds no lock while it asks.
 */
final class Operation {
  private final VerifiedSecret secret;
  private final RecordKey recordKey;
  private final ChangeFunction change;
  private final Network network;
  private final WriteName name;
  private final BooleanSupplier isAwaited;
  private final CompletableFuture<Decided> result = new CompletableFuture<>();

  // Guarded by the lock of this object.
  private volatile Round round;
  private long latestMs;
  private long mostMs = Long.MAX_VALUE;
  private long firstSentMs = Long.MAX_VALUE;
  private long lastSentMs;
  private int attempts;
  private boolean isFull;
  private boolean wasOvertaken;
  private boolean isLate;
  private long lastBallotInTimeMs;
  private Set<Wallet> against = Set.of();

  /**
   * How it ended.
   *
   * @param record what a majority accepted last; empty where that was nothing new
   * @param replicas how many members did
   */
  record Decided(Result result, Optional<DataRecord> record, int replicas) {}

  /** What a member says to a round. */
  record Reply(IncarnationView view, Verdict verdict, long latestMs, Optional<Answer> answer) {}

  /** What an operation needs of its node. */
  interface Network {
    /** Every member, this node included. */
    Set<Wallet> members();

    /** Returns this node's wallet. */
    Wallet self();

    /** Returns the further majorities that a round needs if it begins now. */
    Quorum quorum();

    /**
     * A ballot that is later than {@code latestMs} and all that this node knows of the key, and no
     * later than {@code mostMs} where that can be.
     */
    Ballot ballot(VerifiedSecret secret, RecordKey recordKey, long latestMs, long mostMs);

    /** This node's wall time. */
    long nowMs();

    /** Asks {@code members}; {@link #take} and {@link #failed} get what they say. */
    void ask(Operation operation, Round round, Set<Wallet> members);

    /** Runs {@code next} a little later, by chance, and the later the more {@code attempts}. */
    void later(RecordKey recordKey, int attempts, Runnable next);

    /** See {@link NodeTurns#turn}. */
    CompletableFuture<Void> turn(RecordKey recordKey);
  }

  /** One question to all members, and what they said so far. */
  static final class Round {
    /** What to promise; empty if nothing is. */
    final Optional<Ballot> ballot;

    /** What to accept instead. */
    final Optional<Proposal> proposal;

    private final Set<Wallet> members;
    private final Quorum quorum;
    private final Result ifAccepted;
    private final Map<Wallet, Reply> done = new HashMap<>();
    private final Set<Wallet> against = new HashSet<>();
    private boolean isOvertaken;
    private boolean isRefused;

    private Round(
        Network network, Optional<Ballot> ballot, Optional<Proposal> proposal, Result ifAccepted) {
      this.members = network.members();
      this.quorum = network.quorum();
      this.ballot = ballot;
      this.proposal = proposal;
      this.ifAccepted = ifAccepted;
    }

    private Set<Wallet> missing() {
      Set<Wallet> missing = new HashSet<>(members);
      missing.removeAll(done.keySet());
      return missing;
    }

    private Set<Wallet> counted() {
      return CrashConsistentQuorum.members(done.values().stream().map(Reply::view).toList());
    }

    private boolean awaits(Wallet member) {
      return !done.containsKey(member) && !against.contains(member);
    }

    private boolean isReachedBy(Set<Wallet> responders) {
      return quorum.isReached(responders, members.size());
    }

    private int majority() {
      return new Majority(members.size()).size();
    }

    /** Whether the members that did not answer yet can't make a majority any more. */
    private boolean isLost(int counted) {
      int open = members.size() - done.size() - against.size();
      return open <= 0 || counted + open < majority();
    }
  }

  Operation(VerifiedSecret secret, RecordKey recordKey, ChangeFunction change, Network network) {
    this(secret, recordKey, change, network, () -> true);
  }

  /**
   * Creates an operation whose caller may have given up once {@code isAwaited} is false. Under a
   * later ballot, its write takes effect only if the key has not been written since.
   */
  Operation(
      VerifiedSecret secret,
      RecordKey recordKey,
      ChangeFunction change,
      Network network,
      BooleanSupplier isAwaited) {
    this.isAwaited = isAwaited;
    this.secret = secret;
    this.recordKey = recordKey;
    this.change = change;
    this.network = network;
    this.name = change.name();
    this.latestMs = change.afterMs();
  }

  /** Returns the name of the write that this operation is for. */
  WriteName name() {
    return name;
  }

  VerifiedSecret secret() {
    return secret;
  }

  RecordKey recordKey() {
    return recordKey;
  }

  /** How it ended; completed once, or never where it is given up. */
  CompletableFuture<Decided> result() {
    return result;
  }

  /** The members that said no, or nothing, the last time that they were asked. */
  synchronized Set<Wallet> missing() {
    Set<Wallet> missing = new TreeSet<>(against);
    if (round != null) {
      missing.addAll(round.missing());
    }
    return missing;
  }

  /** Returns whether a member refused a ballot because another operation had a later one. */
  synchronized boolean wasOvertaken() {
    return wasOvertaken;
  }

  /** Returns whether a majority has given its promise, so that a proposal was sent. */
  synchronized boolean hasProposed() {
    return firstSentMs != Long.MAX_VALUE;
  }

  /** Returns the size of the value that the present round proposes, or 0. Takes no lock. */
  long proposedBytes() {
    return Optional.ofNullable(round)
        .flatMap(asked -> asked.proposal)
        .flatMap(Proposal::record)
        .map(DataRecord::ciphertextBytes)
        .orElse(0);
  }

  /** Returns whether the operation's own write may follow {@code found} under the last ballot. */
  private synchronized boolean mayReplace(Found found, long ballotMs) {
    if (!isLate) {
      lastBallotInTimeMs = ballotMs;
    }
    return !isLate || found.isUnwrittenSince(lastBallotInTimeMs);
  }

  /** Explains to a client why there is no decision. */
  synchronized String whyUndecided() {
    if (mostMs != Long.MAX_VALUE) {
      return "this node's clock is too far ahead of another member's; correct the nodes' clocks";
    }
    if (isFull) {
      return "members keep claims of too many keys; try again in a few minutes";
    }
    Set<Wallet> others = missing();
    // A round that the peers fail at once ends before this node has answered itself.
    others.remove(network.self());
    return "too few members agreed in time" + (others.isEmpty() ? "" : "; missing: " + others);
  }

  /** Asks what there is, and promises nothing: enough where all have the same. */
  void look() {
    begin(Optional.empty(), Optional.empty(), null);
  }

  /** Asks for a promise. */
  void claim() {
    if (!result.isDone()) {
      long latest;
      long most;
      synchronized (this) {
        latest = latestMs;
        most = mostMs;
      }
      Ballot ballot = network.ballot(secret, recordKey, latest, most);
      // After the ballot, so that a pause in between can't give a late write a new time.
      boolean isInTime = isAwaited.getAsBoolean();
      synchronized (this) {
        isLate = !isInTime;
      }
      begin(Optional.of(ballot), Optional.empty(), null);
    }
  }

  /** Asks for a promise once that is unlikely to overtake the claim of another node. */
  void claimInTurn() {
    network
        .turn(recordKey)
        .handle((_, _) -> true)
        .thenRun(this::claim)
        .exceptionally(
            failure -> {
              result.completeExceptionally(failure);
              return null;
            });
  }

  private void begin(Optional<Ballot> ballot, Optional<Proposal> proposal, Result ifAccepted) {
    Round next = new Round(network, ballot, proposal, ifAccepted);
    synchronized (this) {
      round = next;
      if (proposal.isPresent()) {
        lastSentMs = proposal.get().ballot().timeMs();
        firstSentMs = Math.min(firstSentMs, lastSentMs);
      }
    }
    network.ask(this, next, next.members);
  }

  /** A member answered {@code asked}. */
  void take(Round asked, Wallet member, Reply reply) {
    advance(asked, () -> afterReply(asked, member, reply));
  }

  private Runnable afterReply(Round asked, Wallet member, Reply reply) {
    if (reply.verdict() == Verdict.DONE) {
      asked.done.put(member, reply);
      asked.against.remove(member);
      return next(asked);
    }
    asked.isRefused = true;
    if (reply.verdict() == Verdict.AHEAD) {
      mostMs = Math.min(mostMs, reply.latestMs());
    } else {
      latestMs = Math.max(latestMs, reply.latestMs());
      asked.isOvertaken = true;
      wasOvertaken = true;
    }
    isFull |= reply.verdict() == Verdict.FULL;
    return afterRefusal(asked, member);
  }

  /** A member gave no answer of use to {@code asked}. */
  void failed(Round asked, Wallet member) {
    advance(asked, () -> afterRefusal(asked, member));
  }

  /** What a member said before still holds where it was asked twice. */
  private Runnable afterRefusal(Round asked, Wallet member) {
    if (!asked.done.containsKey(member)) {
      asked.against.add(member);
    }
    return next(asked);
  }

  /** {@code asked} takes long. */
  void expired(Round asked) {
    advance(asked, () -> asked.isRefused ? again(asked) : askSilent(asked));
  }

  private Runnable askSilent(Round asked) {
    // A message may be lost; or they are slow, and what they answer late counts, too. A member
    // that is down is no reason to start over: the next round would be just as slow.
    Set<Wallet> silent = asked.missing();
    return () -> network.ask(this, asked, silent);
  }

  /**
   * Unless {@code asked} is over, calls {@code step} under the lock and runs its result outside.
   */
  private void advance(Round asked, Supplier<Runnable> step) {
    Runnable next;
    synchronized (this) {
      next = isOver(asked) ? () -> {} : step.get();
    }
    next.run();
  }

  /** Returns whether answers to {@code asked} are of no more use. Takes no lock. */
  boolean isOver(Round asked) {
    return asked != round || result.isDone();
  }

  /** Asks nothing more; what was proposed may still be decided by others. */
  void giveUp() {
    result.cancel(false);
  }

  /** What follows from the answers so far; under the lock. */
  private Runnable next(Round asked) {
    Set<Wallet> counted = asked.counted();
    if (!asked.quorum.isReached(counted, asked.members.size())) {
      return asked.isLost(counted.size()) ? again(asked) : () -> {};
    }
    ChangeFunction wish = change;
    if (change instanceof Replace write && asked.ballot.isPresent()) {
      Set<Wallet> blind = blindTo(write, asked, counted);
      if (asked.isReachedBy(blind)) {
        wish = write.unseen();
      } else if (asked.awaits(network.self())
          && blind.add(network.self())
          && asked.isReachedBy(blind)) {
        return () -> {};
      }
    }
    // What is still to come belongs to a round that is over.
    round = null;
    against = Set.copyOf(asked.against);
    if (asked.proposal.isPresent()) {
      Proposal accepted = asked.proposal.get();
      Decided decided = new Decided(asked.ifAccepted, accepted.record(), counted.size());
      return () -> result.complete(decided);
    }
    List<Answer> answers =
        counted.stream().map(member -> asked.done.get(member).answer().orElseThrow()).toList();
    long first = firstSentMs;
    long last = lastSentMs;
    ChangeFunction informed = wish;
    return () -> decide(informed, Found.among(answers, last), asked.ballot, first);
  }

  /**
   * Returns the members of {@code counted} that have confirmed {@code write} to no read, and never
   * will after their promise: those that did not store it, and this node, which is writing it.
   */
  private Set<Wallet> blindTo(Replace write, Round asked, Set<Wallet> counted) {
    Set<Wallet> blind = new HashSet<>(counted);
    blind.removeIf(
        member ->
            !member.equals(network.self())
                && !write.wasNeverHeld(asked.done.get(member).answer().orElseThrow().trace()));
    return blind;
  }

  private Runnable again(Round asked) {
    round = null;
    against = asked.missing();
    int now = attempts++;
    // Whoever came first may have decided it, and a look gets in nobody's way.
    // Another node's write never decides a charge, so a ledger is claimed again, in its turn.
    Runnable next = asked.isOvertaken && !recordKey.isLedger() ? this::look : this::claim;
    return () -> network.later(recordKey, now, next);
  }

  private void decide(ChangeFunction wish, Found answered, Optional<Ballot> ballot, long sent) {
    long timeMs = ballot.map(Ballot::timeMs).orElseGet(network::nowMs);
    Found found = answered.asOf(Math.min(timeMs, network.nowMs()));
    boolean mayEnd = ballot.isPresent() || found.isSettled();
    Step step = wish.decide(found, timeMs, found.clock().raised(network.self(), timeMs), sent);
    if (step instanceof End end && mayEnd) {
      // Else it is what one member accepted, maybe: nobody may see that yet.
      Optional<DataRecord> decided = found.isSettled() ? found.record() : Optional.empty();
      result.complete(new Decided(end.result(), decided, 0));
    } else if (step instanceof Propose next && ballot.isPresent()) {
      if (next.writesAt(timeMs) && !mayReplace(found, timeMs)) {
        giveUp();
        return;
      }
      Proposal proposal = new Proposal(ballot.get(), next.record(), next.past());
      begin(Optional.empty(), Optional.of(proposal), next.result());
    } else if (wasOvertaken()) {
      claimInTurn();
    } else {
      claim();
    }
  }
}
