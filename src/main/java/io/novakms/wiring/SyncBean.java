package io.novakms.wiring;

import io.novakms.budget.LedgerSweeper;
import io.novakms.model.NotReady;
import io.novakms.node.ReplicationSnapshot;
import io.novakms.node.SyncSteps;
import io.novakms.node.TickGuard;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.ExpirySweeper;
import io.novakms.sync.SyncService;
import io.novakms.usage.OwnRun;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;

/**
 * The sync bean, which keeps this node's records equal to those of the other members. The tick
 * calls it to catch up before the gate opens, and to push deltas afterwards. Its {@link
 * SyncService} answers the deltas and other requests that peers send to {@code /sync}.
 */
@NodeScoped
public class SyncBean implements SyncSteps {
  @Produces @Singleton final SyncService service;
  private final LocalGraph node;
  private final PeerHealthMonitor health;
  private final CatchUp catchUp;
  private final ReplicationGraph replication;
  private final QuorumGraph quorum;
  private final OpeningGraph opening;
  private final LedgerSweeper ledgers;
  private final KeyGraph keys;
  private final OwnRun keyUse;
  private final ExpirySweeper expiry;

  @Inject
  SyncBean(
      LocalGraph node,
      StorageGraph storage,
      PeerGraph peers,
      ReplicationGraph replication,
      QuorumGraph quorum,
      OpeningGraph opening,
      BudgetGraph budgets,
      KeyGraph keys,
      UsageGraph usage,
      SyncHandlers handlers) {
    this.node = node;
    this.health = peers.health;
    this.catchUp = peers.catchUp;
    this.replication = replication;
    this.quorum = quorum;
    this.opening = opening;
    this.ledgers = budgets.sweeper;
    this.keys = keys;
    this.keyUse = usage.run;
    this.expiry = new ExpirySweeper(storage.store, node.scheduler);
    this.service = new SyncService(handlers.byType);
    node.metrics.watch(service, replication.intake.outcomes());
  }

  @Override
  public void noteAbsence(PeerSet members) {
    opening.stale.removed(members);
  }

  @Override
  public void readJournalNote() {
    opening.trust.load();
    opening.process.load();
  }

  @Override
  public void probePeers(PeerSet members) {
    health.refresh(members);
  }

  @Override
  public Optional<NotReady> joinMembers(VerifiedSecret secret, PeerSet members, TickGuard guard) {
    // The debt and the settled membership must be recalled before the membership is read.
    guard.run(() -> opening.trustDuties.begin(secret));
    // If another process answers at this node's registered URL, this one must not act as a member.
    Optional<NotReady> missing =
        guard.firstMissing(
            List.of(
                () -> opening.process.duplicate(secret, members),
                () -> quorum.change.read(members)));
    guard.run(() -> quorum.keptClaims.tick(secret, members), () -> ledgers.tick(secret));
    return missing;
  }

  @Override
  public Optional<NotReady> catchUp(
      VerifiedSecret secret, PeerSet members, Optional<NotReady> missing, TickGuard guard) {
    Optional<NotReady> stillMissing =
        missing.or(() -> opening.conditions.missing(secret, members, guard));
    if (stillMissing.isEmpty()) {
      // A new journal's position must be noted before the journal takes an app's write.
      guard.run(opening.trustDuties::awaitPosition, () -> keyUse.beforeServing(secret));
    }
    guard.run(opening.trustDuties::note);
    return stillMissing;
  }

  @Override
  public String pushDeltas(VerifiedSecret secret, PeerSet members, TickGuard guard) {
    guard.run(expiry::run, opening.trustDuties::gateOpened, () -> opening.stale.member(members));
    String summary = replication.push.push(secret, members);
    guard.run(
        () -> opening.process.exchangePositions(secret, members),
        () -> replication.legacy.pull(secret, members),
        () -> replication.repair.run(secret, members),
        () -> quorum.change.advance(secret, members),
        () -> keys.tick(secret),
        () -> keys.removalUpkeep.tick(secret),
        () -> keyUse.tick(secret, members));
    return summary;
  }

  void reportWriteOnceKeys() {
    quorum.createOnly.tell();
  }

  /** Returns the current state of replication. */
  ReplicationSnapshot snapshot() {
    return new ReplicationSnapshot(
        catchUp.status(),
        catchUp.trust().isLost(),
        quorum.writes.waiting(),
        quorum.writes.notReplicated(),
        quorum.absent.waiting(),
        quorum.absent.undecided(),
        replication.repair.differingPeers(),
        replication.repair.failingPeers(),
        replication.repaired.repaired(),
        quorum.claims.counts(),
        quorum.createOnly.unprotectedBy(),
        quorum.change.status(),
        node.config.writes().concern(),
        quorum.fresh.isAvailable());
  }
}
