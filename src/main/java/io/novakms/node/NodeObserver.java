package io.novakms.node;

import io.novakms.config.LiveSettings;
import io.novakms.debt.StoreTrust;
import io.novakms.disk.DiskStatus;
import io.novakms.disk.NodeFiles;
import io.novakms.handover.Handovers;
import io.novakms.journal.NodeJournal;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Service;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.SecretStanding;
import io.novakms.secret.SecretStatus;
import io.novakms.secret.rotation.RotationStatus;
import io.novakms.store.DataStore;
import io.novakms.sync.process.OwnProcess;
import io.novakms.sync.push.DeltaPush;
import io.novakms.tee.Tee;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes snapshots of this node. A snapshot is read from memory: no peer, chain or TEE is asked. It
 * takes a look at each member, so probes ask for single facts. Safe for use by many threads.
 */
public final class NodeObserver {
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(1);

  /** This node and its process. */
  public record Self(
      LiveSettings settings, Tee tee, Gate gate, Heartbeat heartbeat, OwnProcess process) {}

  /** The sources of the public facts about the master secret. */
  public record Secret(
      Supplier<SecretStatus> status,
      Supplier<SecretStanding> standing,
      Supplier<RotationStatus> rotation,
      Handovers handovers) {}

  /** The data of this node; {@code journal} is empty if it keeps none. */
  public record Data(
      DataStore store,
      NodeFiles files,
      Optional<NodeJournal> journal,
      KnownIncarnations incarnations,
      StoreTrust trust,
      Supplier<Optional<String>> transfer) {}

  /** The other members, and the replication to them. */
  public record Cluster(
      PeerCache peers,
      PeerKinds kinds,
      PeerHealthMonitor health,
      DeltaPush push,
      Supplier<ReplicationSnapshot> replication,
      ServiceRules rules) {}

  private final Self node;
  private final Secret secret;
  private final Data data;
  private final Cluster cluster;
  private final NodeVitals vitals;
  private final Clock clock;
  private volatile CertificateStatus certificates = CertificateStatus.NONE;

  /** Creates an observer of these parts, whose snapshots {@code clock} stamps. */
  public NodeObserver(
      Self node, Secret secret, Data data, Cluster cluster, NodeVitals vitals, Clock clock) {
    this.node = node;
    this.secret = secret;
    this.data = data;
    this.cluster = cluster;
    this.vitals = vitals;
    this.clock = clock;
  }

  /** Returns the state of the gate, without the secret that an open gate holds. */
  public GateSnapshot gate() {
    return node.gate().snapshot();
  }

  /** Returns the settings that are in effect, and those that are not. */
  public LiveSettings settings() {
    return node.settings();
  }

  /** See {@link OwnProcess#prove}. */
  public Optional<ObjectNode> proveProcess(String challenge) {
    return node.process().prove(challenge);
  }

  /** See {@link OwnProcess#urlProblem}. */
  public Optional<String> urlProblem() {
    return node.process().urlProblem();
  }

  /** See {@link StoreTrust#problem}. */
  public Optional<String> dataProblem() {
    return data.trust().problem(transfer());
  }

  /** Returns the progress of the transfer before the gate opens; empty if none runs. */
  Optional<String> transfer() {
    return data.transfer().get();
  }

  /** The state now. */
  public NodeSnapshot snapshot() {
    PeerSet members = cluster.peers().current();
    return new NodeSnapshot(
        clock.instant(),
        node.tee().knownIdentity(),
        url(members),
        bootEpoch(),
        data.incarnations().incarnation(),
        data.incarnations().others(),
        cluster.replication().get(),
        gate(),
        secret.status().get(),
        secret.standing().get(),
        secret.rotation().get(),
        secret.handovers().snapshot(),
        node.heartbeat().alive(),
        node.heartbeat().history(),
        data.store().totals(),
        data.store().feed().head(),
        journal(),
        cluster(members));
  }

  /** Returns the other members as this node sees them now. */
  public ClusterSnapshot cluster() {
    return cluster(cluster.peers().current());
  }

  private ClusterSnapshot cluster(PeerSet members) {
    return new ClusterSnapshot(
        members, cluster.kinds(), cluster.health()::of, cluster.push()::status);
  }

  /**
   * Starts to probe the members whose reports are older than {@code maxAge}, and those that are
   * missing from a majority once a second, so that an operator who asks again sees the present
   * state. Returns at once.
   */
  public void renewProbes(NodeSnapshot now, Duration maxAge) {
    for (PeerSnapshot peer : now.cluster().peers()) {
      boolean counts =
          now.cluster().participation(peer) == Participation.FULL
              && peer.countsIn(Service.READS)
              && peer.countsIn(Service.PAYMENTS);
      Instant oldest = now.takenAt().minus(counts ? maxAge : PROBE_PAUSE);
      if (peer.probe().filter(last -> last.checkedAt().isBefore(oldest)).isPresent()) {
        cluster.health().renew(peer.peer());
      }
    }
  }

  /** Returns the checks by which this node decides requests. */
  public ServiceRules rules() {
    return cluster.rules();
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
    DiskStatus disk = data.files().status();
    return data.journal()
        .map(kept -> JournalSnapshot.of(kept, disk))
        .orElseGet(() -> JournalSnapshot.off(disk));
  }

  /**
   * Whether apps had better ask another member: this node takes no writes, and another one says
   * that it does. Where none does, as after the disks of all became full, each goes on with reads.
   * The members are looked at only where this node takes no writes, so that probes can ask this.
   */
  public boolean leavesWritesToOthers() {
    return !journal().takesRecords()
        && cluster().peers().stream().anyMatch(PeerSnapshot::takesWrites);
  }

  /**
   * What changes with each start of the node, and when it forgets its data. Cheap, and loads no
   * class: it is asked for while the application ends, too.
   */
  public String bootEpoch() {
    return data.store().feed().epoch().toString();
  }

  private Optional<String> url(PeerSet members) {
    return settings()
        .current()
        .instanceUrl()
        .map(URI::toString)
        .or(() -> members.self().map(self -> self.instance().url()));
  }
}
