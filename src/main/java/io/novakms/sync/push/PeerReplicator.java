package io.novakms.sync.push;

import io.novakms.message.DeltaResponse;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.Probe;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.PushFailure;
import io.novakms.sync.PushFailure.Kind;
import io.novakms.sync.push.BatchPush.Order;
import io.novakms.sync.repair.DeliveryCheck;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Replicates the change feed of this node to one peer: keeps the peer's position, and decides what
 * to send next. The position moves over a record only when the peer acknowledged or refused it;
 * refused records are offered again later. When the peer may have lost its memory, the position
 * moves back to the start, or a comparison takes the place of that ({@link SkippedRecords}).
 * Several batches may be under way ({@link PushWindow}). A replicator's size does not depend on how
 * much the peer lacks.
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
  private final PushWindow<BatchPush> window = new PushWindow<>();
  private final PushPace pace;
  private final PushStats stats;
  private Peer peer;
  private boolean seen;
  private Probe lastProbe;
  private boolean silent;
  // As of the last look.
  private PeerKind kind = PeerKind.UNKNOWN;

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
  private boolean isFailing;
  private long failedAt;

  /** A replicator that has to send everything up to {@code head} to {@code peer}. */
  PeerReplicator(Peer peer, BatchPush.Tools tools, long head, long now) {
    this.peer = peer;
    this.tools = tools;
    this.backoff = new Backoff(tools.random());
    this.stats = new PushStats(peer.wallet(), tools.clock());
    this.size = new BatchSize(tools.context().settings());
    this.pace = new PushPace(now);
    this.sampledAt = now;
    startOver(head, now);
  }

  /** Updates the peer from the chain and the last probe. */
  void look(Peer latest, Optional<Probe> probe, long head, long now) {
    peer = latest;
    seen |= probe.isPresent();
    lastProbe = probe.orElse(lastProbe);
    probe.ifPresent(this::endOutage);
    kind = tools.context().transport().kind(peer);
    boolean mayHaveRestarted = probe.filter(restarts::probed).isPresent();
    if (mayHaveRestarted || isFullPassDue(now)) {
      startOver(head, now);
    } else if (!isRunning() && retry.isDue(now)) {
      window.reset(retry.take(window.position()));
    }
    if (!echoesOver) {
      everythingTo = head;
      echoesOver = now - startedOver >= 2 * batchNanos();
    }
  }

  /**
   * A peer that answers again after an outage, or whose disk works again, gets what it lacks now,
   * not after a long back-off.
   */
  private void endOutage(Probe probe) {
    boolean answers = probe.status().filter(told -> !told.details().hasDiskFault()).isPresent();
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

  long confirmedPosition() {
    return skipped.isUnconfirmed() ? ChangeFeed.START : window.position();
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
    return window.position() < owedTo;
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
    return !window.pushes().isEmpty();
  }

  /** Whether {@code candidate} is under way, and was not cancelled. */
  boolean isRunning(BatchPush candidate) {
    return window.pushes().contains(candidate);
  }

  /** Cancels as failed the batches that did not end by themselves. */
  void checkTime(long now) {
    skipped.tick();
    if (now - sampledAt >= batchNanos()) {
      overdueTo = sampledTo;
      sampledTo = owedTo;
      sampledAt = now;
    }
    for (BatchPush batch : window.pushes()) {
      if (tools.context().hangs(batch.begun())) {
        batch.cancel();
        failed(
            batch, new PushFailure(Kind.TIMED_OUT, "it gave no answer before the deadline"), now);
      }
    }
  }

  /** Begins a time slice, after which other peers get their turn. */
  void beginSlice(long now) {
    sliceEnd = now + batchNanos();
  }

  /**
   * Returns a further batch, which is under way from now on; empty if none may begin now.
   *
   * @param awaitedFrom the position after which writes wait for acknowledgements
   */
  Optional<BatchPush> next(BatchPush.Signer signer, long awaitedFrom, long now) {
    if (!isBehind() || !backoff.isOver(now) || isRunning() && !mayOverlap()) {
      return Optional.empty();
    }
    Optional<FeedRange> range =
        isOrderFree()
            ? window.next(owedTo, awaitedFrom, pauseNanos(now) == 0)
            : Optional.of(window.oldest());
    Optional<BatchPush> batch = range.map(next -> new BatchPush(order(next), tools, signer, now));
    batch.ifPresent(window::started);
    return batch;
  }

  /**
   * Returns when to call {@link #next} again, if changes wait only for the pace of a distant peer.
   */
  Optional<Duration> pause(long now) {
    return pace.isDistant() && window.mayHaveUnsent(owedTo)
        ? Optional.of(Duration.ofNanos(pauseNanos(now))).filter(time -> !time.isZero())
        : Optional.empty();
  }

  private long pauseNanos(long now) {
    long pause = 0;
    for (BatchPush batch : window.pushes()) {
      if (batch.range().sizes() == FeedRange.Sizes.SMALL || batch.read().isEmpty()) {
        pause = Math.max(pause, batch.begun() + pace.gapNanos() - now);
      }
    }
    return pause;
  }

  /** A failing peer gets one short push at a time, until it acknowledges one. */
  private boolean mayOverlap() {
    return isOrderFree() && (!isFailing || window.pushes().stream().allMatch(BatchPush::isBulk));
  }

  /** A native node forgets deleted keys, so it must get changes in their order. */
  private boolean isOrderFree() {
    return kind == PeerKind.OURS;
  }

  private Order order(FeedRange range) {
    return new Order(peer, range, range.from() < everythingTo || !echoesOver, size.limit(), kind);
  }

  /** Notes that a batch was acknowledged, and returns whether to go on at once. */
  boolean acknowledged(BatchPush done, DeltaResponse ack, long head, long now) {
    window.ended(done, true);
    if (done.records() > 0) {
      isFailing = false;
      if (!done.isBulk()) {
        pace.measured(done.begun(), now);
      }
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
    retry.passed(window.position());
    return goesOn(now);
  }

  /**
   * The peer took a part of a batch, and does not say which: the same is sent again in smaller
   * batches. Returns whether to go on at once.
   */
  boolean tookPart(BatchPush done, long now) {
    window.ended(done, false);
    size.refused(done.records());
    backoff.reset();
    return goesOn(now);
  }

  /** Notes that a batch failed, and returns whether to go on at once. */
  boolean failed(BatchPush done, PushFailure why, long now) {
    // A single record that the peer can't take is passed over, and offered again later.
    window.ended(done, why.kind() == Kind.NOT_TAKEN && done.records() == 1);
    if (why.kind() == Kind.NOT_TAKEN && done.records() > 1) {
      size.refused(done.records());
      return goesOn(now);
    }
    if (why.kind() == Kind.NOT_TAKEN && done.records() == 1) {
      stats.skipped(why);
      notTaken(done, now);

      skipsInRow = (skipsInRow + 1) % MOST_SKIPS;
      if (skipsInRow > 0) {
        return goesOn(now);
      }
    }
    stats.failed(why);

    if (why.kind() == Kind.UNREACHABLE || why.kind() == Kind.NOT_SERVING) {
      restarts.lost();
    }
    if (isFailing && done.begun() - failedAt < 0) {
      // Batches that were under way together fail together, which counts once.
      return false;
    }
    isFailing = true;
    failedAt = now;
    size.failed();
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

  /** Returns the peer's kind as of the last look. */
  PeerKind kind() {
    return kind;
  }

  /** Whether the peer still awaits its first probe, or was last looked at with another one. */
  boolean needsLook(Optional<Probe> latest) {
    return !seen || latest.orElse(null) != lastProbe;
  }

  /**
   * Which memory of the peer it pushes to: another number once what the peer acknowledged before
   * may be lost.
   */
  int memory() {
    return memory;
  }

  /** Cancels the batches and the check under way. */
  void cancel() {
    skipped.cancel();
    for (BatchPush batch : window.pushes()) {
      window.ended(batch, false);
      batch.cancel();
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
    return stats.progress(this, head, backoff.left(now));
  }

  /** Discards all that the peer has acknowledged, because it may have lost its memory. */
  private void startOver(long head, long now) {
    if (window.position() > ChangeFeed.START) {
      stats.startsOver();
    }
    memory++;
    boolean compares = kind == PeerKind.OURS && !restarts.hasNoEpoch();
    restartAt(compares ? tools.skippableTo().get() : OptionalLong.empty(), head, now);
  }

  /**
   * Continues after {@code skippedTo}. If that is empty, sends everything again, including the
   * records that came from the peer itself: those that are stored now, and those that a request
   * from before its restart brings a little later.
   */
  private void restartAt(OptionalLong skippedTo, long head, long now) {
    cancel();
    window.reset(Math.min(head, skippedTo.orElse(ChangeFeed.START)));
    skipped.reset(window.position() > ChangeFeed.START);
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
    retry.note(done.range().from(), now);
  }

  /** Returns whether something is to be sent, and the time slice has not ended. */
  boolean goesOn(long now) {
    return isBehind() && sliceEnd - now > 0;
  }
}
