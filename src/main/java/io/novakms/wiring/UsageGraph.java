package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.sync.SyncContext;
import io.novakms.sync.push.DeltaPush;
import io.novakms.usage.CoverageKeeper;
import io.novakms.usage.OwnRun;
import io.novakms.usage.OwnUse;
import io.novakms.usage.UsePoll;
import io.novakms.usage.UseRecords;
import io.novakms.usage.UseWriter;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** The parts of a node that store the noted use of keys, and report it. */
@NodeScoped
final class UsageGraph {
  @Produces @Singleton final UsePoll poll;
  final OwnRun run;
  final OwnUse handler;

  @Inject
  UsageGraph(
      LocalGraph node,
      StorageGraph storage,
      PeerGraph peers,
      ReplicationGraph replication,
      KeyGraph keys) {
    KmsConfig config = node.config;
    SyncContext context = peers.context;
    Clock clock = storage.store.clock();
    DeltaPush push = replication.push;
    UseRecords uses = new UseRecords(keys.records);
    // A removed node may still read an old block, and then serves for one more lease.
    Duration afterRemoval = config.chain().maxAge().plus(config.tick().lease());
    OwnRun.Parts parts =
        new OwnRun.Parts(
            keys.records,
            new UseWriter(keys.notes, uses, push::head, node.scheduler, node.ticker),
            new CoverageKeeper(
                keys.records,
                keys.members,
                push::pushSoon,
                afterRemoval,
                clock,
                node.ticker,
                node.scheduler),
            push,
            node.files.hasDirectory() ? Optional.of(storage.log) : Optional.empty(),
            node.gate::isDrained,
            storage.trust::acceptedLosses);
    this.run = new OwnRun(parts, context, node.world.random());
    this.handler = new OwnUse(keys.notes, uses, keys.records, run, peers.catchUp);
    this.poll =
        new UsePoll(
            handler,
            context,
            node.members::current,
            keys.members,
            clock,
            config.writes().timeout());
  }
}
