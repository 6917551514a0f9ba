package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.handover.OriginRecords;
import io.novakms.journal.Disk;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Reason;
import io.novakms.node.Gate;
import io.novakms.node.GateState;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Probe;
import io.novakms.registry.Chain;
import io.novakms.secret.HolderSearch;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.MasterSecretReconciler;
import io.novakms.secret.PendingRotation;
import io.novakms.secret.SecondHolder;
import io.novakms.secret.SecretBootstrap;
import io.novakms.secret.SecretChoice;
import io.novakms.secret.SecretContinuity;
import io.novakms.secret.SecretHistory;
import io.novakms.secret.SecretListener;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyCopy;
import io.novakms.secret.rotation.InterruptedCommit;
import io.novakms.tee.Tee;
import java.time.Duration;
import java.util.Optional;

/** The parts of a node that bring its master secret and the chain's hash together. */
final class SecretGraph {
  private static final Duration HOLDER_SEARCH = Duration.ofSeconds(4);

  final SecretChoice choice;
  final SecretContinuity continuity;
  final MasterSecretReconciler reconciler;
  final SecondHolder secondHolder;

  private final Local node;
  private final Cluster cluster;

  /** The parts of this node; {@code disk} and {@code journal} are both present, or neither. */
  record Local(
      Tee tee,
      MasterSecretHolder holder,
      Custody custody,
      OriginRecords origins,
      Optional<Disk> disk,
      Optional<NodeJournal> journal,
      Gate gate) {}

  /** The chain and the other members. */
  record Cluster(Chain chain, PeerCache peers, PeerTransport transport, PeerHealthMonitor health) {}

  SecretGraph(
      KmsConfig.Secret settings, World world, Local node, Cluster cluster, RotationGraph rotation) {
    this.node = node;
    this.cluster = cluster;
    node.journal().ifPresent(rotation.member::watch);
    HolderSearch holders = new HolderSearch(cluster.transport(), world.scheduler(), HOLDER_SEARCH);
    SecretHistory history =
        new SecretHistory(node.holder(), node.tee().sealedSecrets(), node.disk());
    this.choice = new SecretChoice(settings.generate(), settings.continuity(), world.ticker());
    this.continuity = new SecretContinuity(node.holder(), history, choice);
    this.secondHolder = new SecondHolder(node.holder()::status, holders);
    this.reconciler =
        new MasterSecretReconciler(
            node.holder(),
            new SecretBootstrap(
                node.holder(),
                node.tee(),
                cluster.chain(),
                continuity,
                holders,
                node.origins(),
                world.ticker()),
            continuity,
            rotation.fetch,
            this::reportsSecret,
            custodians(),
            pending(rotation, holders, world));
  }

  /** Returns the custody, whose file is copied to the node's disk if there is one. */
  private SecretListener custodians() {
    return node.disk()
        .<SecretListener>map(disk -> new CustodyCopy(node.custody(), node.origins(), disk))
        .orElse(node.custody());
  }

  private PendingRotation pending(RotationGraph rotation, HolderSearch holders, World world) {
    if (node.journal().isEmpty()) {
      return rotation.ticks;
    }
    InterruptedCommit.Node parts =
        new InterruptedCommit.Node(
            node.journal().get(),
            node.disk().orElseThrow(),
            cluster.peers()::current,
            holders,
            this::journalNeedsConsent);
    return new InterruptedCommit(rotation.ticks, rotation.candidates, parts, world.ticker());
  }

  private boolean journalNeedsConsent() {
    return node.gate().state() instanceof GateState.Unavailable closed
        && closed.reason() == Reason.JOURNAL_NEEDS_CONSENT;
  }

  private boolean reportsSecret(Peer peer) {
    return cluster
        .health()
        .of(peer.wallet())
        .flatMap(Probe::status)
        .filter(PeerStatus::hasSecret)
        .isPresent();
  }
}
