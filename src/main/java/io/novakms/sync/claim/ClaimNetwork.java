package io.novakms.sync.claim;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecordKey;
import io.novakms.model.DoublingDelay;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.Quorum;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.MemberWait;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.ClaimWriter.Written;
import io.novakms.sync.claim.Found.Answer;
import io.novakms.sync.claim.Operation.Reply;
import io.novakms.sync.claim.Operation.Round;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.databind.node.ObjectNode;

/** Carries the questions of operations to the members, this node included. Thread-safe. */
final class ClaimNetwork implements Operation.Network {
  /** After which part of an operation's time members that are silent are asked again. */
  private static final int ROUNDS = 4;

  /** The first wait before a node that was overtaken tries again, at most; it doubles. */
  private static final DoublingDelay WAIT =
      new DoublingDelay(Duration.ofMillis(20), Duration.ofMillis(320));

  /** Shared with the registers of ledgers. */
  final NodeTurns turns;

  final RunningProposals proposals;
  final ClaimSender sender;

  private final SyncContext context;
  private final ClaimMember member;
  private final Supplier<PeerSet> peers;
  private final Duration timeout;
  private final RandomGenerator random;
  private final LongAdder rounds = new LongAdder();

  /**
   * A network of the members.
   *
   * @param timeout how long an operation may take
   * @param random makes ballots, and spreads retries
   */
  ClaimNetwork(
      SyncContext context,
      ClaimMember member,
      Supplier<PeerSet> peers,
      Duration timeout,
      RandomGenerator random) {
    this.context = context;
    this.member = member;
    this.peers = peers;

    this.proposals = new RunningProposals(context.ticker());
    this.sender = new ClaimSender(context, peers, timeout);
    this.timeout = timeout;
    this.random = random;
    this.turns = new NodeTurns(context, timeout.dividedBy(2));
  }

  /** Returns this member's response to a claim or proposal of any node, this one included. */
  ClaimResponse answer(VerifiedSecret secret, ClaimRequest request) {
    ClaimResponse response = member.answer(secret, request);
    boolean isDone = response.verdict() == Verdict.DONE;
    if (request.ballot().isPresent()) {
      turns.claimed(request.recordKey(), request.view().member(), isDone);
    } else if (request.proposal().isPresent() && isDone) {
      turns.accepted(request.recordKey(), request.view().member());
    }
    return response;
  }

  /** Bounds an operation that no request waits for; see {@link MemberWait}. */
  void giveUpAfter(Duration time, Operation operation) {
    MemberWait wait =
        new MemberWait(context, Set.of(operation.recordKey()), operation::proposedBytes);
    giveUpIfOver(wait, time, operation);
  }

  private void giveUpIfOver(MemberWait wait, Duration time, Operation operation) {
    Duration left = operation.result().isDone() ? Duration.ZERO : wait.left(time);
    if (left.compareTo(Duration.ZERO) <= 0) {
      operation.giveUp();
    } else {
      Duration next = Collections.min(List.of(left, MemberWait.CHECK_INTERVAL));
      context.scheduler().after(next, () -> giveUpIfOver(wait, time, operation));
    }
  }

  /** How many questions were put to the members. */
  long rounds() {
    return rounds.sum();
  }

  /** A number that is used once. */
  long fresh() {
    return random.nextLong() & Long.MAX_VALUE;
  }

  @Override
  public Set<Wallet> members() {
    Set<Wallet> all = peers.get().wallets();
    all.add(context.self().get());
    return all;
  }

  @Override
  public Quorum quorum() {
    return context.catchUp().memberships().quorum();
  }

  @Override
  public Ballot ballot(VerifiedSecret secret, RecordKey recordKey, long latestMs, long mostMs) {
    Optional<DataRecord> stored = member.current(secret).record(recordKey.app(), recordKey.key());
    long held = stored.map(DataRecord::updatedAtMs).orElse(0L);
    long known =
        Math.max(Math.max(held, latestMs), member.memory.of(recordKey).promised().timeMs());
    return new Ballot(Math.max(Math.min(member.clock.millis(), mostMs), known + 1), fresh());
  }

  @Override
  public long nowMs() {
    return member.clock.millis();
  }

  @Override
  public void later(RecordKey recordKey, int attempts, Runnable next) {
    int most = (int) (WAIT.after(attempts).toNanos() / 1000);
    Duration backOff = Duration.ofNanos(1000L * random.nextInt(most));
    if (recordKey.isLedger()) {
      turns.turnAfter(recordKey, backOff).thenRunAsync(next, context.scheduler());
    } else {
      context.scheduler().after(backOff, next);
    }
  }

  @Override
  public CompletableFuture<Void> turn(RecordKey recordKey) {
    return turns.turn(recordKey);
  }

