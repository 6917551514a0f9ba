package io.novakms.sync.repair;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.config.KmsConfig;
import io.novakms.message.Hashes;
import io.novakms.message.LedgerJson;
import io.novakms.message.OfferedRecord;
import io.novakms.message.RepairRequest;
import io.novakms.message.RepairResponse;
import io.novakms.message.RepairResponse.Comparison;
import io.novakms.message.RepairResponse.Exchange;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DigestView;
import io.novakms.store.StoreDigest;
import io.novakms.store.StoreDigest.Digested;
import io.novakms.sync.MergeStats;
import io.novakms.sync.Payload;
import io.novakms.sync.SyncContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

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

  /** How many hashes a request tells, at most, where it is about more than one bucket. */
  private static final int MOST_HASHES = 1024;

  private final SyncContext context;
  private final ReceivedRecords received;
  private final Peer peer;
  private final VerifiedSecret secret;
  private final StoreDigest all;
  private final long incarnation;
  private final Scope scope;

  // Read and written by one step after the other.
  private final Deque<Integer> ranges = new ArrayDeque<>();
  private final Deque<Integer> buckets = new ArrayDeque<>();
  private final Deque<ToSend> toSend = new ArrayDeque<>();
  private DigestView digest;
  private int requests;
  private int differing;
  private long ledgerSum;
  private boolean isSelfInDebt;
  private MemoryState memory;
  private boolean isCaughtUp;
  private boolean mayLack;
  private boolean isRefused;
  private boolean isPostponed;

  private volatile CompletableFuture<?> call;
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
    ALWAYS,

    /**
     * Only if the peer serves and reports no loss. One that still loads its snapshot would get
     * records twice, and a debtor must not be confirmed as a holder.
     */
    SERVING_PEER,

    /** As {@link #SERVING_PEER}, and only if at most half of the ranges differ. */
    SMALL_DIFFERENCE
  }

  private record ToSend(int bucket, Digested record) {}

  private record Step(RepairRequest request, Consumer<RepairResponse> answered) {}

  RepairSession(SyncContext context, ReceivedRecords received, Peer peer, VerifiedSecret secret) {
    this(context, received, peer, secret, Scope.ALWAYS);
  }

  RepairSession(
      SyncContext context,
      ReceivedRecords received,
      Peer peer,
      VerifiedSecret secret,
      Scope scope) {
    this.scope = scope;
    this.context = context;
    this.received = received;
    this.peer = peer;
    this.secret = secret;
    this.all = received.digest(secret);
    this.digest = all.withoutLedgers();
    this.incarnation = context.catchUp().incarnation();
    this.memory = MemoryState.unknown(peer.wallet());
  }

  /** Runs it; returns at once. The future fails where a request does, or an answer is no answer. */
  CompletableFuture<Result> run() {
    askedAt = context.ticker().nanos();
    try {
      return CompletableFuture.supplyAsync(this::first, context.scheduler())
          .thenCompose(this::ask)
          .thenApply(this::merged);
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
    ledgerSum = all.sumOfLedgers(0, StoreDigest.BUCKETS);
    received.awaitDurable();
    return new Step(request, this::compareRanges);
  }

  /** Cancels the request under way, and sends no more. */
  void cancel() {
    cancelled = true;
    CompletableFuture<?> now = call;
    if (now != null) {
      now.cancel(true);
    }
  }

  /** Cancels it as failed, where the request under way did not end by itself. */
  void checkTime(long now) {
    if (hangs(now)) {
      cancel();
    }
  }

  /** Returns whether the request under way should have ended by itself. */
  boolean hangs(long now) {
    return now - askedAt >= 2 * context.requestTime().toNanos();
  }

  private CompletableFuture<Result> ask(Step step) {
    requests++;
    askedAt = context.ticker().nanos();
    ObjectNode request = LedgerJson.mark(step.request().toJson());
    if (step.request().digest().isPresent()) {
      LedgerJson.writeDigest(request, ledgerSum);
      if (isSelfInDebt) {
        RepairRequest.markFromDebtor(request);
      }
    }
    CompletableFuture<JsonNode> answer = context.ask(peer, request, secret);
    call = answer;
    if (cancelled) {
      answer.cancel(true);
    }
    return answer.thenComposeAsync(
        json -> {
          // The response tells whether the peer keeps ledgers.
          digest = LedgerJson.isMarked(json) ? all : digest;
          step.answered().accept(RepairResponse.of(json, step.request(), peer.wallet()));
          return requests == 1 ? nextIfInScope() : next();
        },
        context.scheduler());
  }

  private CompletableFuture<Result> nextIfInScope() {
    // Only a peer that has caught up is known not to be a debtor.
    if (scope == Scope.ALWAYS || ranges.isEmpty() && isCaughtUp) {
      return next();
    }
    if (scope == Scope.SMALL_DIFFERENCE && ranges.size() > RepairRequest.RANGES / 2) {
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
    return (ranges.isEmpty() || status.servesPeers()) && !status.details().hasLostData();
  }

  private CompletableFuture<Result> postpone() {
    isPostponed = true;
    return CompletableFuture.completedFuture(new Result(false, false, false, 0, isCaughtUp));
  }

  /** Returns whether this session, which has ended, was outside its {@link Scope}. */
  boolean isPostponed() {
    return isPostponed;
  }

  /** Returns whether this session has used up its requests, and the peer has refused nothing. */
  boolean wasCutShort() {
    return requests >= MOST_REQUESTS && !isRefused;
  }

  private CompletableFuture<Result> next() {
    boolean isOver = toSend.isEmpty() && buckets.isEmpty() && ranges.isEmpty();
    if (isOver) {
      boolean isEqual = requests == 1;
      return CompletableFuture.completedFuture(
          new Result(isEqual, !mayLack, !isRefused, differing, isCaughtUp));
    }
    if (requests >= MOST_REQUESTS) {
      return CompletableFuture.completedFuture(
          new Result(false, false, false, differing, isCaughtUp));
    }
    if (!toSend.isEmpty()) {
      return ask(send());
    }
    return ask(buckets.isEmpty() ? lookInto() : exchange());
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
    compared.ranges().ifPresent(sums -> ranges.addAll(Ranges.differing(sums, Ranges.sums(digest))));
  }

  private Step lookInto() {
    List<Integer> some = new ArrayList<>();
    while (!ranges.isEmpty() && some.size() < RepairRequest.MOST_RANGES) {
      some.add(ranges.remove());
    }
    return new Step(RepairRequest.ofRanges(some), answer -> compareBuckets(some, answer));
  }

  private void compareBuckets(List<Integer> some, RepairResponse answer) {
    for (int i = 0; i < some.size(); i++) {
      int first = some.get(i) * Ranges.BUCKETS;
      Hashes own = Ranges.sums(digest, some.get(i));
      for (int at : Ranges.differing(answer.buckets().get(i), own)) {
        buckets.add(first + at);
        differing++;
      }
    }
  }

  private Step exchange() {
    List<Integer> asked = new ArrayList<>();
    List<Hashes> held = new ArrayList<>();
    int hashes = 0;
    while (!buckets.isEmpty() && asked.size() < RepairRequest.MOST_BUCKETS) {
      int bucket = buckets.element();
      // Before those are named as held: one whose time comes in between is sent then.
      mayLack |= received.refused().mayLack(bucket);
      Set<Long> own = ReceivedRecords.hashes(digest, bucket);
      own.addAll(received.refused().waiting(bucket));
      hashes += own.size();
      if (hashes > MOST_HASHES && !asked.isEmpty()) {
        break;
      }
      asked.add(buckets.remove());
      held.add(Hashes.of(own));
    }
    return new Step(
        RepairRequest.ofBuckets(asked, held),
        answer -> exchanged(asked, held, answer.exchange().orElseThrow()));
  }

  private void exchanged(List<Integer> asked, List<Hashes> held, Exchange answer) {
    MergeStats taken = received.take(secret, answer.data(), answer.offered(), peer.wallet());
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
    for (int i = asked.size() - 1; i >= answer.whole(); i--) {
      buckets.addFirst(asked.get(i));
    }
  }

  private Step send() {
    KmsConfig.Sync settings = context.settings();
    Offer offer = new Offer(Payload.batch(settings.batchSize(), settings.maxPayloadBytes()));
    while (!toSend.isEmpty() && offer.add(toSend.element().bucket(), toSend.element().record())) {
      toSend.remove();
    }
    return new Step(
        RepairRequest.ofRecords(offer.data(), offer.offered()),
        answer -> isRefused |= answer.rejected().orElse(1) > 0);
  }
}
