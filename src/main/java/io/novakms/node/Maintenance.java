package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.node.DrainResult.Delivered;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.sync.Waits;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.PeerProgress;
import io.novakms.sync.snapshot.PullReport;
import io.novakms.sync.snapshot.SnapshotOnDemand;
import io.novakms.usage.OwnRun;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The maintenance of a running node by its operator. Every operation that waits has a time limit.
 * Safe for use by many threads.
 */
public final class Maintenance {
  /**
   * The part of a drain's time for the requests of apps to end; the rest is for pushes to peers.
   */
  private static final double QUIET_PART = 0.75;

  /** How long a drain waits to learn which peers have restarted, and for uncounted records. */
  private static final Duration PROBE_TIME = Duration.ofSeconds(2);

  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  private final Gate gate;
  private final Heartbeat heartbeat;
  private final PeerCache peers;
  private final DeltaPush push;
  private final WriteConcern concern;
  private final SnapshotOnDemand snapshots;
  private final OwnRun keyUse;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final AtomicReference<Drain> latestDrain = new AtomicReference<>();

  /**
   * How far a drain has come.
   *
   * @param before the progress of the pushes when it began
   * @param last the position of the last change that counts; {@link Long#MAX_VALUE} until no app's
   *     request and no journal can add one
   * @param result empty until it is known
   */
  private record Drain(Map<Wallet, PeerProgress> before, long last, Optional<DrainResult> result) {}

