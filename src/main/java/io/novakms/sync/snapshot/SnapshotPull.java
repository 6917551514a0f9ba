package io.novakms.sync.snapshot;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Permits;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.SecretStatus;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.SwitchOutcome;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.repair.TransferState;
import io.novakms.trust.Trust;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Downloads the data that a node lacks when it starts, before its gate opens. It runs once per
 * process, and again where the cluster's master secret has changed: the records under the former
 * secret, which no node can read now, are set aside first. Where they come back with their secret,
 * and this node had all data then, it needs no further snapshot. The peers are asked one after
 * another, over as many ticks as it takes, and the first complete snapshot is enough: the other
 * peers push what its source lacks. A node that holds records takes only the missing ones ({@link
 * ComparedSnapshot}). A rotation is not a change of the secret: the node keeps its data.
 *
 * <p>A node may open without one in five cases:
 *
 * <ul>
 *   <li>The registry lists no other member.
 *   <li>{@code KMS_OPEN_WITHOUT_SNAPSHOT} says so: it tries for one tick, and opens.
 *   <li>An operator declared of every other member that what it held is lost ({@link
 *       CatchUp#lost}).
 *   <li>It did not fetch its secret, but made it or was given it, every member could be asked, and
 *       none claims to serve other nodes. A cluster of seeded nodes that start together could not
 *       open otherwise, as each would wait for another. Where a peer does serve, this node was
 *       restarted, and waits for a snapshot like any other.
 *   <li>It fetched its secret, and every other member says that it waits for a snapshot itself: the
 *       last one that had all data is gone, and no member has one to give.
 * </ul>
 *
 * <p>One that {@linkplain #relyOnOthers gave up its data} or {@linkplain Trust#needsData lost it}
 * may do so only by an operator's word, or with a restored backup. One that {@linkplain
 * #noteAbsence was out of the registry} counts as one that fetched its secret.
 */
public final class SnapshotPull {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private static final int MOST_FORMER = 64;

  private static final String WHY_RETURNING =
      ". This node was out of the registry, and may lack a lock on a key. It needs a member that"
          + " stayed. If all of those are gone, run 'nova-kms node lost WALLET...' here";

  /** How many attempts one peer may fill before the others are asked. */
  private static final int ATTEMPTS_PER_TURN = 60;

  private final SyncContext context;
  private final RecordIntake intake;
  private final TransferState transfers;
  private final Supplier<SecretStatus> origin;
  private final Duration attemptTime;
  private final Permits attempts;

  private SnapshotSources sources = new SnapshotSources();
  // The former secrets under which this node had all data when theirs was set aside.
  private final Set<SecretHash> completeBefore = new HashSet<>();
  // The secret under which this node has all data; null while it has not.
  private volatile SecretHash completeUnder;
  private volatile boolean reliesOnOthers;
  private volatile boolean mayCompare = true;
  private volatile Optional<Wallet> giver = Optional.empty();
  private volatile boolean findsNoSource;
  private volatile boolean isReturning;
  private volatile boolean wasRestoredBeforeAbsence;
  private volatile SecretHash under;
  private final AtomicLong round = new AtomicLong();
  private volatile Optional<Wallet> source = Optional.empty();
  private volatile boolean isSkipped;
  private volatile boolean wasBehind;
  private final Set<Wallet> silent = ConcurrentHashMap.newKeySet();

  /**
   * A pull that has not begun.
   *
   * @param intake where records go
   * @param transfers is told the progress
   * @param origin where this node's secret came from
   * @param attemptTime how long all requests of a tick may take together
   */
  public SnapshotPull(
      SyncContext context,
      RecordIntake intake,
      TransferState transfers,
      Supplier<SecretStatus> origin,
      Duration attemptTime) {
    this.context = context;
    this.intake = intake;
    this.transfers = transfers;
    this.origin = origin;
    this.attemptTime = attemptTime;
    this.attempts = new Permits(1, context.scheduler());
  }

  /**
   * Goes on with the pull, for a bounded time.
   *
   * @return what is missing; empty where this node may open
   */
  public Optional<NotReady> missing(VerifiedSecret secret, PeerSet peers) {
    giver = Optional.empty();
    findsNoSource = false;
    silent.clear();
    return alone(() -> missingNow(secret, peers));
  }

  /**
   * Makes the store that of {@code secret}, where it is not yet.
   *
   * @return why that could not be done now; empty where it is done
   */
  public Optional<NotReady> prepare(VerifiedSecret secret) {
    return runAlone(() -> beginUnlessUnder(secret));
  }

  /** What is stored is about to be set aside: the next call begins as after a change of secret. */
  public void leave() {
    runAlone(
        () -> {
          end();
          under = null;
        });
  }

  /**
   * Notes that the registry has listed other members without this node, which may therefore lack a
   * confirmed lock. The node keeps its data, but needs a snapshot again, and gives none until then.
   */
  public void noteAbsence() {
    isReturning = true;
    round.incrementAndGet();
    wasRestoredBeforeAbsence = context.catchUp().trust().isRestored();
    runAlone(this::forgetSources);
  }

  /** Ends the effect of {@link #noteAbsence}, because no other member is left. */
  public void waiveAbsence() {
    isReturning = false;
  }

  /**
   * Whether this node gave up what it had because others have everything. Then it opens with a
   * snapshot, or by an operator's word, and not because no other member serves.
   */
  public void relyOnOthers(boolean relies) {
    reliesOnOthers = relies;
  }

  /**
   * Notes that this node keeps data that is older than the retention of tombstones. It takes a
   * whole snapshot, because a comparison omits the tombstones that their holder is about to forget.
   */
  public void keepsStaleData() {
    mayCompare = false;
  }

  /** Returns the progress of the running transfer, in words for an operator. */
  public Optional<String> progress() {
    return transfers.loading();
  }

  /**
   * Returns the member whose snapshot the latest call of {@link #missing} has completed, unless it
   * stated a debt in that snapshot.
   */
  public Optional<Wallet> giver() {
    return giver;
  }

  /**
   * Returns whether the latest call of {@link #missing} found that no member can give a snapshot.
   */
  public boolean findsNoSource() {
    return findsNoSource;
  }

  /** Returns a number that changes whenever this node needs a snapshot anew. */
  long round() {
    return round.get();
  }

  /** Returns the member without debt whose snapshot has completed this round, if any. */
  Optional<Wallet> source() {
    return source;
  }

  /** Returns whether this node began the round without a copy of its own that it can trust. */
  boolean wasBehind() {
    return wasBehind;
  }

  /** Returns whether {@code member} gave no status during the latest call of {@link #missing}. */
  boolean foundSilent(Wallet member) {
    return silent.contains(member);
  }

  /** Returns whether the store has the records of the secret with this hash. */
  boolean isUnder(SecretHash hash) {
    return hash.equals(under);
  }

  /** Returns whether this node still needs a snapshot after an absence from the registry. */
  boolean isReturning() {
    return isReturning;
  }

  /** Asks for a snapshot again if none was available, and returns whether that was so. */
  boolean repeatIfSkipped() {
    if (isSkipped) {
      completeUnder = null;
    }
    return isSkipped;
  }

  private Optional<NotReady> runAlone(Runnable work) {
    return alone(
        () -> {
          work.run();
          return Optional.empty();
        });
  }

  private Optional<NotReady> alone(Supplier<Optional<NotReady>> work) {
    if (!attempts.tryAcquire(attemptTime)) {
      boolean isInterrupted = Thread.currentThread().isInterrupted();
      return awaiting(isInterrupted ? "interrupted" : "the attempt of an earlier tick still runs");
    }
    try {
      return work.get();
    } finally {
      attempts.release();
    }
  }

  private Optional<NotReady> missingNow(VerifiedSecret secret, PeerSet peers) {
    beginUnlessUnder(secret);
    if (completeUnder != null && !isReturning) {
      return Optional.empty();
    }
    source = Optional.empty();
    isSkipped = false;
    wasBehind |= isReturning || reliesOnOthers || context.catchUp().trust().debt().isPresent();
    if (peers.isAlone() && !lacksData(context.catchUp().trust())) {
      return open(Level.INFO, "no snapshot is needed: the registry lists no other member");
    }
    sources.retain(peers);
    Optional<Peer> peer = attempt(secret, peers);
    if (peer.isPresent()) {
      SnapshotTransfer done = sources.transfer(peer.get()).orElseThrow();
      giver = peer.map(Peer::wallet).filter(any -> !done.isFromDebtor());
      source = giver;
      String what = done.isComparison() ? done.records() + " missing records" : "the snapshot";
      return open(Level.INFO, "took " + what + " of peer " + peer.get().wallet());
    }
    Trust own = context.catchUp().trust();
    if (own.isRestored() && !wasRestoredBeforeAbsence) {
      return open(Level.INFO, "no snapshot is needed: a complete backup was restored");
    }
    if (context.settings().openWithoutSnapshot()) {
      return open(Level.WARNING, "opens without a snapshot, by KMS_OPEN_WITHOUT_SNAPSHOT");
    }
    if (!peers.isAlone() && areLost(peers)) {
      return open(
          Level.WARNING, "opens without a snapshot: an operator declared the other members lost");
    }
    findsNoSource =
        !reliesOnOthers
            && sources.noneServes(peers)
            && (mayOpenFirst() || sources.allWait(peers) || sources.someLostData());
    if (lacksData(own)) {
      return peers.isAlone()
          ? awaiting(
              "this node set its data aside because other members had caught up, and the"
                  + " registry lists no other member any more: restore the data"
                  + " (docs/guide/recover.md, Data was set aside as stale)")
          : Optional.of(sources.endOfAttempt(peers));
    }
    if (sources.noneServes(peers) && mayOpenFirst()) {
      isSkipped = true;
      return open(Level.INFO, "no snapshot is available: no other member serves yet");
    }
    // An empty snapshot must not open the members that wait for their lost data.
    if (allWait(peers) && (own.debt().isEmpty() || !sources.someLostData())) {
      isSkipped = true;
      return open(Level.WARNING, "no snapshot is available: all other members wait for one, too");
    }
    NotReady missing = sources.endOfAttempt(peers);
    return Optional.of(
        isReturning ? new NotReady(missing.reason(), missing.detail() + WHY_RETURNING) : missing);
  }

  /** A member that has answered since its declaration may have confirmed a lock. */
  private boolean areLost(PeerSet peers) {
    return isReturning
        ? peers.wallets().stream().allMatch(context.catchUp()::isGone)
        : context.catchUp().isLost(peers.wallets());
  }

  private boolean allWait(PeerSet peers) {
    return isReturning
        ? sources.noneServes(peers) && peers.wallets().stream().allMatch(this::waitsOrIsGone)
        : sources.allWait(peers);
  }

  private boolean waitsOrIsGone(Wallet member) {
    return sources.isWaiting(member) || context.catchUp().isGone(member);
  }

  private boolean lacksData(Trust own) {
    return reliesOnOthers || own.needsData();
  }

  private static Optional<NotReady> awaiting(String why) {
    return Optional.of(SnapshotSources.awaiting(why));
  }

  /**
   * Whether this node has all available data of the cluster whose master secret has this hash: only
   * then may its snapshot count as complete for others.
   */
  public boolean isComplete(SecretHash hash) {
    return hash.equals(completeUnder) && !isReturning;
  }

  private void end() {
    if (completeUnder != null && completeBefore.size() < MOST_FORMER) {
      completeBefore.add(completeUnder);
    }
    completeUnder = null;
    wasBehind = false;
    round.incrementAndGet();
    forgetSources();
    context.catchUp().end();
  }

  private void forgetSources() {
    sources.cancel();
    sources = new SnapshotSources();
    transfers.endLoading();
  }

  private void beginUnlessUnder(VerifiedSecret secret) {
    if (!secret.hash().equals(under)) {
      rotate(secret);
    }
    if (!secret.hash().equals(under)) {
      begin(secret);
    }
    // A rotation changes the digest's key. Hashing a large store must not keep the gate closed.
    continueDigest(secret);
  }

  /** Transfers everything that this node has under an earlier generation to {@code secret}. */
  private void rotate(VerifiedSecret secret) {
    List<SecretHash> earlier = secret.secret().earlierHashes();
    intake.rotate(secret);
    context.catchUp().rotate(earlier, secret.hash());
    if (completeBefore.removeAll(earlier)) {
      completeBefore.add(secret.hash());
    }
    if (under != null && earlier.contains(under)) {
      LOG.log(
          Level.INFO,
          "the master secret has generation {0} now; this node keeps its data",
          secret.generation());
      under = secret.hash();
      completeUnder = completeUnder == null ? null : under;
      forgetSources();
    }
  }

  private void continueDigest(VerifiedSecret secret) {
    try {
      if (!intake.buildDigest(secret)) {
        context.scheduler().execute(() -> continueDigest(secret));
      }
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "no thread builds the digest; the next tick continues");
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "the digest is no longer needed: {0}", e.getMessage());
    }
  }

  private void begin(VerifiedSecret secret) {
    end();
    SwitchOutcome done = intake.takeOnly(secret);
    if (done == SwitchOutcome.EMPTY && under != null) {
      LOG.log(
          Level.WARNING,
          "the cluster has another master secret: the data of the former secret is set aside");
    } else if (done == SwitchOutcome.RETURNED && under != null) {
      LOG.log(Level.WARNING, "the cluster has a former master secret again, with its data");
    }
    under = secret.hash();
    // Writes were acknowledged before a later generation, whichever node created it.
    boolean isMadeHere = origin.get().origin() == Origin.GENERATED && secret.generation() == 0;
    context.catchUp().begin(under, done != SwitchOutcome.EMPTY, isMadeHere);
    boolean wasComplete = completeBefore.remove(under);
    completeUnder = wasComplete && done == SwitchOutcome.RETURNED ? under : null;
  }

  private Optional<NotReady> open(Level level, String why) {
    LOG.log(level, why);
    completeUnder = under;
    isReturning = false;
    wasRestoredBeforeAbsence = false;
    forgetSources();
    return Optional.empty();
  }

  /** Returns whether this node may open without a snapshot if no other member serves. */
  private boolean mayOpenFirst() {
    return origin.get().origin() != Origin.SYNCED && !isReturning;
  }

  /** Tries the peers until one has given its whole snapshot, or the time is over. */
  private Optional<Peer> attempt(VerifiedSecret secret, PeerSet peers) {
    long end = context.ticker().nanos() + attemptTime.toNanos();
    try {
      Optional<Peer> current = sources.current(peers);
      if (current.isPresent() && completes(current.get(), end)) {
        return current;
      }
      return askUntried(secret, peers, end);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      if (sources.current(peers).isEmpty()) {
        transfers.endLoading();
      }
    }
  }

  private Optional<Peer> askUntried(VerifiedSecret secret, PeerSet peers, long end)
      throws InterruptedException {
    List<Peer> order = sources.untried(peers, context.self().get());
    List<StatusPoll.Answer> lastResort = new ArrayList<>();
    try (StatusPoll poll =
        new StatusPoll(context.transport(), order, context.scheduler(), context.ticker())) {
      while (poll.hasNext() && sources.current(peers).isEmpty()) {
        Optional<StatusPoll.Answer> next = poll.next(end - context.ticker().nanos());
        if (next.isEmpty()) {
          poll.silentFor(attemptTime.dividedBy(2))
              .forEach(peer -> failedSilently(peer, "no status in time"));
          break;
        }
        Peer peer = next.get().peer();
        if (lacksKeyRecords(peer)) {
          lastResort.add(next.get());
        } else if (gives(secret, peer, next.get().status(), end)) {
          return Optional.of(peer);
        }
      }
    }
    if (isReturning && !lastResort.isEmpty() && mayOthersHaveLocks(peers)) {
      lastResort.forEach(answer -> sources.failed(answer.peer(), "a native node has no locks"));
      return Optional.empty();
    }
    for (StatusPoll.Answer answer : lastResort) {
      boolean isTurn = sources.current(peers).isEmpty() && end - context.ticker().nanos() > 0;
      if (isTurn && gives(secret, answer.peer(), answer.status(), end)) {
        return Optional.of(answer.peer());
      }
    }
    return Optional.empty();
  }

  private void failedSilently(Peer peer, String why) {
    silent.add(peer.wallet());
    sources.failed(peer, why);
  }

  private boolean mayOthersHaveLocks(PeerSet peers) {
    return !peers.unknown().isEmpty()
        || peers.peers().stream()
            .anyMatch(peer -> !lacksKeyRecords(peer) && !waitsOrIsGone(peer.wallet()));
  }

  /** With the snapshot of such a member, this node would open without the cluster's locks. */
  private boolean lacksKeyRecords(Peer peer) {
    return context.transport().kind(peer) == PeerKind.NATIVE;
  }

  /** Whether {@code peer} has now given its whole snapshot. */
  private boolean gives(VerifiedSecret secret, Peer peer, Optional<PeerStatus> status, long end)
      throws InterruptedException {
    if (status.isEmpty()) {
      failedSilently(peer, "no status");
      return false;
    }
    sources.reported(peer, status.get());
    if (!status.get().servesPeers() && mayOpenFirst()) {
      sources.failed(peer, "it does not serve");
      return false;
    }
    SnapshotTransfer.Source from =
        new SnapshotTransfer.Source(
            peer, status.get(), mayCompare, attemptTime.multipliedBy(ATTEMPTS_PER_TURN));
    sources.prepare(
        peer, () -> new SnapshotTransfer(context, intake, secret, from, Optional.empty()));
    return completes(peer, end);
  }

  /** Continues the transfer from {@code peer}, and returns whether it is complete. */
  private boolean completes(Peer peer, long end) throws InterruptedException {
    SnapshotTransfer transfer = sources.transfer(peer).orElseThrow();
    long before = transfer.records();
    SnapshotTransfer.End ended = transfer.run(peer, end, transfers::reportLoading);
    if (transfer.records() > before) {
      sources.delivered(transfer);
    }
    boolean isComplete = ended.outcome() == SnapshotTransfer.Outcome.COMPLETE;
    if (!isComplete && !transfer.isRunning()) {
      sources.ended(peer, ended);
    }
    return isComplete;
  }
}
