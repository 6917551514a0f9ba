package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.auth.AttestedCallers;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.auth.NonceStore;
import io.novakms.auth.RateLimits;
import io.novakms.auth.ResponseSigner;
import io.novakms.budget.Ledgers;
import io.novakms.config.KmsConfig;
import io.novakms.config.SensitiveText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.StoredValues;
import io.novakms.diagnostics.LogContext;
import io.novakms.handover.Handovers;
import io.novakms.handover.OriginRecords;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import io.novakms.journal.Disk;
import io.novakms.journal.DurableLog;
import io.novakms.journal.NodeJournal;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Hex;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.node.BackupPreparation;
import io.novakms.node.ClockSkewMonitor;
import io.novakms.node.DrainSwitch;
import io.novakms.node.Duties;
import io.novakms.node.Gate;
import io.novakms.node.Heartbeat;
import io.novakms.node.JournalLoss;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeDuties;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeTick;
import io.novakms.node.NodeVitals;
import io.novakms.node.OpeningConditions;
import io.novakms.node.StaleData;
import io.novakms.node.WalletBalance;
import io.novakms.node.WarmUp;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerClocks;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.UrlPolicy;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppDirectory;
import io.novakms.registry.AppOwners;
import io.novakms.registry.AppStatuses;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.OriginExchange;
import io.novakms.secret.SecretChoice;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFileMaker;
import io.novakms.secret.rotation.Rotations;
import io.novakms.store.DataStore;
import io.novakms.sync.CaughtUpPoll;
import io.novakms.sync.ExpirySweeper;
import io.novakms.sync.SyncService;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.repair.Repair;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One node, built out of its parts by constructors, from the ground up; it does not tick yet. The
 * accessors are the CDI producers: every part is there once, is safe for use by many threads, and
 * needs no proxy. Outside a container the same class is built by its constructor.
 *
 * <p>Building it opens no connection and asks nothing: a chain, a TEE or a peer that does not
 * answer keeps the gate closed, and never the node from starting.
 */
@NodeScoped
public final class NodeGraph implements AutoCloseable {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");
  private static final Duration FLUSH = Duration.ofSeconds(5);
  private static final int PROBES_AT_ONCE = 16;

  private final KmsConfig config;
  private final Clock clock;
  private final Ticker ticker;
  private final Scheduler scheduler;
  private final CryptoProviders crypto;
  private final NodeMetrics metrics;

  // Keys, and what they seal.
  private final Tee tee;
  private final Envelopes envelopes;
  private final StoredValues values;
  private final MasterSecretHolder secret;
  private final Custody custody;
  private final RotationGraph rotation;
  private final SecretGraph secrets;

  private final StorageGraph storage;
  private final ChainGraph registry;
  private final CallerGraph access;
  private final Handovers handovers;
  private final AttestedCallers attested;

  // The other nodes.
  private final PeerCache peers;
  private final PeerHttp http;
  private final PeerTransport transport;
  private final PeerHealthMonitor health;

  // Replication.
  private final ReplicationGraph replication;
  private final BudgetGraph budgets;
  private final StaleData stale;
  private final JournalLoss journalLoss;
  private final WarmUp warmUp;

