package io.novakms.sync.push;

import io.novakms.message.DeltaResponse;
import io.novakms.message.LedgerJson;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.PushFailure;
import io.novakms.sync.PushFailure.Kind;
import io.novakms.sync.SyncExtensions;
import io.novakms.sync.push.BatchPush.Order;
import io.novakms.sync.repair.DeliveryCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Replicates the change feed of this node to one peer: keeps the peer's position, and decides what
 * to send next. The position moves over a record only when the peer acknowledged or refused it;
 * refused records are offered again later. When the peer may have lost its memory, the position
 * moves back to the start, or a comparison takes the place of that ({@link SkippedRecords}). At
 * most one batch is under way. A replicator's size does not depend on how much the peer lacks.
 *
 * <p>Not thread-safe: {@link DeltaPush} guards it.
 */
final class PeerReplicator {
  /** How many records in a row a peer may refuse to take alone before it counts as failing. */
  private static final int MOST_SKIPS = 8;

  /**
   * How often a peer without an epoch gets everything again: it may have restarted between two
   * probes.
   */
  private static final Duration FULL_PASS = Duration.ofHours(1);

  final SkippedRecords skipped = new SkippedRecords();

  private final BatchPush.Tools tools;
  private final RestartDetector restarts = new RestartDetector();
  private final Backoff backoff;
  private final RejectedRetry retry = new RejectedRetry();
  private final BatchSize size;
  private final PushStats stats;
  private Peer peer;
  private boolean seen;
  private boolean silent;
  // The extensions that the peer named last; empty before it was reached.
  private Optional<List<String>> protocol = Optional.empty();
  private long position;
  private long owedTo;
  // The values of owedTo at the last two samples, which are at least a request's time-out apart.
  private long sampledTo;
  private long overdueTo;
  private long sampledAt;
  private long everythingTo;
  private boolean echoesOver;
  private long startedOver;
  private int skipsInRow;
  private long passedOver;
  private long sliceEnd;
  private int memory;
  private BatchPush batch;

  /** A replicator that has to send everything up to {@code head} to {@code peer}. */
  PeerReplicator(Peer peer, BatchPush.Tools tools, long head, long now) {
    this.peer = peer;
    this.tools = tools;
    this.backoff = new Backoff(tools.random());
    this.stats = new PushStats(peer.wallet(), tools.clock());
    this.size = new BatchSize(tools.context().settings());
    this.sampledAt = now;
    startOver(head, now);
  }

  /** Updates the peer from the chain and the last probe. */
  void look(Peer latest, Optional<Probe> probe, long head, long now) {
    peer = latest;
    seen |= probe.isPresent();
    probe.ifPresent(this::endOutage);
    protocol = probe.flatMap(Probe::status).map(PeerStatus::protocol).or(() -> protocol);
    boolean mayHaveRestarted = probe.filter(restarts::probed).isPresent();
    if (mayHaveRestarted || isFullPassDue(now)) {
      startOver(head, now);
    } else if (!isRunning() && retry.isDue(now)) {
      position = retry.take(position);
    }
    if (!echoesOver) {
      everythingTo = head;
      echoesOver = now - startedOver >= 2 * batchNanos();
    }
  }

  /**
   * A peer that answers again after an outage gets what it lacks now, not after a long back-off.
   */
  private void endOutage(Probe probe) {
    boolean answers = probe.status().isPresent();
    if (answers && silent) {
      backoff.tryNow();
    }
    silent = !answers;
  }

  /** Everything up to {@code head} is to be sent. */
  void owe(long head) {
    owedTo = Math.max(owedTo, head);
  }

  /**
   * Whether something is to be sent, and may be sent now. A new peer is given the time to be probed
   * first: to learn its epoch later would mean to start over.
   */
  boolean isDue(long now) {
    boolean known = seen || now - startedOver >= batchNanos();
    return known && !isRunning() && isBehind() && backoff.isOver(now);
  }

  /** Returns whether the peer is not known to hold everything that was to be sent. */
  boolean mayLack() {
    return isBehind() || skipped.isUnconfirmed();
  }