  @Override
  public Wallet self() {
    return context.self().get();
  }

  @Override
  public void ask(Operation operation, Round round, Set<Wallet> members) {
    rounds.increment();
    if (round.proposal.isPresent()) {
      proposals.proposing(operation.recordKey(), operation.result());
    }
    ClaimRequest request =
        new ClaimRequest(
            member.incarnations.own(),
            operation.recordKey(),
            round.ballot,
            round.proposal.map(Proposal::toData),
            operation.name());
    PeerSet now = peers.get();
    if (!now.isAlone()) {
      ObjectNode entry = request.toEntry();
      ClaimSender.Call call =
          new ClaimSender.Call(
              operation,
              round,
              request,
              entry,
              Payload.jsonBytes(entry),
              (peer, response) -> received(operation, round, peer, response));
      now.peers().stream()
          .filter(peer -> members.contains(peer.wallet()))
          .forEach(peer -> submit(peer, call));
      now.unknown().keySet().forEach(wallet -> operation.failed(round, wallet));
    }
    CompletableFuture<Void> own =
        members.contains(self()) ? vote(operation, round, request) : ClaimWriter.DONE;
    if (!now.isAlone()) {
      expireAfter(own, () -> operation.expired(round));
    }
  }

  /**
   * Starts a round's timer once this node's vote is on its disk, because peers wait for their disks
   * too, and may refuse a repetition before their vote arrives. A disk that hangs only delays it.
   */
  private void expireAfter(CompletableFuture<Void> ownVote, Runnable expire) {
    CompletableFuture<Void> voted = ownVote.copy();
    if (!voted.isDone()) {
      context.scheduler().after(timeout.dividedBy(2), () -> voted.complete(null));
    }
    voted.whenComplete((_, _) -> context.scheduler().after(timeout.dividedBy(ROUNDS), expire));
  }

  /** Asks this node, and returns a future that completes once its disk has the vote or fails. */
  private CompletableFuture<Void> vote(Operation operation, Round round, ClaimRequest request) {
    try {
      Written<ClaimResponse> vote =
          member.memory.writer.run(() -> answer(operation.secret(), request));
      if (vote.durable().isDone()) {
        takeOwn(operation, round, vote);
      } else {
        long begun = context.ticker().nanos();
        vote.durable().thenRun(() -> turns.voted(context.ticker().since(begun)));
        vote.durable()
            .whenCompleteAsync((_, _) -> takeOwn(operation, round, vote), context.scheduler());
      }
      return vote.durable();
    } catch (KmsException e) {
      operation.failed(round, self());
      return ClaimWriter.DONE;
    }
  }

  /** Counts this node's answer like that of a peer: only if the journal has it. */
  private void takeOwn(Operation operation, Round round, Written<ClaimResponse> vote) {
    try {
      if (!vote.durable().isCompletedExceptionally()) {
        take(operation, round, self(), vote.result());
        return;
      }
    } catch (KmsException e) {
      // A record in the answer was rejected, or the master secret has changed.
    }
    operation.failed(round, self());
  }

  /** A member of unknown kind is asked for a promise, whose response shows whether it is ours. */
  private void submit(Peer peer, ClaimSender.Call call) {
    PeerKind kind = context.transport().kind(peer);
    RecordKey key = call.request().recordKey();
    boolean isOnlyForOurs =
        call.isProposal() && key.isLedger() || KeyRecordName.isKeyRecord(key.app(), key.key());
    if (kind == PeerKind.OURS || kind == PeerKind.UNKNOWN && !isOnlyForOurs) {
      sender.submit(peer.wallet(), call);
    } else {
      call.operation().failed(call.round(), peer.wallet());
    }
  }

  private void received(Operation operation, Round round, Wallet peer, ClaimResponse response) {
    member.incarnations.learn(response.view());

    if (!operation.isOver(round)) {
      take(operation, round, peer, response);
    }
  }

  private void take(Operation operation, Round round, Wallet from, ClaimResponse answer) {
    boolean isDone = answer.verdict() == Verdict.DONE;
    Optional<Answer> shown = isDone ? Optional.of(content(operation, answer)) : Optional.empty();
    operation.take(
        round, from, new Reply(answer.view(), answer.verdict(), answer.latestMs(), shown));
  }

  private Answer content(Operation operation, ClaimResponse answer) {
    VerifiedSecret secret = operation.secret();
    RecordKey recordKey = operation.recordKey();
    return new Answer(
        answer.record().map(json -> member.read(secret, recordKey, json)),
        answer.accepted().map(data -> member.read(secret, recordKey, data)).orElse(Proposal.NONE),
        answer.latestMs(),
        answer.trace());
  }
}
