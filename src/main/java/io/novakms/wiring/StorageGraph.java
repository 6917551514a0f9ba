package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import io.novakms.journal.Disk;
import io.novakms.journal.DurableLog;
import io.novakms.journal.JournalSetup;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.ClusterClock;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.DataStore;
import io.novakms.store.SteadyClock;
import io.novakms.store.StoreLimits;
import io.novakms.tee.Tee;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Predicate;

/** The parts of a node that hold its data: the store and its clocks, the journal, and backups. */
final class StorageGraph {
  final Clock forgetting;
  final ClusterClock agreed;
  final KnownIncarnations incarnations;
  final DurableLog log;
  final DataStore store;
  final Optional<NodeJournal> journal;
  final Backups backups;
  final BackupTransfers transfers;

  StorageGraph(
      KmsConfig config,
      World world,
      Tee tee,
      Optional<Disk> disk,
      Predicate<Wallet> mayBePeer,
      Runnable tickSoon) {
    Clock clock = world.clock();
    Ticker ticker = world.ticker();
    Scheduler scheduler = world.scheduler();
    this.forgetting = new SteadyClock(clock, ticker);
    this.agreed = new ClusterClock(clock, ticker, config.store().maxClockSkew(), mayBePeer);
    this.log = disk.isPresent() ? DurableLog.closed(scheduler) : DurableLog.none(scheduler);
    this.store =
        new DataStore(
            tee::wallet,
            StoreLimits.of(config.store()).except(config.apps().storageExceptions()),
            agreed,
            forgetting,
            world.random(),
            log);
    this.incarnations =
        new KnownIncarnations(
            tee::wallet,
            store.feed()::epoch,
            mayBePeer,
            clock,
            disk.map(found -> log),
            config.longestAway());
    int segmentBytes = JournalSetup.segmentBytesFor(config.store().maxValueBytes());
    this.journal =
        disk.map(
            found ->
                new NodeJournal(
                    new JournalSetup(
                        found, world.diskExecutor(), world.random(), clock, segmentBytes),
                    tee::wallet,
                    store,
                    log,
                    incarnations,
                    scheduler,
                    tickSoon));
    this.backups =
        new Backups(
            disk,
            new Backups.DiskThreads(world.diskExecutor(), scheduler),
            world.random(),
            clock,
            tee::wallet,
            store,
            log);
    this.transfers =
        new BackupTransfers(
            backups, store, log, tee::wallet, world.random(), config.store().maxValueBytes());
  }
}
