package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.quorum.CatchUp;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.MemberJournals;
import io.novakms.sync.membership.Departures;
import io.novakms.sync.membership.KnownMemberships;
import io.novakms.sync.membership.MembershipGossip;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;

/** The parts of a node that know which members count in a majority. */
@NodeScoped
final class MembershipGraph {
  @Produces @Singleton final CatchUp catchUp;
  final KnownMemberships known;
  final NativeMembers natives;
  final MemberJournals journals;
  final MembershipGossip gossip;
  final SyncContext context;
  final Departures departures;

  @Inject
  MembershipGraph(LocalGraph node, StorageGraph storage, PeerGraph peers, ProcessGraph processes) {
    KmsConfig config = node.config;
    Duration lease = config.tick().lease();
    this.catchUp = new CatchUp(storage.incarnations, storage.trust);
    KnownMemberships.Node self =
        new KnownMemberships.Node(
            node.tee::wallet,
            node.members::current,
            peers.transport::kind,
            node.ticks::tickNow,
            storage.store.clock(),
            node.ticker);
    this.known = new KnownMemberships(catchUp.memberships(), self, lease);
    this.natives = new NativeMembers(peers.transport::kind);
    this.journals =
        new MemberJournals(node.members::current, peers.health::of, storage.trust::isLost);
    catchUp.watch(journals::isDown);
    storage.incarnations.watchRegistration(
        atMs ->
            node.members
                .current()
                .self()
                .filter(own -> own.instance().registeredAt().toEpochMilli() <= atMs)
                .isPresent());
    this.gossip = new MembershipGossip(processes.fence, known, natives, journals);
    this.context =
        new SyncContext(
            node.tee::wallet,
            gossip,
            () -> node.settings.current().sync(),
            node.requestTime(),
            node.scheduler,
            node.ticker,
            catchUp);
    this.departures =
        new Departures(
            processes.fence,
            catchUp.memberships(),
            node.ticker,
            node.requestTime(),
            lease.plus(config.chain().maxAge()));
  }
}