  /** Returns whether the peer lacks more than the writes that are on their way to it. */
  boolean isOverdue() {
    return confirmedPosition() < overdueTo || mayLack() && failures() > 0;
  }

  private long confirmedPosition() {
    return skipped.isUnconfirmed() ? ChangeFeed.START : position;
  }

  /** Notes the outcome of a check of the skipped records. */
  void checked(DeliveryCheck check, DeliveryCheck.Outcome outcome, long head, long now) {
    if (skipped.ended(check, outcome)) {
      stats.unconfirmed();
      restartAt(OptionalLong.empty(), head, now);
    }
  }

  /** Whether something is to be sent. */
  boolean isBehind() {
    return position < owedTo;
  }

  /** Up to where it has acknowledged everything, and refused nothing. */
  long acknowledgedTo() {
    return retry.takenTo(confirmedPosition());
  }

  /** Whether everything up to {@code head} was sent to it, and taken or refused. */
  boolean isPast(long head) {
    return confirmedPosition() >= head;
  }

  /** How often it refused records so far: where that number is the same, it lacks none more. */
  long passedOver() {
    return passedOver;
  }

  /** Whether it refused records, which will be offered again. */
  boolean hasRefused() {
    return retry.isPending();
  }

  /** Whether a batch is under way. */
  boolean isRunning() {
    return batch != null;
  }

  /** Whether {@code candidate} is the batch under way, and not a cancelled one. */
  boolean isRunning(BatchPush candidate) {
    return batch == candidate;
  }

  /** Cancels the batch under way as failed, where it did not end by itself. */
  void checkTime(long now) {
    skipped.tick();
    if (now - sampledAt >= batchNanos()) {
      overdueTo = sampledTo;
      sampledTo = owedTo;
      sampledAt = now;
    }
    if (isRunning() && tools.context().hangs(batch.begun())) {
      batch.cancel();
      failed(new PushFailure(Kind.TIMED_OUT, "it gave no answer before the deadline"), now);
    }
  }

  /** The first batch of a time slice. */
  BatchPush begin(BatchPush.Signer signer, long now) {
    sliceEnd = now + batchNanos();
    return next(signer, now);
  }

  /** The next batch, which is under way from now on. */
  BatchPush next(BatchPush.Signer signer, long now) {
    Order order =
        new Order(
            peer,
            position,
            position < everythingTo || !echoesOver,
            size.limit(),
            protocol.filter(SyncExtensions::isLegacy).isPresent(),
            protocol.filter(SyncExtensions::forgets).isPresent(),
            supports(SyncExtensions.DELTA_EPOCH),
            supports(SyncExtensions.INCARNATIONS),
            supports(LedgerJson.EXTENSION));
    batch = new BatchPush(order, tools, signer, now);
    return batch;
  }

  /** The batch under way was acknowledged; returns whether to go on at once. */
  boolean acknowledged(DeltaResponse ack, long head, long now) {
    BatchPush done = ended();
    position = done.end();
    if (done.records() > 0) {
      stats.acknowledged(done.records(), ack);
      backoff.reset();
      skipsInRow = 0;
      size.taken(Duration.ofNanos(now - done.begun()));
      if (ack.rejected() > 0) {
        notTaken(done, now);
      }
      if (restarts.answered(ack.epoch())) {
        startOver(head, now);
      }
    }
    retry.passed(position);
    return goesOn(now);
  }

  /**
   * The peer took a part of the batch under way, and does not say which: the same is sent again in
   * smaller batches. Returns whether to go on at once.
   */
  boolean tookPart(long now) {
    size.refused(ended().records());
    backoff.reset();
    return goesOn(now);
  }

