package io.novakms.sync.membership;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.MembershipReport;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotReady;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.repair.Repair;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.node.ObjectNode;

/**
 * Drives a pending membership change to its end, by the rules of {@link Memberships}: copies the
 * state of the peers until this node is prepared, and exchanges reports until a majority is. Sends
 * nothing while no change is pending. Safe for use by many threads; no method waits.
 */
public final class MembershipChange {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final SyncContext context;
  private final Memberships memberships;
  private final KnownMemberships known;
  private final Departures departures;
  private final Claims claims;
  private final Repair repair;
  private final ChangeProgress progress;
  private final Set<Wallet> copying = ConcurrentHashMap.newKeySet();
  private final Set<Wallet> reporting = ConcurrentHashMap.newKeySet();

  /** Creates the driver of a node; {@code claims} and {@code repair} copy a peer's state. */
  public MembershipChange(
      SyncContext context,
      KnownMemberships known,
      Departures departures,
      Claims claims,
      Repair repair) {
    this.context = context;
    this.memberships = context.catchUp().memberships();
    this.known = known;
    this.departures = departures;
    this.claims = claims;
    this.repair = repair;
    this.progress = new ChangeProgress(memberships);
  }

  /** Records a tick's reading of the registry, and returns why the node must close, if it must. */
  public Optional<NotReady> read(PeerSet peers) {
    Optional<NotReady> behind = known.read(peers);
    departures.update(peers);
    return behind;
  }

  /** Starts the requests that a pending change needs. Called at each tick of a serving node. */
  public void advance(VerifiedSecret secret, PeerSet peers) {
    if (memberships.log().isSettled() || !memberships.isCoordinated()) {
      return;
    }
    departures.announce(secret, report(secret), () -> evaluate(secret, peers));
    evaluate(secret, peers);
    Optional<ChangeProgress.Attempt> attempt = progress.unfinished();
    for (Peer peer : peers.peers()) {
      if (attempt.isEmpty()) {
        tell(secret, peer);
      } else if (progress.needs(attempt.get(), peer.wallet(), memory(secret))) {
        copy(secret, peers, peer, attempt.get());
      }
    }
  }

  /**
   * Answers a peer's {@link MembershipReport} with this node's.
   *
   * @throws KmsException BAD_REQUEST if the report is malformed
   */
  public ObjectNode answer(SyncRequest request) {
    MembershipReport theirs = MembershipReport.ofRequest(request.inner(), request.caller());
    try {
      known.learn(theirs.log());
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, e.getMessage());
    }
    progress.reported(theirs, memory(request.secret()));
    return report(request.secret()).toResponse();
  }

  /** Returns what an operator sees. */
  public MembershipStatus status() {
    MembershipLog log = memberships.log();
    Set<Wallet> awaited = log.isSettled() ? Set.of() : progress.awaited();
    return new MembershipStatus(log, known.isBehind(), awaited, memberships.quorum());
  }

  private void copy(
      VerifiedSecret secret, PeerSet peers, Peer peer, ChangeProgress.Attempt attempt) {
    if (!copying.add(peer.wallet())) {
      return;
    }
    exchange(secret, peer)
        .thenComposeAsync(before -> copyAfter(before, secret, peer), context.scheduler())
        // Not on the scheduler: if that has no thread, the peer must still be tried again.
        .whenComplete((source, failure) -> copying.remove(peer.wallet()))
        .whenCompleteAsync(
            (source, failure) -> {
              if (failure != null) {
                String why = PushFailure.logged("copying the state of a peer", failure).detail();
                LOG.log(Level.DEBUG, "no copy of the state of {0}: {1}", peer.wallet(), why);
              }
              progress.copied(attempt, peer.wallet(), Optional.ofNullable(source));
              evaluate(secret, peers);
            },
            context.scheduler());
  }

  /** Claims are copied first, because a decided proposal moves from them to the records. */
  private CompletableFuture<MembershipReport> copyAfter(
      MembershipReport before, VerifiedSecret secret, Peer peer) {
    return claims
        .copyFrom(secret, peer)
        .thenCompose(none -> repair.copyFrom(secret, peer))
        .thenCompose(none -> exchange(secret, peer))
        .thenApply(
            after -> {
              if (after.memory().view().incarnation() != before.memory().view().incarnation()) {
                throw new NotAcknowledgedException("it restarted while its state was copied");
              }
              return before;
            });
  }

  /** Tells all peers at once when this node becomes prepared, so that no tick is waited for. */
  private void evaluate(VerifiedSecret secret, PeerSet peers) {
    Set<Wallet> gone = new HashSet<>(memberships.departed());
    gone.addAll(context.catchUp().status().lost());
    if (progress.evaluate(memory(secret), gone)) {
      peers.peers().forEach(peer -> sendReport(secret, peer));
    }
  }

  private void tell(VerifiedSecret secret, Peer peer) {
    if (reporting.add(peer.wallet())) {
      sendReport(secret, peer).whenComplete((report, failure) -> reporting.remove(peer.wallet()));
    }
  }

  /** Exchanges reports without a caller that waits. The next tick repeats a failed exchange. */
  private CompletableFuture<MembershipReport> sendReport(VerifiedSecret secret, Peer peer) {
    return exchange(secret, peer)
        .whenComplete(
            (report, failure) -> {
              if (failure != null) {
                String why = PushFailure.logged("a membership report", failure).detail();
                LOG.log(Level.DEBUG, "no membership report from {0}: {1}", peer.wallet(), why);
              }
            });
  }

  private CompletableFuture<MembershipReport> exchange(VerifiedSecret secret, Peer peer) {
    return context
        .ask(peer, report(secret).toRequest(), secret)
        .thenApplyAsync(
            response -> {
              MembershipReport theirs = MembershipReport.ofResponse(response, peer.wallet());
              try {
                known.learn(theirs.log());
              } catch (IllegalArgumentException e) {
                throw new NotAcknowledgedException(e.getMessage());
              }
              progress.reported(theirs, memory(secret));
              return theirs;
            },
            context.scheduler());
  }

  private MembershipReport report(VerifiedSecret secret) {
    MemoryState memory = memory(secret);
    return new MembershipReport(memberships.log(), memory, progress.preparedFor(memory));
  }

  /** Uses the incarnation of claims, which ends with the process even if a journal is kept. */
  private MemoryState memory(VerifiedSecret secret) {
    MemoryState ofClaims = claims.memoryState();
    boolean isInDebt = !context.catchUp().trust().mayVouch();
    boolean hasRecords = context.catchUp().caughtUpView(secret.hash()).isPresent();
    return new MemoryState(ofClaims.view(), ofClaims.isCaughtUp() && hasRecords, isInDebt);
  }
}