  // The node.
  private final ClockSkewMonitor clocks;
  private final Gate gate;
  private final GraceGraph grace;
  private final Heartbeat heartbeat;
  private final NodeObserver observer;
  private final Maintenance maintenance;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Builds a node.
   *
   * @param config every setting, checked
   * @param world time, threads, randomness and connections
   * @throws io.novakms.model.KmsException where something local can't be used, such as the keystore
   */
  @Inject
  public NodeGraph(KmsConfig config, World world) {
    Substitutes substitutes = world.substitutes();
    this.config = config;
    this.clock = world.clock();
    this.ticker = world.ticker();
    this.scheduler = world.scheduler();
    this.crypto = world.crypto().withRandom(world.random());

    // First the parts that a setting can make fail; then those that would have to be closed.
    this.tee = world.tee(config, crypto);
    UrlPolicy urls = new UrlPolicy(config.inEnclave(), config.peers().allowPrivateAddresses());
    this.http = world.peers().open(config.peers(), urls);
    this.metrics = new NodeMetrics(crypto, ticker);
    Optional<Disk> disk = world.disk(config);

    this.envelopes = new Envelopes(tee, new ReplayGuard(crypto, ReplayGuard.DEFAULT_CAPACITY));
    this.values = new StoredValues(crypto);
    this.secret = seededOrEmpty(config.secret());

    this.storage =
        new StorageGraph(
            config,
            world,
            tee,
            disk,
            wallet -> peers().current().mayBePeer(wallet),
            this::tickSoon);
    this.registry = new ChainGraph(config, world, tee, metrics);
    Eip191 signatures = new Eip191(crypto);
    this.access = new CallerGraph(config, world, tee, signatures);
    AttestationGraph attestation =
        new AttestationGraph(
            config, tee, signatures, access.audit, clock, ticker, () -> chainFacts().chainId());
    this.handovers = attestation.handovers;
    this.attested = attestation.callers;

    this.peers =
        new PeerCache(
            tee::wallet, config.chain().kmsAppId(), urls, ticker, clock, config.tick().lease());
    PeerClocks peerClocks = new PeerClocks(clock, ticker, storage.agreed);
    PeerGraph.Local local = new PeerGraph.Local(tee, crypto, envelopes, secret, handovers);
    PeerGraph calls = new PeerGraph(config, world, local, http, peers, peerClocks);
    this.transport = calls.transport;
    ProcessGraph processes =
        new ProcessGraph(
            config,
            world,
            tee,
            storage,
            disk,
            new ProcessGraph.Connections(http, urls, peers, calls));
    this.health =
        new PeerHealthMonitor(
            transport, scheduler, ticker, clock, config.peers().cacheTtl(), PROBES_AT_ONCE);

    this.custody = newCustody();
    this.rotation =
        new RotationGraph(
            world,
            new RotationGraph.Parts(
                tee,
                new SecretSealing(crypto),
                handovers,
                custody,
                access.audit,
                registry.chain,
                transport,
                health,
                this::tickSoon),
            config.peers().requestTimeout());

    this.gate = new Gate(clock, ticker, config.store().maxClockSkew());
    this.secrets =
        new SecretGraph(
            config.secret(),
            world,
            new SecretGraph.Local(
                tee, secret, custody, handovers.origins(), disk, storage.journal, gate),
            new SecretGraph.Cluster(registry.chain, peers, transport, health),
            rotation);
    this.grace =
        new GraceGraph(
            config,
            world,
            new GraceGraph.Parts(
                gate, registry.chain, registry.apps, peers, transport, health, this::tickSoon));
    this.replication =
        new ReplicationGraph(
            config,
            world,
            new ReplicationGraph.Local(
                tee::wallet,
                secret,
                storage.store,
                values,
                storage.log,
                disk.isPresent(),
                gate,
                this::tickSoon),
            new ReplicationGraph.Cluster(
                peers,
                processes.fence,
                calls.proofs,
                health,
                storage.incarnations,
                registry.registered,
                grace::report),
            grace.handlersBeside(rotation.handlers),
            metrics);
    this.budgets =
        new BudgetGraph(
            config, world, replication.ledgers, values, storage.agreed, registry.chainFacts);
    this.stale =
        new StaleData(
            new StaleData.Parts(
                storage.store,
                storage.journal,
                replication.pull,
                replication.catchUp,
                health::of,
                new CaughtUpPoll(transport, tee::wallet, scheduler, config.peers().requestTimeout())
                    ::confirmations),
            config.writes().concern(),
            config.store().tombstoneRetention(),
            storage.forgetting,
            disk);

    this.journalLoss =
        new JournalLoss(
            new JournalLoss.Parts(
                tee,
                storage.journal,
                storage.log,
                storage.incarnations,
                replication.catchUp,
                replication.pull));
    storage.journal.ifPresent(journal -> journal.reportTo(journalLoss));
    this.warmUp = new WarmUp(config.http().warmUp(), ticker, this::tickSoon);
    this.clocks =
        new ClockSkewMonitor(
            clock,
            ticker,
            config.store().maxClockSkew(),
            config.chain().confirmations(),
            peerClocks::offsets,
            peerClocks::provenOffsets);
    Duties duties = duties(world, processes).list();
    NodeTick tick =
        new NodeTick(
            registry.chain,
            tee,
            peers,
            secrets.reconciler::check,
            grace.clockCheck(clocks),
            duties,
            config.tick().lease(),
            clock,
            ticker);
    this.heartbeat =
        new Heartbeat(
            substitutes.ticks(tick::run),
            gate,
            config.tick(),
            ticker,
            scheduler,
            metrics.ticks(),
            duties::tickEnded);
    this.maintenance =
        new Maintenance(
            gate,
            heartbeat,
            peers,
            replication.push,
            config.writes().concern(),
            replication.snapshots,
            scheduler,
            ticker);

    this.observer =
        new NodeObserver(
            config.instanceUrl(),
            tee,
            gate,
            heartbeat,
            secret,
            handovers,
            storage.store,
            storage.journal,
            peers,
            health,
            replication.push,
            storage.incarnations,
            replication::snapshot,
            new NodeVitals(
                world.isDevelopment() || config.auth().devIdentity(),
                storage.backups::lastCompleted,
                new WalletBalance(() -> registry.chain.balance(tee.wallet()), scheduler, ticker)
                    ::wei),
            clock);
    observer.watch(rotation.rotations, secrets.continuity);
    observer.watch(processes.own, journalLoss);
    metrics
        .watch(observer, gate, config)
        .watch(clocks)
        .watch(access.nonces, access.limits)
        .watchLog("audit", access.audit::status)
        .watchLog("general", () -> LogContext.output().status())
        .watch(registry.apps, secret::extractions, secret::dataKeys, tee)
        .watch(custody)
        .watch(storage.backups)
        .watch(handovers);
    replication.registerWith(metrics);
    if (world.hasOwnJvm()) {
      metrics.watchJvm();
    }
  }

