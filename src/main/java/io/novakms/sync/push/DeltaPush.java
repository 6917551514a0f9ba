package io.novakms.sync.push;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.DeltaResponse;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.Plural;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import io.novakms.sync.repair.DeliveryCheck;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Pushes what changed to every peer: the last step of the tick. Every peer has its own position in
 * the change feed, its own deadlines and its own back-off, so that none delays another, and the
 * tick waits for none: it starts what is due, and the rest follows as answers come. A bounded
 * number of peers is served at once, each for a bounded time before the next ones are.
 *
 * <p>A round begins when {@code SYNC_INTERVAL_SECONDS} have passed since the last one. A peer that
 * failed, joined or restarted since is served at the next tick that its back-off allows. A write of
 * an app is pushed at once ({@link ReplicatedWrites}). Safe for use by many threads.
 */
public final class DeltaPush {
  /** How many peers are served at once; each costs a few MiB of memory meanwhile. */
  static final int PARALLEL = 32;

  /** How soon peers are looked at again while a write or a flush waits for them. */
  static final Duration RETRY = Duration.ofMillis(250);

  private final SyncContext context;
  private final ChangeFeed feed;
  private final PeerHealthMonitor health;
  private final Ticker ticker;
  private final Optional<DeliveryCheck.Factory> repair;

  // All guarded by the lock of this object, which is never held while a feed is read or something
  // is sent.
  private final PeerReplicators replicators;
  private final PushQueue queue = new PushQueue();
  private final List<Flush> flushes = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final PendingWrites writes = new PendingWrites();
  // Batches and checks that are started once the lock is released.
  private final List<Runnable> unstarted = new ArrayList<>();
  private final Set<PeerReplicator> paused = new HashSet<>();
  private boolean retries;
  // Of the master secret at the last push; null before.
  private BatchPush.Signer signer;
  private VerifiedSecret lastSecret;
  private long lastRound;
  private boolean stopped;

  /**
   * A caller waits until enough members hold everything up to {@code head}, but not for pushes of
   * changes after {@code last}.
   */
  private record Flush(CompletableFuture<Void> over, WriteConcern concern, long head, long last) {}

  /** A caller waits until {@code peer} has everything up to {@code head}, or is given up. */
  private record Delivery(Wallet peer, long head, CompletableFuture<OptionalLong> over) {}

  /**
   * A push that has sent nothing yet.
   *
   * @param feed what changed here
   * @param health the last status of each peer; is kept fresh
   * @param clock stamps what happened
   * @param random spreads the ends of back-offs
   * @param repair finds out what a peer lacks after a restart; without it, the peer gets everything
   */
  public DeltaPush(
      SyncContext context,
      ChangeFeed feed,
      PeerHealthMonitor health,
      Clock clock,
      RandomGenerator random,
      Optional<DeliveryCheck.Factory> repair) {
    this.repair = repair;
    this.context = context;
    this.feed = feed;
    this.health = health;
    this.ticker = context.ticker();
    BatchPush.Tools tools =
        new BatchPush.Tools(
            context, feed, health::answersAsOurs, clock, random::nextDouble, this::skippableTo);
    this.replicators = new PeerReplicators(health, tools);
  }

  /**
   * Starts every push that is due, and returns at once. Drops the state of peers that are not among
   * {@code peers}.
   *
   * @return a summary in a few words
   */
  public String push(VerifiedSecret secret, PeerSet peers) {
    health.refresh(peers);
    locked(
        () -> {
          long now = ticker.nanos();
          long head = feed.head();
          long interval = context.settings().interval().toNanos();
          boolean round = signer == null || now - lastRound >= interval;
          if (round) {
            lastRound = now;
          }
          lastSecret = secret;
          signer = new BatchPush.Signer(secret.syncMac(), feed.epoch());
          replicators.look(peers, head, now);
          if (round) {
            replicators.all().forEach(replicator -> replicator.owe(head));
          }
          requeue(now);
        });
    return summary();
  }

