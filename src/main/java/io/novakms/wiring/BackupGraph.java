package io.novakms.wiring;

import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import io.novakms.model.WriteConcern;
import io.novakms.node.BackupPreparation;
import io.novakms.node.OutageComparison;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.Claims;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.security.SecureRandom;

/**
 * The parts of a node that bring its store up to date before a backup, and that write and read
 * backups, on its disk or in chunks over HTTP.
 */
@NodeScoped
final class BackupGraph {
  @Produces @Singleton final BackupPreparation preparation;
  @Produces @Singleton final Backups backups;
  @Produces @Singleton final BackupTransfers transfers;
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
    SecureRandom random = node.world.random();
    this.backups =
        new Backups(
            node.files.backupDirectory(),
            new Backups.DiskThreads(node.files.backupThreads(), node.scheduler),
            random,
            node.clock,
            node.tee::wallet,
            storage.store,
            storage.log);
    int maxValueBytes = node.config.store().maxValueBytes();
    this.transfers =
        new BackupTransfers(
            backups, storage.store, storage.log, node.tee::wallet, random, maxValueBytes);
    node.metrics.watch(backups);
    SyncContext context = peers.context;
    Claims claims = quorum.keptClaims;
    WriteConcern concern = node.config.writes().concern();
    this.outage =
        new OutageComparison(
            context, peers.processFence, replication.intake, claims, random, grace.reads::report);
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