  private NodeDuties duties(World world, ProcessGraph processes) {
    ProcessWatch process =
        new ProcessWatch(processes.own, processes.fence, processes.positions, replication.context);
    OpeningConditions conditions =
        new OpeningConditions(
            replication.legacy,
            stale,
            storage.journal,
            secrets.secondHolder,
            replication.pull,
            journalLoss,
            process,
            warmUp);
    return new NodeDuties(
        grace.period,
        grace.readiness,
        health,
        replication.membership,
        replication.keptClaims,
        budgets.sweeper,
        conditions,
        journalLoss,
        process,
        new ExpirySweeper(storage.store, scheduler),
        stale,
        replication.push,
        replication.legacy,
        replication.repair,
        custody,
        rotation.ticks,
        replication.createOnly,
        handovers,
        new OriginExchange(
            origins(), transport, health::of, config.peers().requestTimeout(), scheduler, ticker),
        new DrainSwitch(world::drainSetting, access.audit::write),
        this::maintenance,
        () -> maintenance.removed(FLUSH),
        pause -> heartbeat.tickWithin(pause),
        scheduler,
        ticker);
  }

  private Custody newCustody() {
    KmsConfig.Custody settings = config.secret().custody();
    return new Custody(
        new Custody.Settings(settings, config.tick().lease(), config.auth().popTimeout()),
        new CustodyFileMaker(settings, config.chain(), registry.chain::chainId, tee, crypto, clock),
        secret,
        new SecretSharing(crypto),
        this::tickSoon,
        clock,
        ticker);
  }