  /**
   * Pushes everything that is pending to all peers, whatever their back-off, and waits for it:
   * before this node stops, or is drained. Each peer is tried once, and again as long as fewer
   * members hold everything than {@code concern} demands.
   *
   * @param last the wait ends as soon as every peer has the changes up to this position, because a
   *     node that still receives changes may never stop pushing
   * @param time how long to wait, at most
   * @return whether every peer has acknowledged everything
   */
  public boolean flush(WriteConcern concern, long last, Duration time) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    locked(
        () -> {
          replicators.all().forEach(PeerReplicator::retryNow);
          flushes.add(new Flush(over, concern, feed.head(), last));
          pushNow();
        });
    Waits.atMost(time, over, context.scheduler());
    synchronized (this) {
      flushes.removeIf(flush -> flush.over() == over);
      return replicators.isCaughtUp();
    }
  }

  /**
   * How many records are known to be held by fewer members than {@code concern} demands, this node
   * included. A debtor is not a holder. Changes after the position {@code last} do not count. Takes
   * O(records).
   */
  public long notReplicated(WriteConcern concern, long last) {
    long held;
    synchronized (this) {
      held = replicators.heldTo(concern);
    }
    return feed.countBetween(held, last);
  }

  /**
   * Asks every peer for its status, so that the next flush does not count the acknowledgements of a
   * peer that has restarted since its last probe.
   *
   * @return completes when the probes have ended
   */
  public CompletableFuture<Void> probePeers() {
    List<Peer> peers;
    synchronized (this) {
      peers = replicators.all().stream().map(PeerReplicator::peer).toList();
    }
    return Waits.all(peers.stream().map(health::renew));
  }

  /** Begins the wait of a request's writes; see {@link WriteDeadlines}. */
  WriteDeadlines deadlines(Duration timeout, long askedAt, Optional<Duration> maxWait) {
    return new WriteDeadlines(context, timeout, askedAt, maxWait);
  }

  /** Returns {@link ChangeFeed#lastOfUsers}. */
  public long lastOfUsers() {
    return feed.lastOfUsers();
  }

  /** Returns the position of the latest change. */
  public long head() {
    return feed.head();
  }

  /** How long an envelope may be, at most, that as many members take as {@code concern} demands. */
  synchronized long mostBytes(WriteConcern concern) {
    return replicators.mostBytes(concern);
  }

  /**
   * A write of {@code app} to {@code key} is about to be stored. Has to be followed by {@link
   * #forget}, whatever becomes of it.
   *
   * @param heeds whether members that promised something later don't count as holding it
   */
  synchronized PendingWrite expect(AppId app, String key, WriteConcern concern, boolean heeds) {
    PendingWrite write = new PendingWrite(context.catchUp(), concern, heeds);
    writes.add(write, new RecordKey(app, key), feed.head());
    return write;
  }

  /**
   * Each write was stored as its record: pushes them to every peer, together with what else is
   * pending there. {@link PushPace} decides whether they wait for a push under way.
   */
  void stored(Map<PendingWrite, DataRecord> records) {
    locked(
        records::keySet,
        () -> {
          records.forEach(PendingWrite::stored);
          pushNow();
        });
  }

  /** Pushes what is pending to every peer at once, and returns. */
  public void pushSoon() {
    locked(List::of, this::pushNow);
  }

  /**
   * Pushes what is pending to {@code peer}, where there is anything.
   *
   * @return completes once the peer has everything that is here now, with the number of times that
   *     it refused something so far: as long as that stays the same, it lacks nothing more. Empty
   *     where a push to it failed
   */
  public CompletableFuture<OptionalLong> deliver(Wallet peer) {
    CompletableFuture<OptionalLong> over = new CompletableFuture<>();
    locked(
        () -> {
          long head = feed.head();
          deliveries.add(new Delivery(peer, head, over));
          Optional<PeerReplicator> behind = replicators.of(peer).filter(one -> !one.isPast(head));
          if (behind.isPresent()) {
            behind.get().owe(head);
            behind.get().hurry();
            requeue(ticker.nanos());
          }
        });
    return over;
  }

  /** Returns the objections to the time of {@code write} so far. */
  synchronized Objections objections(PendingWrite write) {
    return write.objections();
  }

  /** {@code write} was answered. */
  synchronized void forget(PendingWrite write) {
    writes.remove(write);
  }

  /** How many members hold {@code write}, and how many have to, in words for an app. */
  synchronized String holders(PendingWrite write) {
    return write.holders();
  }

  /** Ends the waiting of all writes: those that too few members hold are answered so. */
  public synchronized void endWrites() {
    writes.end();
  }

  /** How far the pushes to each peer have come, by wallet. */
  public synchronized List<PeerProgress> status() {
    return replicators.all().stream().map(this::progress).toList();
  }

  /**
   * The peers that have not acknowledged everything that was to be sent to them, or refused some of
   * it, by wallet.
   */
  public synchronized List<PeerProgress> lacking() {
    return replicators.all().stream()
        .filter(replicator -> replicator.mayLack() || replicator.hasRefused())
        .map(this::progress)
        .toList();
  }

  /**
   * How many records changed after what the peer of {@code progress} acknowledged: it lacks so many
   * at most, as some may have come from it. Takes time for each of them.
   */
  public long missing(PeerProgress progress) {
    return feed.countAfter(progress.position());
  }

  /** Cancels the pushes under way, and starts no more. */
  public synchronized void stop() {
    stopped = true;
    replicators.all().forEach(PeerReplicator::cancel);
    queue.update(List.of(), ticker.nanos());
    endFlushes();
    writes.end();
    ended(ticker.nanos()).forEach(Runnable::run);
  }

  /**
   * Pushes what is pending to every peer at once, and looks again soon while a write or a flush
   * waits.
   */
  private void pushNow() {
    long now = ticker.nanos();
    replicators.hurry(feed.head(), now);
    requeue(now);
    if (!retries && !stopped) {
      retries = true;
      context.scheduler().after(RETRY, this::retry);
    }
  }

  /** Looks again, as {@link #RETRY} is over. */
  void retry() {
    locked(
        () -> {
          retries = false;
          // The members that count it had the time to say so.
          writes.endClaimed();
          if (!writes.isEmpty() || !flushes.isEmpty()) {
            pushNow();
          }
        });
  }

  private PeerProgress progress(PeerReplicator replicator) {
    return replicator.progress(feed.head(), ticker.nanos());
  }

  private synchronized String summary() {
    Collection<PeerReplicator> all = replicators.all();
    long behind = all.stream().filter(PeerReplicator::isOverdue).count();
    long failing = all.stream().filter(one -> one.failures() > 0).count();
    return (Plural.of(all.size(), "peer") + ", " + behind + " behind, ")
        + (queue.running() + " being pushed to, " + failing + " failing");
  }

  /** Starts the batches that may go to a peer now. The peer must have its turn. */
  private void serve(PeerReplicator replicator, long now) {
    Optional<BatchPush> batch = replicator.next(signer, writes.before(), now);
    while (batch.isPresent()) {
      BatchPush next = batch.get();
      unstarted.add(() -> start(replicator, next));
      batch = replicator.next(signer, writes.before(), now);
    }
    Optional<Duration> pause = replicator.pause(now);
    if (pause.isPresent() && paused.add(replicator)) {
      context.scheduler().after(pause.get(), () -> resume(replicator));
    }
  }

  private void start(PeerReplicator replicator, BatchPush batch) {
    batch.start(
        LogContext.carried(
            (ack, failure) -> locked(() -> finish(replicator, batch, ack, failure))));
  }

  private void resume(PeerReplicator replicator) {
    locked(
        () -> {
          paused.remove(replicator);
          dispatch(ticker.nanos());
        });
  }

  private void requeue(long now) {
    queue.update(replicators.all(), now);
    dispatch(now);
  }

  private void dispatch(long now) {
    for (PeerReplicator replicator : replicators.all()) {
      if (replicator.isRunning() && (replicator.goesOn(now) || !queue.hasWaiting())) {
        serve(replicator, now);
      }
    }
    Optional<PeerReplicator> next = stopped ? Optional.empty() : queue.next(now);
    while (next.isPresent()) {
      PeerReplicator replicator = next.get();
      replicator.beginSlice(now);
      serve(replicator, now);
      next = queue.next(now);
    }
    beginChecks();
    endFlushes();
  }

  private void beginChecks() {
    long free = stopped ? 0 : PARALLEL - replicators.checking();
    for (PeerReplicator replicator : replicators.all()) {
      if (!flushes.isEmpty()) {
        replicator.skipped.hurry();
      }
      if (free > 0 && replicator.skipped.isDue()) {
        free--;
        DeliveryCheck check =
            replicator.skipped.begin(repair.orElseThrow(), lastSecret, replicator.peer());
        unstarted.add(() -> check.start(outcome -> checked(replicator, check, outcome)));
      }
    }
  }

  /** A write that waits needs the acknowledgement of a push, so it is never skipped. */
  private OptionalLong skippableTo() {
    return repair.isPresent() ? OptionalLong.of(writes.before()) : OptionalLong.empty();
  }

  private void checked(
      PeerReplicator replicator, DeliveryCheck check, DeliveryCheck.Outcome outcome) {
    locked(
        () -> {
          long now = ticker.nanos();
          replicator.checked(check, outcome, feed.head(), now);
          requeue(now);
        });
  }

  /** Ends the flushes that enough members hold, and that wait for no further push. */
  private void endFlushes() {
    flushes.stream()
        .filter(flush -> replicators.all().stream().allMatch(one -> one.isPast(flush.last())))
        .filter(flush -> replicators.heldTo(flush.concern()) >= flush.last())
        .forEach(flush -> flush.over().complete(null));
    if (queue.isOver() && replicators.checking() == 0) {
      boolean cannotPush = stopped || signer == null;
      flushes.stream()
          .filter(flush -> cannotPush || replicators.heldTo(flush.concern()) >= flush.head())
          .forEach(flush -> flush.over().complete(null));
    }
  }

  /** Takes out the deliveries that have ended; returns what tells their callers. */
  private List<Runnable> ended(long now) {
    List<Runnable> reported = new ArrayList<>();
    deliveries.removeIf(
        delivery -> {
          Optional<PeerReplicator> replicator = replicators.of(delivery.peer());
          Optional<PeerReplicator> done = replicator.filter(r -> r.isPast(delivery.head()));
          boolean goesOn =
              !stopped && replicator.filter(r -> r.isRunning() || r.isDue(now)).isPresent();
          if (done.isEmpty() && goesOn) {
            return false;
          }
          OptionalLong result =
              done.map(r -> OptionalLong.of(r.passedOver())).orElse(OptionalLong.empty());
          return reported.add(() -> delivery.over().complete(result));
        });
    return reported;
  }

  /** Notes the end of a batch, under the lock. */
  private void finish(
      PeerReplicator replicator, BatchPush batch, DeltaResponse ack, Throwable failure) {
    if (!replicator.isRunning(batch)) {
      return;
    }
    long now = ticker.nanos();
    boolean goOn =
        failure == null
            ? acknowledged(replicator, batch, ack, now)
            : replicator.failed(batch, PushFailure.logged("a push", failure), now);
    if (goOn) {
      serve(replicator, now);
    }
    if (!replicator.isRunning()) {
      queue.end(replicator, now);
    }
    dispatch(now);
  }

  /** Returns whether to go on at once. */
  private boolean acknowledged(
      PeerReplicator replicator, BatchPush batch, DeltaResponse ack, long now) {
    boolean goOn =
        hidesAWrite(ack, batch)
            ? replicator.tookPart(batch, now)
            : replicator.acknowledged(batch, ack, feed.head(), now);
    // The peer answered, so it can say now what it is, if it did not yet.
    health.retry(replicator.peer(), Duration.ZERO);
    if (ack.rejected() == 0 && ack.view().isPresent()) {
      writes.acknowledged(batch.changes(), replicator.memory(), ack.view().get(), ack.uncounted());
    }
    replicators.identify(replicator, feed.head(), now);
    return goOn;
  }

  /** Whether a peer that took a part of {@code batch} may hold a write that is waited for. */
  private boolean hidesAWrite(DeltaResponse ack, BatchPush batch) {
    return ack.rejected() > 0
        && ack.rejected() < batch.records()
        && writes.isAmong(batch.changes());
  }

  private void locked(Runnable work) {
    locked(writes::all, work);
  }

  /**
   * Does {@code work} under the lock, answers writes, and tells the feed what all peers have
   * acknowledged. Sends the batches that {@code work} started, and tells of deliveries that ended,
   * after the lock is released.
   *
   * @param affected the writes that {@code work} can complete. A request must not look at all of
   *     them, because hundreds of requests would then keep the lock from the tick and the pushes
   */
  private void locked(Supplier<Collection<PendingWrite>> affected, Runnable work) {
    List<Runnable> after;
    synchronized (this) {
      work.run();
      replicators.settle(affected.get());
      // Before the first push the peers are not known.
      feed.acknowledged(signer == null ? ChangeFeed.UNKNOWN : replicators.acknowledgedTo());
      feed.replicated(
          signer == null ? ChangeFeed.START : replicators.heldTo(WriteConcern.MAJORITY));
      after = new ArrayList<>(unstarted);
      unstarted.clear();
      after.addAll(deliveries.isEmpty() ? List.of() : ended(ticker.nanos()));
    }
    after.forEach(Runnable::run);
  }
}
