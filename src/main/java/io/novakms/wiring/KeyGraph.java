package io.novakms.wiring;

import io.novakms.keys.DisplacedLocks;
import io.novakms.keys.Grants;
import io.novakms.keys.KeyLocks;
import io.novakms.keys.KeyMembers;
import io.novakms.keys.KeyRecords;
import io.novakms.keys.LockFence;
import io.novakms.keys.apps.AppIdUpkeep;
import io.novakms.keys.apps.AppIds;
import io.novakms.keys.apps.FirstRotation;
import io.novakms.keys.apps.RemovalUpkeep;
import io.novakms.keys.apps.Removals;
import io.novakms.model.Reason;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.LedgerRegisters;
import io.novakms.sync.snapshot.SnapshotPull;
import io.novakms.usage.UseNotes;
import io.novakms.usage.UsedName;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;

/** The parts of a node that keep the key records: locks, grants, app ids, removals and use. */
@NodeScoped
final class KeyGraph {
  @Produces @Singleton final KeyLocks locks;
  @Produces @Singleton final Grants grants;
  @Produces @Singleton final AppIds appIds;
  @Produces @Singleton final FirstRotation rotation;
  @Produces @Singleton final UseNotes notes;
  @Produces @Singleton final Removals removals;
  final RemovalUpkeep removalUpkeep;
  final KeyRecords records;
  final KeyMembers members;
  private final DisplacedLocks displaced;
  private final AppIdUpkeep upkeep;
  private final boolean isDevelopment;
  final LockFence fence;
  private final LocalGraph node;
  private final PeerHealthMonitor health;
  private final SnapshotPull pull;

  @Inject
  KeyGraph(
      LocalGraph node,
      StorageGraph storage,
      PeerGraph peers,
      QuorumGraph quorum,
      RegistryBean registry,
      CallerGraph access,
      ReplicationGraph replication) {
    this.node = node;
    this.health = peers.health;
    this.pull = replication.pull;
    this.fence = peers.lockFence;
    Duration timeout = node.config.writes().timeout();
    LedgerRegisters registers =
        new LedgerRegisters(quorum.keptClaims, quorum.writes, node.files.hasDirectory(), timeout);
    this.members =
        new KeyMembers(
            peers.context,
            node.members::current,
            peers.kinds,
            timeout,
            !node.config.secret().requiresHybrid());
    this.records = new KeyRecords(storage.store, registers, storage.values, members);
    this.locks = new KeyLocks(records, members, storage.store.clock());
    this.displaced = new DisplacedLocks(records, locks);
    this.notes = new UseNotes(storage.store.clock());
    this.grants =
        new Grants(
            locks,
            members,
            node.crypto,
            registry.facts,
            storage.store.clock(),
            (grant, isUsed) -> notes.used(grant.app(), UsedName.grant(grant.name(), isUsed)));
    this.appIds = new AppIds(records, access.audit::write);
    this.upkeep =
        new AppIdUpkeep(
            appIds, records, registry.owners, storage.store, node.scheduler, node.ticker);
    this.rotation =
        new FirstRotation(
            records, registry.chain::lastApp, storage.store, node.scheduler, access.audit::write);
    this.isDevelopment = node.world.isDevelopment();
    fence.follow(locks);
    this.removals =
        new Removals(
            records,
            new Removals.Node(
                // Until it first opens, a node may lack its journal and the members' records.
                () -> node.gate.lastVerifiedSecret().filter(_ -> node.gate.openings() > 0),
                node.tee::wallet,
                // Several providers have to agree, so none can invent a removal.
                () ->
                    node.config.chain().urls().size() > 1
                        || node.members.current().peers().isEmpty()));
    this.removalUpkeep =
        new RemovalUpkeep(
            removals, registry.chain, registry.chain::setbacks, node.scheduler, node.ticker);
    registry.chain.follow(removals);
  }

  /** Returns {@code handler} behind the refusal of members that can't enforce locks. */
  SyncHandler fenced(SyncHandler handler) {
    return fence.around(handler, this::awaitsRecords);
  }

  /**
   * Returns whether this node is reading its journal, or lacks a snapshot that a member can give.
   * It must not wait for anything else, which may need the very member that asks for the secret.
   */
  private boolean awaitsRecords(VerifiedSecret secret) {
    return !pull.isComplete(secret.hash())
        && (node.gate.isClosedFor(Reason.STARTING, Reason.JOURNAL_LOADING)
            || node.members.current().wallets().stream()
                .flatMap(member -> health.of(member).flatMap(Probe::status).stream())
                .anyMatch(PeerStatus::servesPeers));
  }

  /** Starts the periodic work of a tick that has opened the gate, and waits for nothing. */
  void tick(VerifiedSecret secret) {
    records.tick(secret);
    displaced.tick(secret);
    upkeep.tick(secret);
    // The apps of 'nova-kms dev' are a count that may grow at each start.
    if (!isDevelopment) {
      rotation.tick(secret);
    }
    fence.tick(secret, node.members.current(), members.unable());
  }
}