  /**
   * The next tick verifies a recovered secret, goes on with a journal that was read, and opens the
   * gate; nothing waits for it.
   */
  private void tickSoon() {
    heartbeat.tickNow();
  }

  private static MasterSecretHolder seededOrEmpty(KmsConfig.Secret settings) {
    if (settings.seed().isEmpty()) {
      return new MasterSecretHolder();
    }
    byte[] seed = settings.seed().map(SensitiveText::reveal).map(Hex::decode).orElseThrow();
    try {
      return MasterSecretHolder.seeded(MasterSecret.of(seed));
    } finally {
      Arrays.fill(seed, (byte) 0);
    }
  }

  /** Every setting. */
  public KmsConfig config() {
    return config;
  }

  /** The node's identity. */
  public Tee tee() {
    return tee;
  }

  /** The parts of replication. */
  public ReplicationGraph replication() {
    return replication;
  }

  /** The journal; empty on a node without a disk. */
  public Optional<NodeJournal> journal() {
    return storage.journal;
  }

  /** Monotonic time. */
  public Ticker ticker() {
    return ticker;
  }

  /** Knows whether this node has lost its journal, and takes an operator's consent to that. */
  public JournalLoss journalLoss() {
    return journalLoss;
  }

  /** Wall time. */
  @Produces
  @Singleton
  public Clock clock() {
    return clock;
  }

  /** The measurements of this node. */
  @Produces
  @Singleton
  public NodeMetrics metrics() {
    return metrics;
  }

  /** Seals and opens envelopes. */
  @Produces
  @Singleton
  public Envelopes envelopes() {
    return envelopes;
  }

  /** Seals and opens the values of apps. */
  @Produces
  @Singleton
  public StoredValues values() {
    return values;
  }

  /** Holds the master secret, and gives the public facts about it. */
  public MasterSecretHolder secret() {
    return secret;
  }

  /** Takes an operator's choice of the master secret. */
  public SecretChoice secretChoice() {
    return secrets.choice;
  }

  /** Keeps the custody file, and takes custodians' shares. */
  @Produces
  @Singleton
  public Custody custody() {
    return custody;
  }

  /** The records of which images generated the master secret. */
  @Produces
  @Singleton
  public OriginRecords origins() {
    return handovers.origins();
  }

  /** The apps' instances that have proven their image. */
  @Produces
  @Singleton
  public AttestedCallers attested() {
    return attested;
  }

  /** Prepares and aborts rotations of the master secret. */
  @Produces
  @Singleton
  public Rotations rotations() {
    return rotation.rotations;
  }

  /** The data of all apps. */
  @Produces
  @Singleton
  public DataStore store() {
    return storage.store;
  }

  /** What makes stored records durable. */
  @Produces
  @Singleton
  public DurableLog log() {
    return storage.log;
  }

  /** Writes and merges backups. */
  @Produces
  @Singleton
  public Backups backups() {
    return storage.backups;
  }

  /** Brings the store up to date for a backup. */
  @Produces
  @Singleton
  public BackupPreparation backupPreparation() {
    return replication.backups;
  }

  /** Sends and receives backups in chunks. */
  @Produces
  @Singleton
  public BackupTransfers transfers() {
    return storage.transfers;
  }

  /** Tells who owns an app. */
  @Produces
  @Singleton
  public AppOwners owners() {
    return registry.owners;
  }

  /** Asks the registry for a caller, without a cache. */
  public AppDirectory directory() {
    return registry.chain;
  }

  /** Asks the registry for the status of apps, without a cache. */
  public AppStatuses appStatuses() {
    return registry.chain;
  }

  /** The chain's id and time. */
  @Produces
  @Singleton
  public ChainFacts chainFacts() {
    return registry.chainFacts;
  }

  /** Decides which apps may call. */
  @Produces
  @Singleton
  public AppAuthorizer apps() {
    return registry.apps;
  }

  /** The nonces that callers sign. */
  @Produces
  @Singleton
  public NonceStore nonces() {
    return access.nonces;
  }

