package io.novakms.wiring;

import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The parts of a node that write and read backups, on its disk or in chunks over HTTP. */
@NodeScoped
final class BackupFileGraph {
  @Produces @Singleton final Backups backups;
  @Produces @Singleton final BackupTransfers transfers;

  @Inject
  BackupFileGraph(LocalGraph node, StorageGraph storage) {
    World world = node.world;
    this.backups =
        new Backups(
            node.files.backupDirectory(),
            new Backups.DiskThreads(node.files.backupThreads(), node.scheduler),
            world.random(),
            node.clock,
            node.tee::wallet,
            storage.store,
            storage.log);
    this.transfers =
        new BackupTransfers(
            backups,
            storage.store,
            storage.log,
            node.tee::wallet,
            world.random(),
            node.config.store().maxValueBytes());
    node.metrics.watch(backups);
  }
}
