package io.novakms.wiring;

import io.novakms.budget.LedgerSweeper;
import io.novakms.node.ReplicationSnapshot;
import io.novakms.node.TickFindings;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.quorum.CatchUp;
import io.novakms.sync.ExpirySweeper;
import io.novakms.sync.SyncService;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/**
 * The sync bean, which keeps this node's records equal to those of the other members. The tick
 * calls it to catch up before the gate opens, and to push deltas afterwards. Its {@link
 * SyncService} answers the deltas and other requests that peers send to {@code /sync}.
 */
@NodeScoped
public class SyncBean {
  @Produces @Singleton final SyncService service;
  private final LocalGraph node;
  private final PeerHealthMonitor health;
  private final CatchUp catchUp;
  private final ReplicationGraph replication;
  private final QuorumGraph quorum;
  private final OpeningGraph opening;
  private final LedgerSweeper ledgers;
  private final ExpirySweeper expiry;

  @Inject
  SyncBean(
      LocalGraph node,
      StorageGraph storage,
      PeerGraph peers,
      MembershipGraph membership,
      ReplicationGraph replication,
      QuorumGraph quorum,
      OpeningGraph opening,
      BudgetGraph budgets,
      SyncHandlers handlers) {
    this.node = node;
    this.health = peers.health;
    this.catchUp = membership.catchUp;
    this.replication = replication;
    this.quorum = quorum;
    this.opening = opening;
    this.ledgers = budgets.sweeper;
    this.expiry = new ExpirySweeper(storage.store, node.scheduler);
    this.service = new SyncService(handlers.byType);
    node.metrics.watch(service, replication.intake.outcomes());
  }

  void noteAbsence(TickFindings tick) {
    opening.stale.removed(tick.members());
  }

  void readJournalNote() {
    opening.trust.load();
  }

  void probePeers(TickFindings tick) {
    health.refresh(tick.members());
  }

  void recallTrust(TickFindings tick) {
    opening.trustDuties.begin(tick.secret());
  }

  /** Keeps the gate closed if another process answers at this node's registered URL. */
  void checkUrl(TickFindings tick) {

    tick.require(() -> opening.process.duplicate(tick.secret(), tick.members()));
  }

  void readMembership(TickFindings tick) {
    tick.require(() -> quorum.change.read(tick.members()));
  }

  void settleClaims(TickFindings tick) {
    quorum.keptClaims.tick(tick.secret(), tick.members());
  }

  void deleteEndedLedgers(TickFindings tick) {
    ledgers.tick(tick.secret());
  }

  /** Loads the journal and a peer's snapshot, and keeps the gate closed until that is done. */
  void catchUp(TickFindings tick) {
    tick.require(() -> opening.conditions.missing(tick.secret(), tick.members()));
  }

  void notePosition(TickFindings tick) {
    if (tick.missing().isEmpty()) {
      opening.trustDuties.awaitPosition();
    }
    opening.trustDuties.note();
  }

  void deleteExpiredRecords() {
    expiry.run();
  }

  void notePresence(TickFindings tick) {
    opening.trustDuties.gateOpened();
    opening.stale.member(tick.members());
  }

  /** Starts sending each peer the records that it lacks, and does not wait for the responses. */
  void pushDeltas(TickFindings tick) {
    tick.summarize(replication.push.push(tick.secret(), tick.members()));
  }

  void exchangePositions(TickFindings tick) {
    opening.process.exchangePositions(tick.secret(), tick.members());
  }

  void pullFromLegacyNodes(TickFindings tick) {
    replication.legacy.pull(tick.secret(), tick.members());
  }

  void repair(TickFindings tick) {
    replication.repair.run(tick.secret(), tick.members());
  }

  void advanceMembership(TickFindings tick) {
    quorum.change.advance(tick.secret(), tick.members());
  }

  void reportWriteOnceKeys() {
    quorum.createOnly.tell();
  }

  /** Returns the current state of replication. */
  ReplicationSnapshot snapshot() {
    return ReplicationSnapshot.of(
        catchUp,
        quorum.writes,
        quorum.absent,
        replication.repair,
        replication.repaired,
        quorum.claims,
        quorum.createOnly,
        quorum.change.status(),
        node.config.writes().concern());
  }
}