  /** Authenticates callers. */
  @Produces
  @Singleton
  public CallerAuthentication callers() {
    return access.callers;
  }

  /** Signs answers. */
  @Produces
  @Singleton
  public ResponseSigner signer() {
    return access.signer;
  }

  /** Limits how often a client may call. */
  @Produces
  @Singleton
  public RateLimits limits() {
    return access.limits;
  }

  /** Tells clients apart. */
  @Produces
  @Singleton
  public ClientAddressResolver clients() {
    return access.clients;
  }

  /** The audit log. */
  @Produces
  @Singleton
  public AuditLog audit() {
    return access.audit;
  }

  /** Takes snapshots of this node. */
  @Produces
  @Singleton
  public NodeObserver observer() {
    return observer;
  }

  /** The members of the cluster, as last read from the chain. */
  @Produces
  @Singleton
  public PeerCache peers() {
    return peers;
  }

  /** The last status of each peer. */
  @Produces
  @Singleton
  public PeerHealthMonitor health() {
    return health;
  }

  /** Answers peers. */
  @Produces
  @Singleton
  public SyncService sync() {
    return replication.sync;
  }

  /** Pushes changes to peers. */
  @Produces
  @Singleton
  public DeltaPush push() {
    return replication.push;
  }

  /** Writes of apps. */
  @Produces
  @Singleton
  public ReplicatedWrites writes() {
    return replication.writes;
  }

  /** Conditional writes, and reads of what a majority has decided. */
  @Produces
  @Singleton
  public ConditionalWrites claims() {
    return replication.claims;
  }

  /** Charges and reads the budgets of signing keys. */
  @Produces
  @Singleton
  public Ledgers ledgers() {
    return budgets.ledgers;
  }

  /** Comparisons with other members. */
  @Produces
  @Singleton
  public Repair repair() {
    return replication.repair;
  }

  /** Reads of what is not here. */
  @Produces
  @Singleton
  public AbsentReads absent() {
    return replication.absent;
  }

  /** Whether this node has caught up. */
  @Produces
  @Singleton
  public CatchUp catchUp() {
    return replication.catchUp;
  }

  /** Whether this node serves. */
  @Produces
  @Singleton
  public Gate gate() {
    return gate;
  }

  /** Keeps the node closed until it is warm. */
  @Produces
  @Singleton
  public WarmUp warmUp() {
    return warmUp;
  }

  /** Drives the ticks. */
  @Produces
  @Singleton
  public Heartbeat heartbeat() {
    return heartbeat;
  }

  /** The operations of an operator. */
  @Produces
  @Singleton
  public Maintenance maintenance() {
    return maintenance;
  }

  /**
   * Stops ticking, closes the gate, waits for requests that were admitted, pushes what is pending
   * to the peers, all within a few seconds, and destroys the master secret. A second call does
   * nothing.
   */
  @Override
  @PreDestroy
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    stopOrWarn(() -> maintenance.stop(FLUSH));
    stopOrWarn(replication.push::stop);
    stopOrWarn(replication.repair::stop);
    stopOrWarn(this::closeJournal);
    stopOrWarn(journalLoss::note);
    stopOrWarn(http::close);
    stopOrWarn(registry.chain::close);
    stopOrWarn(custody::destroy);
    stopOrWarn(rotation.candidates::destroy);
    stopOrWarn(secret::destroy);
    stopOrWarn(metrics::close);
  }

  private void closeJournal() {
    try {
      if (storage.journal.isPresent()) {
        scheduler.await(storage.journal.get().close(), FLUSH);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.log(
          Level.WARNING,
          "the node stopped before its journal was closed; the next start reads it as"
              + " after a crash");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Where one part fails to stop, the next ones follow: the secret has to be destroyed. */
  private static void stopOrWarn(Runnable part) {
    try {
      part.run();
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.WARNING, "a part of the node did not stop cleanly", e);
    }
  }
}
