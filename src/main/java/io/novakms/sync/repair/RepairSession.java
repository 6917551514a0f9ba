package io.novakms.sync.repair;

import io.novakms.message.Hashes;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.OfferedRecord;
import io.novakms.message.RecordData;
import io.novakms.message.RepairRequest;
import io.novakms.message.RepairResponse;
import io.novakms.message.RepairResponse.Comparison;
import io.novakms.message.RepairResponse.Exchange;
import io.novakms.message.Responder;
import io.novakms.message.TransferJson;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.StoreDigest;
import io.novakms.store.StoreDigest.Digested;
import io.novakms.sync.MergeStats;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One comparison with one peer, from the digest of all down to the records that differ. One request
 * is under way at a time, and each is bounded; there are at most {@link #MOST_REQUESTS}. What is
 * left then is found by the next comparison.
 *
 * <p>When it is over and {@link Result#isComplete}, this node has merged every record that the peer
 * held when it answered first, or a later version of its key; see {@link StoreDigest}.
 */
final class RepairSession {
  /** How many requests a session may take. */
  static final int MOST_REQUESTS = 512;

  private final SyncContext context;
  private final ReceivedRecords received;
  private final Peer peer;
  private final VerifiedSecret secret;
  private final StoreDigest digest;
  private final long incarnation;
  private final Scope scope;
  private final TransferState.Link link;

  // Read and written by one step after the other.
  private final Descent descent = new Descent();
  private final Deque<ToSend> toSend = new ArrayDeque<>();
  private int requests;
  private String process;
  private boolean isPeerBusy;
  private boolean hasYielded;
  private boolean isSelfInDebt;
  private MemoryState memory;
  private boolean isCaughtUp;
  private boolean mayLack;
  private boolean isRefused;
  private boolean isPostponed;

  private volatile CompletableFuture<?> call = CompletableFuture.completedFuture(null);
  private volatile long askedAt;
  private volatile boolean cancelled;

  /**
   * How a session ended.
   *
   * @param isEqual whether both held the same from the start
   * @param isComplete whether this node has all that the peer held at the start
   * @param isDelivered whether the peer has all that this node held at the start
   * @param buckets how many buckets differed
   * @param isCaughtUp whether the peer had caught up at the start
   */
  record Result(
      boolean isEqual, boolean isComplete, boolean isDelivered, int buckets, boolean isCaughtUp) {}

  /** The cases in which a session exchanges records. In all others it is postponed. */
  enum Scope {
    /** Whatever other transfers run, because a caller waits for the peer to have the records. */
    ALWAYS,

    /** As {@link #ALWAYS}, but the peer gets no records while another transfer brings them. */
    COPY,

    /** As {@link #COPY}, and only while no other comparison brings many records to this node. */
    CATCHING_UP,

    /**
     * As {@link #CATCHING_UP}, and only if the peer serves and reports no loss. One that still
     * loads its snapshot would get records twice, and a debtor must not be confirmed as a holder.
     */
    SERVING_PEER,

    /** As {@link #SERVING_PEER}, and only if at most half of the ranges differ. */
    SMALL_DIFFERENCE
  }

  private record ToSend(int bucket, Digested record) {}

  private record Step(RepairRequest request, Consumer<RepairResponse> answered) {}

  RepairSession(
      SyncContext context,
      ReceivedRecords received,
      Peer peer,
      VerifiedSecret secret,
      Scope scope) {
    this.scope = scope;
    this.link = received.transfers.link(peer.wallet());
    this.context = context;
    this.received = received;
    this.peer = peer;
    this.secret = secret;
    this.digest = received.intake.digest(secret);
    this.incarnation = context.catchUp().incarnation();
    this.memory = MemoryState.unknown(peer.wallet());
  }

  /** Runs it; returns at once. The future fails where a request does, or an answer is no answer. */
  CompletableFuture<Result> run() {
    askedAt = context.ticker().nanos();
    try {
      return CompletableFuture.supplyAsync(this::first, context.scheduler())
          .thenCompose(this::ask)
          .thenApply(this::merged)
          .whenComplete(
              (result, failure) -> {
                received.transfers.incoming.release(this);
                link.outgoing().release(this);
              });
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Step first() {
    // Before the sum is read: where the peer holds the same, it has all that this states.
    MemoryState own = context.catchUp().state(secret.hash());
    isSelfInDebt = own.isInDebt();
    Optional<IncarnationView> view = Optional.of(own.view()).filter(reported -> !own.isCaughtUp());
    RepairRequest request = RepairRequest.ofDigest(Ranges.total(digest), view);
    // A peer that learns of a deletion here may forget it, so a restart must not.
    received.intake.awaitDurable();
    return new Step(request, this::compareRanges);
  }

  /** Cancels the request under way, and sends no more. */
  void cancel() {
    cancelled = true;
    call.cancel(true);
  }

  /** Returns whether the request under way should have ended by itself. */
  boolean hangs() {
    return context.hangs(askedAt);
  }

  private CompletableFuture<Result> ask(Step step) {
    requests++;
    askedAt = context.ticker().nanos();
    ObjectNode request = step.request().toJson();
    if (step.request().digest().isPresent() && isSelfInDebt) {
      RepairRequest.markFromDebtor(request);
    }
    if (!step.request().buckets().isEmpty()) {
      TransferJson.limit(request, limit().weight());
    }
    CompletableFuture<JsonNode> answer = context.ask(peer, request, secret);
    if (!step.request().buckets().isEmpty() || step.request().data().isPresent()) {
      long sentAt = askedAt;
      answer.whenComplete((json, failure) -> adaptSize(sentAt, failure));
    }
    call = answer;
    if (cancelled) {
      answer.cancel(true);
    }
    return answer.thenComposeAsync(
        json -> {
          requireSameProcess(json);
          isPeerBusy = TransferJson.isBusy(json);
          step.answered().accept(RepairResponse.of(json, step.request(), peer.wallet()));
          return requests == 1 ? nextIfInScope() : next();
        },
        context.scheduler());
  }

  private BatchLimit limit() {
    return link.size().limit(context.settings().batchSize());
  }

  private void adaptSize(long sentAt, Throwable failure) {
    if (failure == null) {
      link.size().delivered(Duration.ofNanos(context.ticker().nanos() - sentAt));
    } else if (PushFailure.of(failure).kind() == PushFailure.Kind.TIMED_OUT) {
      link.size().timedOut();
    }
  }

  /** The first response vouches only for the records of its own process. */
  private void requireSameProcess(JsonNode response) {
    String responder = Responder.of(response).process();
    if (process != null && !process.equals(responder)) {
      throw new NotAcknowledgedException("it restarted during the comparison");
    }
    process = responder;
  }

  private boolean needsServingPeer() {
    return scope == Scope.SERVING_PEER || scope == Scope.SMALL_DIFFERENCE;
  }

  private CompletableFuture<Result> nextIfInScope() {
    // Only a peer that has caught up is known not to be a debtor.
    if (!needsServingPeer() || descent.isOver() && isCaughtUp) {
      return next();
    }
    if (scope == Scope.SMALL_DIFFERENCE && descent.rangesLeft() > RepairRequest.RANGES / 2) {
      return postpone();
    }
    // The last probe may be from before the peer's restart.
    CompletableFuture<PeerStatus> status = context.transport().status(peer);
    call = status;
    return status
        .handle((fresh, failure) -> failure != null || isInScope(fresh))
        .thenComposeAsync(goesOn -> goesOn ? next() : postpone(), context.scheduler());
  }

  private boolean isInScope(PeerStatus status) {
    return (descent.isOver() || status.servesPeers()) && !status.details().hasLostData();
  }

  private CompletableFuture<Result> postpone() {
    isPostponed = true;
    return CompletableFuture.completedFuture(new Result(false, false, false, 0, isCaughtUp));
  }

  /** Returns whether this session, which has ended, was outside its {@link Scope}. */
  boolean isPostponed() {
    return isPostponed || hasYielded;
  }

  /** Returns whether this session, which has ended, left records to another transfer. */
  boolean hasYielded() {
    return hasYielded;
  }

  /** Returns whether this session has used up its requests, and the peer has refused nothing. */
  boolean wasCutShort() {
    return requests >= MOST_REQUESTS && !isRefused;
  }

  private CompletableFuture<Result> next() {
    int differing = descent.differingBuckets();
    if (toSend.isEmpty() && descent.isOver()) {
      boolean isEqual = requests == 1;
      return CompletableFuture.completedFuture(
          new Result(isEqual, !mayLack, !isRefused && !hasYielded, differing, isCaughtUp));
    }
    if (requests >= MOST_REQUESTS) {
      return CompletableFuture.completedFuture(
          new Result(false, false, false, differing, isCaughtUp));
    }
    if (!toSend.isEmpty()) {
      return send();
    }
    if (scope != Scope.ALWAYS
        && scope != Scope.COPY
        && received.transfers.incoming.isHeldAgainst(this)) {
      hasYielded = true;
      return postpone();
    }
    return ask(descent.hasBuckets() ? exchange() : lookInto());
  }

  private Result merged(Result result) {
    if (result.isComplete()) {
      context.catchUp().merged(incarnation, memory);
    }
    return result;
  }

  private void compareRanges(RepairResponse answer) {
    Comparison compared = answer.comparison().orElseThrow();
    memory = compared.memory().orElse(memory);
    isCaughtUp = compared.isCaughtUp();
    context.catchUp().learn(memory.view());
    compared.ranges().ifPresent(sums -> descent.compareRanges(sums, digest));
  }

  private Step lookInto() {
    return new Step(descent.askForSums(1), answer -> descent.compareBuckets(answer, digest));
  }

  private Step exchange() {
    RepairRequest request = descent.askForRecords(1, this::held);
    return new Step(
        request,
        answer -> exchanged(request.buckets(), request.held(), answer.exchange().orElseThrow()));
  }

  private Set<Long> held(int bucket) {
    // Before those are named as held: one whose time comes in between is sent then.
    mayLack |= received.refused.mayLack(bucket);
    Set<Long> own = ReceivedRecords.hashes(digest, bucket);
    own.addAll(received.refused.waiting(bucket));
    return own;
  }

  private void exchanged(List<Integer> asked, List<Hashes> held, Exchange answer) {
    MergeStats taken = received.take(secret, answer.data(), answer.offered(), peer.wallet());
    received.noteBulk(this, answer.data(), taken);
    hasYielded |= isPeerBusy && answer.refused() > 0;
    mayLack |= taken.rejectedByLimits() > 0;
    isRefused |= answer.refused() > 0;
    // Whatever is in neither list is what the merge made of two records: the peer lacks that, too.
    Set<Long> theirs =
        answer.offered().stream().map(OfferedRecord::hash).collect(Collectors.toSet());
    held.forEach(hashes -> theirs.addAll(hashes.all()));
    answer.wanted().all().forEach(theirs::remove);
    for (int bucket : asked.subList(0, answer.whole())) {
      digest.records(bucket).stream()
          .filter(record -> !theirs.contains(record.hash()))
          .forEach(record -> toSend.add(new ToSend(bucket, record)));
    }
    descent.exchanged(answer);
  }

  private CompletableFuture<Result> send() {
    Offer offer = new Offer(limit());
    while (!toSend.isEmpty() && offer.add(toSend.element().bucket(), toSend.element().record())) {
      toSend.remove();
    }
    RecordData data = offer.data();
    if (scope != Scope.ALWAYS
        && (isPeerBusy || ReceivedRecords.isBulk(data) && !link.outgoing().take(this))) {
      hasYielded = true;
      toSend.clear();
      return needsServingPeer() ? postpone() : next();
    }
    return ask(
        new Step(
            RepairRequest.ofRecords(data, offer.offered()),
            answer -> isRefused |= answer.rejected().orElse(1) > 0));
  }
}
