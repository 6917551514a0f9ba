package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.journal.DurableLog;
import io.novakms.message.DeltaRequest;
import io.novakms.message.LookupRequest;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MembershipReport;
import io.novakms.message.OutageReport;
import io.novakms.message.RepairRequest;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.node.BackupPreparation;
import io.novakms.node.Gate;
import io.novakms.node.OutageComparison;
import io.novakms.node.ReplicationSnapshot;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.registry.RegisteredApps;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.BatchLimit;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataStore;
import io.novakms.sync.DeltaHandler;
import io.novakms.sync.HolderProofs;
import io.novakms.sync.Payload;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncService;
import io.novakms.sync.claim.ClaimCapableMembers;
import io.novakms.sync.claim.ClaimedWrites;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.CreateOnlyKeys;
import io.novakms.sync.claim.LedgerRegisters;
import io.novakms.sync.claim.MemberJournals;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.lookup.LookupHandler;
import io.novakms.sync.membership.Departures;
import io.novakms.sync.membership.KnownMemberships;
import io.novakms.sync.membership.MembershipChange;
import io.novakms.sync.membership.MembershipGossip;
import io.novakms.sync.process.ProcessFence;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.repair.ReceivedRecords;
import io.novakms.sync.repair.RefusedRecords;
import io.novakms.sync.repair.Repair;
import io.novakms.sync.repair.RepairHandler;
import io.novakms.sync.snapshot.SnapshotOnDemand;
import io.novakms.sync.snapshot.SnapshotPageHandler;
import io.novakms.sync.snapshot.SnapshotPull;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of a {@link NodeGraph} that exchange records with other members. Building them sends
 * nothing.
 */
public final class ReplicationGraph {
  /** What replication needs of this node. */
  record Local(
      Supplier<Wallet> wallet,
      MasterSecretHolder secret,
      DataStore store,
      StoredValues values,
      DurableLog log,
      boolean hasDisk,
      Gate gate,
      Runnable tickSoon) {}

  /** What this node knows of the cluster, and how it reaches the members. */
  record Cluster(
      PeerCache peers,
      ProcessFence transport,
      HolderProofs proofs,
      PeerHealthMonitor health,
      KnownIncarnations incarnations,
      RegisteredApps apps,
      Supplier<OutageReport> chainReport) {}

  final CatchUp catchUp;
  final SyncContext context;
  final AbsentReads absent;
  final SyncService sync;
  final DeltaPush push;
  final ReplicatedWrites writes;
  final Claims keptClaims;
  final ClaimedWrites claims;
  final LedgerRegisters ledgers;
  final CreateOnlyKeys createOnly;
  final Repair repair;
  final MembershipChange membership;
  final BackupPreparation backups;
  private final WriteConcern concern;

  // Tests of other rooms run these step by step.
  public final RecordIntake intake;
  public final LegacyMembers legacy;
  public final SnapshotPull pull;
  public final SnapshotOnDemand snapshots;
  public final RefusedRecords refused;
  public final ReceivedRecords repaired;

