package io.novakms.sync.repair;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Compares this node's data with that of every peer that is not native, once in {@code
 * SYNC_INTERVAL_SECONDS} and whenever its gate has opened again, and exchanges what differs. Where
 * a peer has compared with this node, and both hold the same, this node does not ask it in that
 * interval. As long as this node has not caught up, it compares at each tick, also with peers that
 * do not serve yet. A peer that failed is asked again after a few seconds, and then after twice as
 * long each time, an interval at most.
 *
 * <p>A bounded number of peers is compared with at once. Safe for use by many threads; no method
 * blocks.
 */
public final class Repair {
  /** How many sessions run at once. */
  static final int PARALLEL = 8;

  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final SyncContext context;
  private final ReceivedRecords received;
  private final ChangeFeed feed;
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final LongSupplier openings;
  private final CatchUp catchUp;
  private final Ticker ticker;

  // All guarded by the lock of this object.
  private final Map<Wallet, PeerRepair> peers = new TreeMap<>();
  private Duration interval;
  private long seenOpenings;
  private long seenIncarnation;
  private boolean stopped;

  /**
   * Repair that has compared nothing yet.
   *
   * @param received where records go
   * @param feed what changed here
   * @param lastProbe the last probe of a peer
   * @param openings how often this node's gate has opened
   */
  public Repair(
      SyncContext context,
      ReceivedRecords received,
      ChangeFeed feed,
      Function<Wallet, Optional<Probe>> lastProbe,
      LongSupplier openings) {
    this.context = context;
    this.received = received;
    this.feed = feed;
    this.lastProbe = lastProbe;
    this.openings = openings;
    this.catchUp = context.catchUp();
    this.interval = context.settings().interval();
    this.ticker = context.ticker();
  }

  /** Starts the comparisons that are due; returns at once. For each tick. */
  public synchronized void run(VerifiedSecret secret, PeerSet members) {
    long now = ticker.nanos();
    followInterval(now);
    look(members, now);
    long running = peers.values().stream().filter(peer -> peer.session != null).count();
    for (Peer peer : members.peers()) {
      PeerRepair state = peers.get(peer.wallet());
      // A probe that ends meanwhile may say so only now.
      boolean mayStart = state != null && running < PARALLEL && !stopped && canCompareWith(peer);
      if (mayStart && state.isDue(now) && received.intake.hasDigest(secret)) {
        start(secret, peer, state, now);
        running++;
      }
    }
    feed.compared(comparedTo(members));
    feed.exchanged(exchangedTo(members));
  }

  /**
   * A peer compared with this node, and both hold the same, up to {@code head} of the feed.
   *
   * @param isCaughtUp whether the peer has caught up
   */
  synchronized void equal(Wallet peer, long head, boolean isCaughtUp) {
    PeerRepair state = peers.get(peer);
    if (state != null) {
      long now = ticker.nanos();
      state.equalAt(head, isCaughtUp, now, now + pause(peer));
    }
  }

  /**
   * Whether this node held, at some time within the last two intervals, all that a majority had
   * acknowledged: it has caught up, and had all that so many others held that have caught up, too.
   */
  public synchronized boolean isComplete() {
    long now = ticker.nanos();
    return catchUp.status().isCaughtUp()
        && catchUp
            .members()
            .filter(known -> known.majority().size() <= 1 + inSync(known.askable(), now))
            .isPresent();
  }

  private long inSync(Set<Wallet> members, long now) {
    return members.stream()
        .map(peers::get)
        .filter(peer -> peer != null && peer.isInSync(now, interval.multipliedBy(2)))
        .count();
  }

  /**
   * Merges every record that {@code peer} holds now. The future fails if a request does, or if a
   * record could not be taken.
   */
  public CompletableFuture<Void> copyFrom(VerifiedSecret secret, Peer peer) {
    return new RepairSession(context, received, peer, secret, RepairSession.Scope.COPY)
        .run()
        .thenAccept(
            result -> {
              if (!result.isComplete()) {
                throw new NotAcknowledgedException("not all of its records could be taken");
              }
            });
  }

  /**
   * Gives {@code peer} every record that this node holds now, and returns whether it took all. A
   * large difference takes further comparisons, for as long as {@code hasTime} allows.
   */
  public CompletableFuture<Boolean> copyTo(
      VerifiedSecret secret, Peer peer, BooleanSupplier hasTime) {
    RepairSession session =
        new RepairSession(context, received, peer, secret, RepairSession.Scope.ALWAYS);
    return session
        .run()
        .thenCompose(
            result ->
                session.wasCutShort() && hasTime.getAsBoolean()
                    ? copyTo(secret, peer, hasTime)
                    : CompletableFuture.completedFuture(result.isDelivered()));
  }

  /** How many peers held something else than this node at the last comparison. */
  public synchronized long differingPeers() {
    return peers.values().stream().filter(PeerRepair::isDiffering).count();
  }

  /** How many peers the last comparison failed with. */
  public synchronized long failingPeers() {
    return peers.values().stream().filter(PeerRepair::isFailing).count();
  }

