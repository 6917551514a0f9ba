package io.novakms.wiring;

import io.novakms.model.WriteConcern;
import io.novakms.node.BackupPreparation;
import io.novakms.node.OutageComparison;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.Claims;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The parts of a node that bring its store up to date before a backup. */
@NodeScoped
final class BackupGraph {
  @Produces @Singleton final BackupPreparation preparation;
  final OutageComparison outage;

  @Inject
  BackupGraph(
      LocalGraph node,
      StorageGraph storage,
      HeldSecret secret,
      PeerGraph peers,
      GraceGraph grace,
      ReplicationGraph replication,
      QuorumGraph quorum,
      OpeningGraph opening) {
    SyncContext context = peers.context;
    Claims claims = quorum.keptClaims;
    WriteConcern concern = node.config.writes().concern();
    this.outage =
        new OutageComparison(
            context,
            peers.processFence,
            replication.intake,
            claims,
            node.world.random(),
            grace::report);
    this.preparation =
        new BackupPreparation(
            new BackupPreparation.Local(
                node.gate,
                secret.holder,
                storage.store,
                node.files.hasDirectory(),
                concern,
                opening.trust),
            new BackupPreparation.Cluster(
                context,
                node.members::current,
                replication.repair,
                claims,
                replication.snapshots,
                outage));
  }
}
