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
import io.novakms.crypto.StoredValues;
import io.novakms.debt.StoreTrust;
import io.novakms.debt.TrustDuties;
import io.novakms.dev.Beans;
import io.novakms.handover.OriginRecords;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import io.novakms.journal.DurableLog;
import io.novakms.journal.NodeJournal;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Ticker;
import io.novakms.node.BackupPreparation;
import io.novakms.node.Gate;
import io.novakms.node.Heartbeat;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeObserver;
import io.novakms.node.WarmUp;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKinds;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppOwners;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.SecretChoice;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.rotation.Rotations;
import io.novakms.store.DataStore;
import io.novakms.sync.SyncContext;
import io.novakms.sync.SyncService;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.repair.Repair;
import io.novakms.tee.Envelopes;
import io.novakms.tee.Tee;
import io.novakms.usage.OwnRun;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Function;

/** Gives tests, the simulation and the benchmarks access to all parts of one node. */
public final class NodeGraph implements AutoCloseable {
  private final Function<Class<?>, Object> beans;

  /** Builds a node without a container, as {@code nova-kms dev} does. It does not tick yet. */
  public NodeGraph(KmsConfig config, World world) {
    this(new Beans(config, world)::get);
  }

  /** Looks into the node whose beans {@code beans} returns. */
  public NodeGraph(Function<Class<?>, Object> beans) {
    this.beans = beans;
  }

  /** Returns the instance of {@code type} that the container would inject. */
  public <T> T bean(Class<T> type) {
    return type.cast(beans.apply(type));
  }

  public KmsConfig config() {
    return bean(KmsConfig.class);
  }

  public Tee tee() {
    return bean(LocalGraph.class).tee;
  }

  public ReplicationGraph replication() {
    return bean(ReplicationGraph.class);
  }

  public Optional<NodeJournal> journal() {
    return bean(StorageGraph.class).journal;
  }

  public Ticker ticker() {
    return bean(LocalGraph.class).ticker;
  }

  public StoreTrust trust() {
    return bean(StoreTrust.class);
  }

  public TrustDuties trustDuties() {
    return bean(OpeningGraph.class).trustDuties;
  }

  public Clock clock() {
    return bean(Clock.class);
  }

  public NodeMetrics metrics() {
    return bean(NodeMetrics.class);
  }

  public Envelopes envelopes() {
    return bean(Envelopes.class);
  }

  public StoredValues values() {
    return bean(StoredValues.class);
  }

  public MasterSecretHolder secret() {
    return bean(HeldSecret.class).holder;
  }

  public SecretChoice secretChoice() {
    return bean(SecretChoice.class);
  }

  public Custody custody() {
    return bean(Custody.class);
  }

  public OriginRecords origins() {
    return bean(OriginRecords.class);
  }

  public AttestedCallers attested() {
    return bean(AttestedCallers.class);
  }

  public Rotations rotations() {
    return bean(Rotations.class);
  }

  public DataStore store() {
    return bean(DataStore.class);
  }

  public DurableLog log() {
    return bean(StorageGraph.class).log;
  }

  public Backups backups() {
    return bean(Backups.class);
  }

  public BackupPreparation backupPreparation() {
    return bean(BackupPreparation.class);
  }

  public BackupTransfers transfers() {
    return bean(BackupTransfers.class);
  }

  public AppOwners owners() {
    return bean(AppOwners.class);
  }

  public ChainFacts chainFacts() {
    return bean(ChainFacts.class);
  }

  public AppAuthorizer apps() {
    return bean(AppAuthorizer.class);
  }

  public NonceStore nonces() {
    return bean(NonceStore.class);
  }

  public CallerAuthentication callers() {
    return bean(CallerAuthentication.class);
  }

  public ResponseSigner signer() {
    return bean(ResponseSigner.class);
  }

  public RateLimits limits() {
    return bean(RateLimits.class);
  }

  public ClientAddressResolver clients() {
    return bean(ClientAddressResolver.class);
  }

  public AuditLog audit() {
    return bean(AuditLog.class);
  }

  public NodeObserver observer() {
    return bean(NodeObserver.class);
  }

  public PeerCache peers() {
    return bean(PeerCache.class);
  }

  public SyncContext context() {
    return bean(PeerGraph.class).context;
  }

  public PeerKinds kinds() {
    return bean(PeerGraph.class).kinds;
  }

  public PeerHealthMonitor health() {
    return bean(PeerHealthMonitor.class);
  }

  public SyncService sync() {
    return bean(SyncService.class);
  }

  public DeltaPush push() {
    return bean(DeltaPush.class);
  }

  public ReplicatedWrites writes() {
    return bean(ReplicatedWrites.class);
  }

  public ConditionalWrites claims() {
    return bean(ConditionalWrites.class);
  }

  public Claims keptClaims() {
    return bean(QuorumGraph.class).keptClaims;
  }

  public Ledgers ledgers() {
    return bean(Ledgers.class);
  }

  public Repair repair() {
    return bean(Repair.class);
  }

  public AbsentReads absent() {
    return bean(AbsentReads.class);
  }

  public CatchUp catchUp() {
    return bean(CatchUp.class);
  }

  public Gate gate() {
    return bean(Gate.class);
  }

  public WarmUp warmUp() {
    return bean(WarmUp.class);
  }

  public Heartbeat heartbeat() {
    return bean(Heartbeat.class);
  }

  public OwnRun keyUse() {
    return bean(UsageGraph.class).run;
  }

  public Maintenance maintenance() {
    return bean(Maintenance.class);
  }

  @Override
  public void close() {
    bean(NodeShutdown.class).close();
  }
}