  /**
   * The maintenance of the node with these parts.
   *
   * @param concern {@code KMS_WRITE_CONCERN}: so many members, a majority at least, are to hold
   *     everything before this node ends
   * @param scheduler waits until requests have ended
   * @param ticker measures what is left of a time
   */
  public Maintenance(
      Gate gate,
      Heartbeat heartbeat,
      PeerCache peers,
      DeltaPush push,
      WriteConcern concern,
      SnapshotOnDemand snapshots,
      OwnRun keyUse,
      Scheduler scheduler,
      Ticker ticker) {
    this.gate = gate;
    this.heartbeat = heartbeat;
    this.peers = peers;
    this.push = push;
    this.concern = concern.atLeast(WriteConcern.MAJORITY);
    this.snapshots = snapshots;
    this.keyUse = keyUse;
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /** Starts a tick at once; returns whether it did, which it does not where one runs already. */
  public boolean tickNow() {
    return heartbeat.tickNow();
  }

  /**
   * Pushes everything that is pending to all peers once, whatever their back-off. The result does
   * not count writes that begin meanwhile, which report their own outcome.
   *
   * @param time how long to wait for that; what is under way goes on after it
   */
  public DrainResult pushNow(Duration time) {
    Map<Wallet, PeerProgress> before = progress();
    long last = push.head();
    push.flush(WriteConcern.LOCAL, last, time);
    return result(true, before, last);
  }

  /**
   * Takes the snapshot of one peer; see {@link SnapshotOnDemand}.
   *
   * @param time how long it may take
   * @throws KmsException NOT_FOUND where {@code wallet} is no peer; UNAVAILABLE where this node has
   *     verified no secret, or such a pull is under way
   */
  public PullReport pullSnapshot(Wallet wallet, Duration time) throws InterruptedException {
    Peer peer = peers.current().peer(wallet).orElse(null);
    if (peer == null) {
      throw new KmsException(Kind.NOT_FOUND, "no other member has the wallet " + wallet);
    }
    try (GatePermit permit = gate.enterAsPeer()) {
      return snapshots.pull(permit.secret(), peer, time);
    }
  }

  /**
   * Closes the gate for apps until {@link #resume}, waits until the requests under way have ended,
   * and then pushes what is pending to all peers, again and again while too few members hold it.
   * Ticks go on, and so does everything between nodes. A node that stops and starts again is not
   * drained any more, unless {@link DrainSwitch} drains it.
   *
   * <p>A request that does not end takes no more than three quarters of the time, so that there is
   * time to push to peers. Once all requests have ended, later changes come from other nodes, and
   * the drain neither waits for them nor counts them. Records that nodes write by themselves, such
   * as the deletion of this run's marker, are pushed once, and leave no drain incomplete.
   *
   * @param time how long all of that may take; the gate is closed in any case
   */
  public DrainResult drain(Duration time) {
    long end = ticker.nanos() + time.toNanos();
    Map<Wallet, PeerProgress> before = progress();
    Drain begun = new Drain(before, Long.MAX_VALUE, Optional.empty());
    latestDrain.set(begun);
    gate.drain();
    CompletableFuture<Void> probed = push.probePeers();
    boolean quiet = awaitQuiet(Duration.ofNanos((long) (time.toNanos() * QUIET_PART)));
    keyUse.handOver(this::isDrainedAndQuiet, ticker.until(end).dividedBy(2));
    long head = push.head();
    long last = lastOwed(quiet);
    long settled = isOnlyDrained() ? last : Long.MAX_VALUE;
    Waits.atMost(
        Collections.min(List.of(PROBE_TIME, ticker.until(end).dividedBy(2))), probed, scheduler);
    deliver(last, head, end);
    DrainResult result = result(quiet, before, last);
    latestDrain.compareAndSet(begun, new Drain(before, settled, ifMembersAreKnown(result)));
    return result;
  }

  /** Pushes what a drain still owes, updates {@link #drainProgress}, and waits for nothing. */
  public void followDrain() {
    Drain seen = latestDrain.get();
    if (seen == null || !gate.isDrained()) {
      return;
    }
    keyUse.handOver(this::isDrainedAndQuiet, Duration.ZERO);
    boolean isSettled = seen.last() != Long.MAX_VALUE;
    boolean quiet = isSettled || awaitQuiet(Duration.ZERO);
    long last = !isSettled && quiet && isOnlyDrained() ? push.lastOfUsers() : seen.last();
    if (!isSettled || !isComplete(seen)) {
      // Until a push has been started, a peer does not count as lacking the newest changes.
      push.flush(concern, last, Duration.ZERO);
    }
    Drain now =
        new Drain(seen.before(), last, ifMembersAreKnown(result(quiet, seen.before(), last)));
    if (latestDrain.compareAndSet(seen, now) && isComplete(now) && !isComplete(seen)) {
      LOG.log(Level.INFO, "the drain is complete: {0}", now.result().orElseThrow().summary());
    }
  }

  /**
   * Returns how far the drain had come at the latest tick. Empty if the node is not drained, or
   * does not know its members yet. Cheap, so that probes can ask for it.
   */
  public Optional<DrainResult> drainProgress() {
    return Optional.ofNullable(gate.isDrained() ? latestDrain.get() : null).flatMap(Drain::result);
  }

  private boolean isDrainedAndQuiet() {
    return gate.isDrained() && gate.isQuiet();
  }

  private static boolean isComplete(Drain drain) {
    return drain.result().filter(DrainResult::complete).isPresent();
  }

  /** Returns whether the node would serve without the drain, and so has loaded all of its data. */
  private boolean isOnlyDrained() {
    return gate.isDrained() && gate.isReady();
  }

  private Optional<DrainResult> ifMembersAreKnown(DrainResult result) {
    return peers.current().refreshedAt().map(read -> result);
  }

  /**
   * Undoes {@link #drain}, and starts a tick, which opens the gate where the resume alone does not.
   */
  public void resume() {
    keyUse.resume(gate::resume);
    heartbeat.tickNow();
  }

  /**
   * Stops the node for good: starts no further tick, closes the gate to apps and peers, and does
   * what {@link #removed} does.
   *
   * @param time how long all of that may take
   */
  public DrainResult stop(Duration time) {
    heartbeat.stop();
    return end("the node stops", time);
  }

  /**
   * The registry has this node no more, and the gate is closed: waits until the requests under way
   * have ended, for half of {@code time} at most, and then pushes what is pending to all peers,
   * again and again while too few members hold it. Others take it until they hear of the removal. A
   * write that still waits for other members after a quarter of {@code time} is answered as not
   * replicated. Logs what was delivered, and what was not.
   *
   * @param time how long all of that may take
   */
  public DrainResult removed(Duration time) {
    return end("the registry removed this node", time);
  }

  private DrainResult end(String why, Duration time) {
    long end = ticker.nanos() + time.toNanos();
    Map<Wallet, PeerProgress> before = progress();
    boolean quiet = awaitQuiet(time.dividedBy(4));
    if (!quiet) {
      push.endWrites();
      quiet = awaitQuiet(time.dividedBy(4));
    }
    keyUse.handOver(() -> !gate.isReady() && gate.isQuiet(), ticker.until(end).dividedBy(2));
    long last = lastOwed(quiet);
    deliver(last, push.head(), end);
    DrainResult result = result(quiet, before, last);
    LOG.log(result.complete() ? Level.INFO : Level.WARNING, "{0}: {1}", why, result);
    return result;
  }

  /** Returns the position of the last change that the members must get. */
  private long lastOwed(boolean requestsEnded) {
    return requestsEnded ? push.lastOfUsers() : Long.MAX_VALUE;
  }

  /**
   * Pushes up to {@code last} until enough members hold it, and the rest up to {@code head} once.
   */
  private void deliver(long last, long head, long end) {
    push.flush(concern, last, ticker.until(end));
    if (head > last) {
      push.flush(WriteConcern.LOCAL, head, Collections.min(List.of(PROBE_TIME, ticker.until(end))));
      // That push can show that a member has restarted, and lacks what it had acknowledged.
      push.flush(concern, last, ticker.until(end));
    }
  }

  private boolean awaitQuiet(Duration time) {
    CompletableFuture<Void> quiet = gate.quiet();
    Waits.atMost(time, quiet, scheduler);
    boolean isQuiet = quiet.isDone();
    quiet.cancel(false);
    return isQuiet;
  }

  private Map<Wallet, PeerProgress> progress() {
    return push.status().stream()
        .collect(Collectors.toMap(PeerProgress::peer, Function.identity()));
  }

  private DrainResult result(boolean requestsEnded, Map<Wallet, PeerProgress> before, long last) {
    PeerSet now = peers.current();
    Map<Wallet, PeerProgress> known = progress();
    SortedMap<Wallet, Delivered> members = new TreeMap<>();
    for (Peer peer : now.peers()) {
      members.put(peer.wallet(), new Delivered(0, "has not received a push yet"));
    }
    for (Wallet wallet : now.unknown().keySet()) {
      members.put(wallet, new Delivered(0, "its record on the chain is unknown now"));
    }
    members.replaceAll(
        (wallet, nothing) ->
            known.containsKey(wallet)
                ? new Delivered(taken(known.get(wallet)) - taken(before.get(wallet)), null)
                : nothing);
    for (PeerProgress behind : push.lacking()) {
      if (behind.position() < last || behind.retriesRejected()) {
        members.computeIfPresent(
            behind.peer(), (_, took) -> new Delivered(took.records(), lacks(behind)));
      }
    }
    return new DrainResult(requestsEnded, push.notReplicated(concern, last), members);
  }

  private static long taken(PeerProgress progress) {
    return progress == null ? 0 : progress.recordsSent() - progress.recordsRejected();
  }

  private String lacks(PeerProgress progress) {
    String what =
        progress.retriesRejected()
            ? "refused some records, which are offered again"
            : "lacks up to " + push.missing(progress) + " records";
    return progress.failureDetail().map(why -> what + "; last: " + why).orElse(what);
  }
}