  /** Cancels what is under way, and starts no more. */
  public synchronized void stop() {
    stopped = true;
    peers.values().stream()
        .filter(peer -> peer.session != null)
        .forEach(peer -> peer.session.cancel());
  }

  /** A shorter interval must not wait for the end of the former one. */
  private void followInterval(long now) {
    Duration former = interval;
    interval = context.settings().interval();
    if (interval.compareTo(former) < 0) {
      peers.values().forEach(peer -> peer.dueBy(now + interval.toNanos()));
    }
  }

  private void look(PeerSet members, long now) {
    received.transfers.retain(members);
    peers.entrySet().stream()
        .filter(known -> !members.mayBePeer(known.getKey()) && known.getValue().session != null)
        .forEach(known -> known.getValue().session.cancel());
    peers.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
    for (Peer peer : members.peers()) {
      if (canCompareWith(peer)) {
        peers.computeIfAbsent(peer.wallet(), wallet -> new PeerRepair(now));
      }
    }
    peers.values().stream()
        .filter(peer -> peer.session != null && peer.session.hangs())
        .forEach(peer -> peer.session.cancel());
    // An incarnation that begins while the gate is open must not wait a whole interval to catch up.
    long incarnation = catchUp.incarnation();
    boolean startsOver =
        seenIncarnation != 0 && incarnation != seenIncarnation && !catchUp.status().isCaughtUp();
    seenIncarnation = incarnation;
    if (openings.getAsLong() != seenOpenings || startsOver) {
      seenOpenings = openings.getAsLong();
      peers.values().forEach(peer -> peer.demand(now));
    }
  }

  /**
   * Up to where in the feed every member has everything, as far as comparisons tell; native members
   * don't count, as they are pushed everything.
   */
  private long comparedTo(PeerSet members) {
    if (!members.unknown().isEmpty()) {
      return ChangeFeed.START;
    }
    return members.peers().stream()
        .filter(peer -> peers.containsKey(peer.wallet()) || !answersAs(peer, PeerKind.NATIVE))
        .map(peer -> peers.get(peer.wallet()))
        .mapToLong(state -> state == null ? ChangeFeed.START : state.deliveredTo())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Stays at the start if there is no other member, or one that cannot be compared with. */
  private long exchangedTo(PeerSet members) {
    if (!members.unknown().isEmpty()) {
      return ChangeFeed.START;
    }
    return members.peers().stream()
        .map(peer -> peers.get(peer.wallet()))
        .mapToLong(state -> state == null ? ChangeFeed.START : state.exchangedTo())
        .min()
        .orElse(ChangeFeed.START);
  }

  private boolean answersAs(Peer peer, PeerKind kind) {
    return status(peer).isPresent() && context.transport().kind(peer) == kind;
  }

  private boolean canCompareWith(Peer peer) {
    return status(peer)
            .filter(status -> status.servesPeers() || !catchUp.status().isCaughtUp())
            .isPresent()
        && answersAs(peer, PeerKind.OURS);
  }

  private Optional<PeerStatus> status(Peer peer) {
    return lastProbe.apply(peer.wallet()).flatMap(Probe::status);
  }

  private void start(VerifiedSecret secret, Peer peer, PeerRepair state, long now) {
    RepairSession.Scope scope =
        catchUp.status().isCaughtUp()
            ? RepairSession.Scope.SERVING_PEER
            : RepairSession.Scope.CATCHING_UP;
    RepairSession session = new RepairSession(context, received, peer, secret, scope);
    long head = feed.head();
    state.begin(session, now);
    session
        .run()
        .whenComplete((result, failure) -> ended(peer.wallet(), session, head, result, failure));
  }

  private synchronized void ended(
      Wallet peer,
      RepairSession session,
      long head,
      RepairSession.Result result,
      Throwable failed) {
    PeerRepair state = peers.get(peer);
    if (state == null || state.session != session) {
      return;
    }
    state.session = null;
    if (failed == null) {
      state.ended(result, head, state.begun + pause(peer));
      if (session.hasYielded()) {
        state.dueBy(ticker.nanos() + BulkTurn.IDLE.toNanos());
      }
      LOG.log(Level.DEBUG, "compared with peer {0}: {1}", peer, result);
      return;
    }
    if (!stopped && state.failed(ticker.nanos(), interval)) {
      String why =
          Failures.cause(failed) instanceof CancellationException
              ? "no response in time"
              : PushFailure.logged("a comparison", failed).detail();
      LOG.log(Level.WARNING, "no comparison with peer {0}: {1}", peer, why);
    }
  }

  /**
   * How long until the next comparison: of two nodes one waits longer, so that the other's is
   * enough for both.
   */
  private long pause(Wallet peer) {
    if (!catchUp.status().isCaughtUp()) {
      return 0;
    }
    long nanos = interval.toNanos();
    return context.self().get().compareTo(peer) < 0 ? nanos : nanos + nanos / 4;
  }
}
