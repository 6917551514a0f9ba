package io.novakms.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.handover.Handovers;
import io.novakms.journal.NodeJournal;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.SecretContinuity;
import io.novakms.secret.SecretStanding;
import io.novakms.secret.rotation.RotationStatus;
import io.novakms.secret.rotation.Rotations;
import io.novakms.store.DataStore;
import io.novakms.sync.process.OwnProcess;
import io.novakms.sync.push.DeltaPush;
import io.novakms.tee.Tee;
import java.net.URI;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Takes snapshots of this node. A snapshot is read from memory: no peer, chain or TEE is asked. It
 * takes a look at each member, so probes ask for single facts. Safe for use by many threads.
 */
public final class NodeObserver {
  private final Optional<URI> configuredUrl;
  private final Tee tee;
  private final Gate gate;
  private final Heartbeat heartbeat;
  private final MasterSecretHolder secret;
  private final Handovers handovers;
  private final DataStore store;
  private final Optional<NodeJournal> journal;
  private final PeerCache peers;
  private final PeerHealthMonitor health;
  private final DeltaPush push;
  private final KnownIncarnations incarnations;
  private final Supplier<ReplicationSnapshot> replication;
  private final NodeVitals vitals;
  private final Clock clock;
  private volatile CertificateStatus certificates = CertificateStatus.NONE;
  private volatile Optional<OwnProcess> process = Optional.empty();
  private volatile Optional<JournalLoss> loss = Optional.empty();
  private volatile Supplier<RotationStatus> rotation = () -> RotationStatus.NONE;
  private volatile Supplier<SecretStanding> standing = () -> SecretStanding.UNKNOWN;

  /**
   * An observer of the node that has these parts.
   *
   * @param configuredUrl {@code NODE_INSTANCE_URL}, where it is set
   * @param journal the journal of {@code store}; empty where none is kept
   * @param clock stamps snapshots
   */
  public NodeObserver(
      Optional<URI> configuredUrl,
      Tee tee,
      Gate gate,
      Heartbeat heartbeat,
      MasterSecretHolder secret,
      Handovers handovers,
      DataStore store,
      Optional<NodeJournal> journal,
      PeerCache peers,
      PeerHealthMonitor health,
      DeltaPush push,
      KnownIncarnations incarnations,
      Supplier<ReplicationSnapshot> replication,
      NodeVitals vitals,
      Clock clock) {
    this.configuredUrl = configuredUrl;
    this.tee = tee;
    this.gate = gate;
    this.heartbeat = heartbeat;
    this.secret = secret;
    this.handovers = handovers;
    this.store = store;
    this.journal = journal;
    this.peers = peers;
    this.health = health;
    this.push = push;
    this.incarnations = incarnations;
    this.replication = replication;
    this.vitals = vitals;
    this.clock = clock;
  }

  /** Includes the status of {@code rotations} and {@code continuity} in all later snapshots. */
  public void watch(Rotations rotations, SecretContinuity continuity) {
    standing = continuity::standing;
    rotation = rotations::status;
  }

  /** Reports on {@code own} and {@code journalLoss} from now on. */
  public void watch(OwnProcess own, JournalLoss journalLoss) {
    process = Optional.of(own);
    loss = Optional.of(journalLoss);
  }

  /** See {@link OwnProcess#prove}. */
  public Optional<ObjectNode> proveProcess(String challenge) {
    return process.flatMap(own -> own.prove(challenge));
  }

  /** See {@link OwnProcess#urlProblem}. */
  public Optional<String> urlProblem() {
    return process.flatMap(OwnProcess::urlProblem);
  }

  /** See {@link JournalLoss#problem}. */
  public Optional<String> dataProblem() {
    return loss.flatMap(JournalLoss::problem);
  }

  /** The state now. */
  public NodeSnapshot snapshot() {
    PeerSet members = peers.current();
    return new NodeSnapshot(
        clock.instant(),
        tee.knownIdentity(),
        url(members),
        bootEpoch(),
        incarnations.incarnation(),
        incarnations.others(),
        replication.get(),
        gate.snapshot(),
        secret.status(),
        standing.get(),
        rotation.get(),
        handovers.snapshot(),
        heartbeat.alive(),
        heartbeat.history(),
        StoreSnapshot.of(store),
        journal(),
        cluster(members));
  }

  /** Returns the other members as this node sees them now. */
  public ClusterSnapshot cluster() {
    return cluster(peers.current());
  }

  private ClusterSnapshot cluster(PeerSet members) {
    return new ClusterSnapshot(members, health::of, push::status);
  }

  /** Returns what the node's page shows first. */
  public NodeVitals vitals() {
    return vitals;
  }

  /** Returns the state of the server's TLS certificates at their latest check. */
  public CertificateStatus certificates() {
    return certificates;
  }

  /** Records the result of a check of the server's TLS certificates. */
  public void setCertificates(CertificateStatus status) {
    certificates = status;
  }

  /** The journal now. Cheap, so that probes can ask for it. */
  public JournalSnapshot journal() {
    return journal.map(JournalSnapshot::of).orElse(JournalSnapshot.NONE);
  }

  /**
   * Whether apps had better ask another member: this node takes no writes, and another one says
   * that it does. Where none does, as after the disks of all became full, each goes on with reads.
   * The members are looked at only where this node takes no writes, so that probes can ask this.
   */
  public boolean leavesWritesToOthers() {
    return !journal().takesRecords()
        && peers.current().peers().stream()
            .map(peer -> new PeerSnapshot(peer, health.of(peer.wallet())))
            .anyMatch(PeerSnapshot::takesWrites);
  }

  /**
   * What changes with each start of the node, and when it forgets its data. Cheap, and loads no
   * class: it is asked for while the application ends, too.
   */
  public String bootEpoch() {
    return store.feed().epoch().toString();
  }

  private Optional<String> url(PeerSet members) {
    return configuredUrl
        .map(URI::toString)
        .or(() -> members.self().map(self -> self.instance().url()));
  }
}