  /** The batch under way failed; returns whether to go on at once. */
  boolean failed(PushFailure why, long now) {
    BatchPush done = ended();
    if (why.kind() == Kind.NOT_TAKEN && done.records() > 1) {
      size.refused(done.records());
      return goesOn(now);
    }
    if (why.kind() == Kind.NOT_TAKEN) {
      stats.skipped(why);
      notTaken(done, now);
      position = done.end();
      skipsInRow = (skipsInRow + 1) % MOST_SKIPS;
      if (skipsInRow > 0) {
        return goesOn(now);
      }
    }
    stats.failed(why);
    if (why.kind() == Kind.TIMED_OUT) {
      size.timedOut();
    }
    if (why.kind() == Kind.UNREACHABLE || why.kind() == Kind.NOT_SERVING) {
      restarts.lost();
    }
    if (why.kind() == Kind.NOT_SERVING || why.kind() == Kind.NOT_SENT) {
      backoff.closed(now);
    } else {
      backoff.failed(now);
    }
    return false;
  }

  /** Tries again as soon as possible. */
  void retryNow() {
    seen = true;
    backoff.reset();
  }

  /** A write waits for the peer: a back-off is cut short. */
  void hurry() {
    backoff.hurry();
  }

  /** Whether the peer can be asked for what it holds, as far as is known. */
  boolean isAskable() {
    return protocol.isEmpty() || supports(SyncExtensions.LOOKUP);
  }

  /** How long an envelope may be that the peer takes, as far as is known. */
  long mostBytes() {
    return protocol.filter(SyncExtensions::forgets).isPresent()
        ? SyncExtensions.MOST_BYTES_OF_OTHERS
        : Long.MAX_VALUE;
  }

  private boolean supports(String extension) {
    return protocol.filter(names -> names.contains(extension)).isPresent();
  }

  /** Returns whether a probe has shown the extensions of the peer. */
  boolean knowsExtensions() {
    return protocol.isPresent();
  }

  /** Whether the peer was probed, or need not be before something is sent. */
  boolean isSeen() {
    return seen;
  }

  /**
   * Which memory of the peer it pushes to: another number once what the peer acknowledged before
   * may be lost.
   */
  int memory() {
    return memory;
  }

  /** Cancels the batch and the check under way. */
  void cancel() {
    skipped.cancel();
    if (isRunning()) {
      ended().cancel();
    }
  }

  /** The peer as it was last seen. */
  Peer peer() {
    return peer;
  }

  Wallet wallet() {
    return peer.wallet();
  }

  /** Failures in a row. */
  int failures() {
    return backoff.failures();
  }

  PeerProgress progress(long head, long now) {
    return stats.progress(
        confirmedPosition(),
        mayLack() ? head - confirmedPosition() : 0,
        isOverdue(),
        isRunning(),
        backoff.left(now),
        retry.isPending());
  }

  /** Discards all that the peer has acknowledged, because it may have lost its memory. */
  private void startOver(long head, long now) {
    if (position > ChangeFeed.START) {
      stats.startsOver();
    }
    memory++;
    boolean compares =
        supports(SyncExtensions.REPAIR)
            && supports(SyncExtensions.LOOKUP)
            && !restarts.hasNoEpoch();
    restartAt(compares ? tools.skippableTo().get() : OptionalLong.empty(), head, now);
  }

  /**
   * Continues after {@code skippedTo}. If that is empty, sends everything again, including the
   * records that came from the peer itself: those that are stored now, and those that a request
   * from before its restart brings a little later.
   */
  private void restartAt(OptionalLong skippedTo, long head, long now) {
    cancel();
    position = Math.min(head, skippedTo.orElse(ChangeFeed.START));
    skipped.reset(position > ChangeFeed.START);
    everythingTo = ChangeFeed.START;
    echoesOver = skippedTo.isPresent();
    startedOver = now;
    retry.forget();
    backoff.reset();
    owe(head);
  }

  /** How long a batch may take, and how long one peer is served before the next ones are. */
  private long batchNanos() {
    return tools.context().requestTime().toNanos();
  }

  private boolean isFullPassDue(long now) {
    return restarts.hasNoEpoch() && !isBehind() && now - startedOver >= FULL_PASS.toNanos();
  }

  private void notTaken(BatchPush done, long now) {
    passedOver++;
    retry.note(done.from(), now);
  }

  private BatchPush ended() {
    BatchPush done = batch;
    batch = null;
    return done;
  }

  private boolean goesOn(long now) {
    return isBehind() && sliceEnd - now > 0;
  }
}
