package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.store.DataStore;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.repair.DeliveryCheck;
import io.novakms.sync.repair.ReceivedRecords;
import io.novakms.sync.repair.RefusedRecords;
import io.novakms.sync.repair.Repair;
import io.novakms.sync.repair.TransferState;
import io.novakms.sync.snapshot.LockPull;
import io.novakms.sync.snapshot.SnapshotOnDemand;
import io.novakms.sync.snapshot.SnapshotPull;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** The parts of a node that exchange records with other members. Building them sends nothing. */
@NodeScoped
public final class ReplicationGraph {
  @Produces @Singleton final DeltaPush push;
  @Produces @Singleton final Repair repair;
  final LockPull locks;

  // Tests of other packages run these step by step.
  public final RecordIntake intake;
  public final LegacyMembers legacy;
  public final SnapshotPull pull;
  public final SnapshotOnDemand snapshots;
  public final RefusedRecords refused;
  public final ReceivedRecords repaired;
  public final TransferState transfers;

  @Inject
  ReplicationGraph(
      LocalGraph node,
      StorageGraph storage,
      RegistryBean registry,
      HeldSecret secret,
      PeerGraph peers) {
    KmsConfig config = node.config;
    DataStore store = storage.store;
    Clock clock = store.clock();
    SyncContext context = peers.context;
    Runnable durable = node.world.substitutes().durable(storage.log::awaitDurable);
    this.intake =
        new RecordIntake(
            store, storage.values, config.store(), clock, registry.registered::of, durable);
    this.refused = new RefusedRecords(config.store().maxClockSkew(), clock, node.ticker);
    this.transfers = new TransferState(node.ticker, config.sync().maxPayloadBytes());
    this.repaired = new ReceivedRecords(intake, refused, transfers);
    this.repair =
        new Repair(context, repaired, store.feed(), peers.health::confirmed, node.gate::openings);
    this.push =
        new DeltaPush(
            context,
            store.feed(),
            peers.health,
            clock,
            node.world.random(),
            Optional.of(new DeliveryCheck.Factory(context, repaired)));
    this.legacy =
        new LegacyMembers(
            context, node.members::current, peers.health, store, intake, push, node.gate::openings);
    this.pull =
        new SnapshotPull(
            context,
            intake,
            transfers,
            secret.holder::status,
            config.tick().timeout().dividedBy(2));
    this.locks = new LockPull(context, intake, pull, () -> node.ticks.tickWithin(Duration.ZERO));
    this.snapshots = new SnapshotOnDemand(context, intake);
    node.metrics.watch(repair, repaired, refused);
    node.shutdown.register(NodeShutdown.Part.PUSH, push::stop);
    node.shutdown.register(NodeShutdown.Part.REPAIR, repair::stop);
  }
}