  ReplicationGraph(
      KmsConfig config,
      World world,
      Local local,
      Cluster cluster,
      Map<String, SyncHandler> secretHandlers,
      NodeMetrics metrics) {
    Clock clock = local.store().clock();
    Ticker ticker = world.ticker();
    Scheduler scheduler = world.scheduler();
    DataStore store = local.store();
    PeerHealthMonitor health = cluster.health();

    this.intake =
        new RecordIntake(
            store,
            local.values(),
            config.store(),
            clock,
            cluster.apps()::of,
            world.substitutes().durable(local.log()::awaitDurable));
    this.catchUp = new CatchUp(cluster.incarnations());
    KnownMemberships known =
        new KnownMemberships(
            catchUp.memberships(),
            new KnownMemberships.Node(
                local.wallet(),
                cluster.peers()::current,
                health::confirmed,
                local.tickSoon(),
                clock,
                ticker),
            config.tick().lease());
    ClaimCapableMembers capable = new ClaimCapableMembers(health::confirmed);
    MemberJournals journals = new MemberJournals(cluster.peers()::current, health::confirmed);
    MembershipGossip gossip = new MembershipGossip(cluster.transport(), known, capable, journals);
    this.context =
        new SyncContext(
            local.wallet(),
            gossip,
            config.sync(),
            config.peers().requestTimeout(),
            scheduler,
            ticker,
            catchUp);

    // Anti-entropy.
    this.refused = new RefusedRecords(config.store().maxClockSkew(), clock, ticker);
    this.repaired = new ReceivedRecords(intake, refused);
    this.repair =
        new Repair(context, repaired, store.feed(), health::confirmed, local.gate()::openings);

    // Writes.
    this.concern = config.writes().concern();
    this.push = new DeltaPush(context, store.feed(), health, clock, world.random());
    this.writes =
        new ReplicatedWrites(
            push, local.log(), config.writes(), metrics.writes(), scheduler, ticker);
    this.keptClaims =
        new Claims(
            context,
            store,
            intake,
            push,
            new Claims.Surroundings(
                cluster.peers()::current,
                health::confirmed,
                capable,
                journals,
                clock,
                world.random()),
            config);
    this.claims = new ClaimedWrites(keptClaims, writes, local.hasDisk(), config.writes());
    this.createOnly = new CreateOnlyKeys(config.writes(), claims);
    this.ledgers =
        new LedgerRegisters(keptClaims, writes, local.hasDisk(), config.writes().timeout());
    writes.heed(claims);

    // Membership changes.
    Departures departures =
        new Departures(
            cluster.transport(),
            catchUp.memberships(),
            known,
            ticker,
            config.peers().requestTimeout(),
            config.tick().lease().plus(config.chain().maxAge()));
    this.membership = new MembershipChange(context, known, departures, keptClaims, repair);

    // Reads of what is not here.
    this.legacy =
        new LegacyMembers(
            context, cluster.peers()::current, health, store, intake, push, local.gate()::openings);
    this.absent =
        new AbsentReads(
            context,
            store,
            cluster.peers()::current,
            legacy,
            intake,
            config.writes().timeout(),
            metrics.lookups());
    absent.heed(claims);

    // Snapshots.
    this.pull =
        new SnapshotPull(
            context, intake, local.secret()::status, config.tick().timeout().dividedBy(2));
    this.snapshots = new SnapshotOnDemand(context, intake);

    // Backups.
    OutageComparison outage =
        new OutageComparison(
            context,
            cluster.transport(),
            intake,
            keptClaims,
            world.random(),
            cluster.chainReport());
    this.backups =
        new BackupPreparation(
            new BackupPreparation.Local(
                local.gate(), local.secret(), store, local.hasDisk(), concern),
            new BackupPreparation.Cluster(
                context,
                cluster.peers()::current,
                health::confirmed,
                repair,
                keptClaims,
                snapshots,
                outage));

    // Requests of peers.
    Map<String, SyncHandler> handlers =
        recordHandlers(config, store, cluster.incarnations(), clock);
    handlers.put(MembershipReport.TYPE, membership::answer);
    handlers.replaceAll((type, handler) -> cluster.transport().around(gossip.around(handler)));
    handlers.putAll(secretHandlers);
    Function<VerifiedSecret, HolderStatement.State> state =
        secret ->
            new HolderStatement.State(
                local.hasDisk(), catchUp.caughtUpView(secret.hash()).isPresent());
    handlers.computeIfPresent(OutageReport.TYPE, (type, handler) -> outage.around(handler));
    // Only the request for the secret comes without an HMAC, so it proves nothing.
    handlers.replaceAll(
        (type, handler) ->
            type.equals(MasterSecretRequest.TYPE)
                ? handler
                : cluster.proofs().around(handler, state));
    this.sync = new SyncService(world.substitutes().handlers(handlers));
  }

  /** The handlers of peers' requests that are about records, by type. */
  private Map<String, SyncHandler> recordHandlers(
      KmsConfig config, DataStore store, KnownIncarnations incarnations, Clock clock) {
    KmsConfig.Sync settings = config.sync();
    ChangeFeed feed = store.feed();
    BatchLimit batch = Payload.batch(settings.batchSize(), settings.maxPayloadBytes());
    long onePiece = Payload.onePiece(settings.maxPayloadBytes(), config.inEnclave());

    Map<String, SyncHandler> all = new HashMap<>(keptClaims.handlers());
    all.put(DeltaRequest.TYPE, keptClaims.deltas(new DeltaHandler(intake, store, incarnations)));
    all.put(LookupRequest.TYPE, keptClaims.lookups(new LookupHandler(store, catchUp, batch)));
    all.put(
        SnapshotPageRequest.TYPE,
        new SnapshotPageHandler(feed, settings, pull::isComplete, catchUp));
    all.put(
        RepairRequest.TYPE, new RepairHandler(repaired, feed, settings, repair::equal, catchUp));
    all.putAll(LegacyMembers.handlers(feed, onePiece, pull::isComplete, clock));
    return all;
  }

  /** The state of replication now. */
  ReplicationSnapshot snapshot() {
    return ReplicationSnapshot.of(
        catchUp,
        writes,
        absent,
        repair,
        repaired,
        claims,
        createOnly,
        membership.status(),
        concern);
  }

  /** Has {@code metrics} show these parts. */
  void registerWith(NodeMetrics metrics) {
    metrics
        .watch(repair, repaired, refused)
        .watch(sync, intake.outcomes())
        .watch(writes)
        .watch(absent, catchUp)
        .watch(claims);
  }
}
