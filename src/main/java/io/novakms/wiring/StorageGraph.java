package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.debt.StoreTrust;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.Disk;
import io.novakms.journal.DurableLog;
import io.novakms.journal.JournalSetup;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.node.JournalSnapshot;
import io.novakms.peer.ClusterClock;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.DataStore;
import io.novakms.store.SteadyClock;
import io.novakms.store.StoreLimits;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Predicate;

/** The parts of a node that hold its data: the store and its clocks, and the journal. */
@NodeScoped
final class StorageGraph {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  final InstantSource forgetting;
  final ClusterClock agreed;
  final KnownIncarnations incarnations;
  final DurableLog log;
  @Produces @Singleton final DataStore store;
  @Produces @Singleton final StoreTrust trust;
  @Produces @Singleton final StoredValues values;
  @Produces @Singleton final Optional<NodeJournal> journal;

  @Inject
  StorageGraph(LocalGraph node) {
    KmsConfig config = node.config;
    Predicate<Wallet> mayBePeer = wallet -> node.members.current().mayBePeer(wallet);
    StoreLimits limits = StoreLimits.of(config.store()).except(config.apps().storageExceptions());
    Optional<Disk> directory = node.files.journalDirectory();
    this.values = new StoredValues(node.crypto);
    this.forgetting = new SteadyClock(node.clock, node.ticker);
    this.agreed =
        new ClusterClock(node.clock, node.ticker, config.store().maxClockSkew(), mayBePeer);
    this.log =
        node.files.hasDirectory()
            ? DurableLog.closed(node.scheduler, node.files::stall)
            : DurableLog.none(node.scheduler);
    Clock stamps = agreed.withZone(ZoneOffset.UTC);
    this.store =
        new DataStore(node.tee::wallet, limits, stamps, forgetting, node.world.random(), log);
    node.settings.onChange(
        now -> store.setQuotas(now.store().maxAppBytes(), now.apps().storageExceptions()));
    this.incarnations =
        new KnownIncarnations(
            node.tee::wallet,
            store.feed()::epoch,
            mayBePeer,
            node.clock,
            directory.map(found -> log),
            config.longestAway());
    this.journal = directory.map(disk -> newJournal(node, disk));
    this.trust = newTrust(node);
    journal.ifPresent(kept -> kept.reportTo(trust));
    journal.ifPresent(kept -> node.files.follow(() -> JournalSnapshot.diskStatusOf(kept)));
    node.shutdown.register(NodeShutdown.Part.JOURNAL, () -> closeJournal(node.scheduler));
  }

  private StoreTrust newTrust(LocalGraph node) {
    boolean asks = node.config.secret().continuity().asksIfEmpty();
    return new StoreTrust(
        new StoreTrust.Parts(
            node.tee, node.files, incarnations, node.gate::isReady, node.gate::openings, asks));
  }

  private NodeJournal newJournal(LocalGraph node, Disk disk) {
    int segmentBytes = JournalSetup.segmentBytesFor(node.config.store().maxValueBytes());
    JournalSetup setup =
        new JournalSetup(
            disk, node.files.journalThreads(), node.world.random(), node.clock, segmentBytes);
    return new NodeJournal(
        setup, node.tee::wallet, store, log, incarnations, node.scheduler, node.ticks::tickNow);
  }

  private void closeJournal(Scheduler scheduler) {
    try {
      if (journal.isPresent()
          && !scheduler.succeedsWithin(journal.get().close(), NodeShutdown.FLUSH)) {
        LOG.log(
            Level.WARNING,
            "the node stopped before its journal was closed; the next start reads it as"
                + " after a crash");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
