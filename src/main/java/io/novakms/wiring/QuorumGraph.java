package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerSet;
import io.novakms.store.DataStore;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.claim.CreateOnlyKeys;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.membership.MembershipChange;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.read.ReadParts;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The parts of a node that need a majority: writes, reads of absent keys, and membership changes.
 */
@NodeScoped
final class QuorumGraph {
  @Produces @Singleton final ReplicatedWrites writes;
  @Produces @Singleton final ConditionalWrites claims;
  @Produces @Singleton final AbsentReads absent;
  @Produces @Singleton final FreshReads fresh;
  final Claims keptClaims;
  final CreateOnlyKeys createOnly;
  final MembershipChange change;

  @Inject
  QuorumGraph(
      LocalGraph node, StorageGraph storage, PeerGraph peers, ReplicationGraph replication) {
    KmsConfig.Writes settings = node.config.writes();
    SyncContext context = peers.context;
    DataStore store = storage.store;
    DeltaPush push = replication.push;
    ReplicatedWrites decided =
        new ReplicatedWrites(
            push, storage.log, settings, node.metrics.writes(), node.scheduler, node.ticker);
    Claims.Surroundings around =
        new Claims.Surroundings(
            node.members::current,
            peers.health::confirmed,
            peers.natives,
            peers.journals,
            store.clock(),
            node.world.random(),
            durability(node, storage, peers));
    this.keptClaims = new Claims(context, store, replication.intake, push, around, node.config);
    this.claims = new ConditionalWrites(keptClaims, decided, node.files.hasDirectory(), settings);
    this.writes = decided.respecting(claims);
    this.createOnly = new CreateOnlyKeys(settings, claims);
    this.change =
        new MembershipChange(
            context, peers.memberships, peers.departures, keptClaims, replication.repair);
    this.absent =
        new AbsentReads(
            context,
            store,
            node.members::current,
            replication.legacy,
            replication.intake,
            claims,
            settings.timeout(),
            node.metrics.lookups());
    this.fresh =
        new FreshReads(
            new ReadParts(
                context,
                node.members::current,
                peers.health::of,
                store,
                claims.copies(),
                replication.intake,
                settings.timeout(),
                node.metrics.lookups()),
            claims,
            () -> canReadFresh(node, claims));
    node.metrics.watch(writes);
    node.metrics.watch(absent, fresh, peers.catchUp);
    node.metrics.watch(claims);
  }

  /**
   * No stated number weakens reads, because it may be outdated. An unknown member counts as down.
   */
  private static boolean canReadFresh(LocalGraph node, ConditionalWrites claims) {
    return node.config.writes().concern().compareTo(WriteConcern.MAJORITY) >= 0
        && claims.unable().isEmpty();
  }

  /** An enclave journals no claims, because its host can present an old journal. */
  private static Claims.Durability durability(
      LocalGraph node, StorageGraph storage, PeerGraph peers) {
    if (storage.journal.isEmpty() || node.config.inEnclave()) {
      return Claims.Durability.none(node.scheduler);
    }
    NodeJournal journal = storage.journal.orElseThrow();
    Predicate<Boolean> mayWrite =
        hasEntries -> {
          if (hasEntries) {
            peers.kinds.assumeAllStated(Claims.JOURNAL_SINCE_PROTOCOL);
          }
          // A member whose data an operator has given up may never state anything.
          PeerSet members = node.members.current();
          Set<Wallet> awaited = members.wallets();
          awaited.removeIf(peers.catchUp::isGivenUp);
          return peers.kinds.haveAllStated(members.only(awaited), Claims.JOURNAL_SINCE_PROTOCOL);
        };
    return new Claims.Durability(
        storage.log, mayWrite, peers.processFence::isIntroduced, journal::isUnusable);
  }
}
