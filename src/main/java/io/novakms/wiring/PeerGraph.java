package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.SecretSealing;
import io.novakms.journal.NodeJournal;
import io.novakms.keys.LockFence;
import io.novakms.message.RecordKey;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerClocks;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerProof;
import io.novakms.peer.PeerTransport;
import io.novakms.peer.Probe;
import io.novakms.peer.ProcessProbe;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.HolderChallenge;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.sync.HolderProofs;
import io.novakms.sync.LocalValues;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.ProvenTransport;
import io.novakms.sync.SyncContext;
import io.novakms.sync.ValueReferences;
import io.novakms.sync.claim.MemberJournals;
import io.novakms.sync.membership.Departures;
import io.novakms.sync.membership.KnownMemberships;
import io.novakms.sync.membership.MembershipGossip;
import io.novakms.sync.process.MemberPositions;
import io.novakms.sync.process.OwnProcess;
import io.novakms.sync.process.ProcessFence;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parts of a node that send requests to members, check their responses, and know which members
 * and processes count. The constructor is the only place that wraps the transport. It begins at the
 * network, so a request passes the numbered steps from 1 to 6, and its response from 6 to 1.
 */
@NodeScoped
final class PeerGraph {
  private static final int PROBES_AT_ONCE = 16;

  final PeerHttp http;
  final PeerClocks clocks;
  final PeerKinds kinds;
  final HolderProofs proofs;
  final LockFence lockFence;
  final ValueReferences references;
  final ProcessFence processFence;
  final MembershipGossip gossip;

  /** Takes only steps 4 to 6. It is for requests that are not about records, and for probes. */
  final PeerTransport transport;

  /** Its transport takes all steps. */
  final SyncContext context;

  @Produces @Singleton final PeerHealthMonitor health;
  @Produces @Singleton final CatchUp catchUp;
  final OwnProcess ownProcess;
  final MemberPositions positions;
  final KnownMemberships memberships;
  final NativeMembers natives;
  final MemberJournals journals;
  final Departures departures;

  @Inject
  PeerGraph(
      LocalGraph node, StorageGraph storage, HeldSecret secret, AttestationGraph attestation) {
    // 6. Signs, seals and sends.
    this.http = node.world.peers().open(node.config.peers(), node.urls);
    this.clocks = new PeerClocks(node.clock, node.ticker, storage.agreed);
    PeerClient client = newClient(node);
    this.kinds = client.kinds();

    // 5. Accepts only the responses of members that hold the master secret.
    this.proofs = newProofs(node, client, secret, attestation);
    PeerTransport proven =
        new ProvenTransport(client, proofs, node.tee::wallet, node.scheduler, node.requestTime());

    // 4. Sends no data to a member that can't enforce locks.
    this.lockFence = new LockFence(proven, proofs::secret);
    this.transport = node.world.substitutes().peers(lockFence);
    this.health = newHealth(node);

    // 3. Replaces large values that the member already has.
    this.references = newReferences(node, storage.store);

    // 2. Lets only one process count for each wallet.
    ProcessProbe probe = new ProcessProbe(http, node.world.random(), node.requestTime());
    this.ownProcess = newOwnProcess(node, storage, probe);
    this.positions = new MemberPositions(storage.incarnations, node.files);
    this.processFence =
        new ProcessFence(
            references,
            ownProcess,
            positions,
            new ProcessFence.Parts(node.members::current, probe, node.scheduler, node.ticker));

    // 1. Exchanges the known memberships.
    this.catchUp = new CatchUp(storage.incarnations, storage.trust);
    this.memberships = newMemberships(node, storage.store);
    this.natives = new NativeMembers(transport::kind);
    this.journals = new MemberJournals(node.members::current, health::of, storage.trust::isLost);
    this.gossip = new MembershipGossip(processFence, memberships, natives, journals);

    this.context = newContext(node);
    // Skips step 1, because nothing may be learned from a removed member.
    this.departures =
        new Departures(
            processFence,
            catchUp.memberships(),
            node.ticker,
            node.requestTime(),
            node.config.tick().lease().plus(node.config.chain().maxAge()));
    catchUp.watch(journals::isDown);
    storage.incarnations.watchRegistration(atMs -> isRegisteredBy(node, atMs));
    node.settings.onChange(now -> health.setTtl(now.peers().cacheTtl()));
    node.shutdown.register(NodeShutdown.Part.PEER_CONNECTIONS, http::close);
  }

  private PeerClient newClient(LocalGraph node) {
    KmsConfig config = node.config;
    return new PeerClient(
        http,
        new PeerProof(node.tee, node.crypto, node.clock),
        node.envelopes,
        PeerClient.Limits.of(config.peers(), config.sync(), config.auth()),
        node.scheduler,
        node.ticker,
        clocks);
  }

  private static HolderProofs newProofs(
      LocalGraph node, PeerClient client, HeldSecret secret, AttestationGraph attestation) {
    HolderChallenge challenge =
        new HolderChallenge(
            client,
            secret.holder,
            new SecretSealing(node.crypto),
            attestation.handovers,
            node.scheduler,
            node.requestTime());
    return new HolderProofs(challenge, node.tee::wallet, node.members::current, node.ticker);
  }

  private PeerHealthMonitor newHealth(LocalGraph node) {
    Duration ttl = node.config.peers().cacheTtl();
    return new PeerHealthMonitor(
        transport, node.scheduler, node.ticker, node.clock, ttl, PROBES_AT_ONCE);
  }

  private ValueReferences newReferences(LocalGraph node, DataStore store) {
    Function<RecordKey, Optional<DataRecord>> stored =
        key ->
            proofs.secret().flatMap(held -> store.under(held.hash()).record(key.app(), key.key()));
    LocalValues values = new LocalValues(stored, node.ticker, node.config.sync().maxPayloadBytes());
    return new ValueReferences(transport, values, node.scheduler, node.ticker, node.requestTime());
  }

  private OwnProcess newOwnProcess(LocalGraph node, StorageGraph storage, ProcessProbe probe) {
    return new OwnProcess(
        new OwnProcess.Parts(
            node.tee::wallet,
            node.config.inEnclave(),
            probe,
            wallet -> health.of(wallet).flatMap(Probe::status),
            node.urls,
            proofs::secret,
            storage.journal,
            storage.incarnations,
            storage.trust,
            () -> progress(node, storage),
            node.scheduler,
            node.ticker));
  }

  /** Periodic checks of an open journal do not count as progress. */
  private static long progress(LocalGraph node, StorageGraph storage) {
    boolean isOpen = storage.journal.flatMap(NodeJournal::position).isPresent();
    return storage.store.feed().head() + (isOpen ? 0 : node.files.journalTransfers());
  }

  private KnownMemberships newMemberships(LocalGraph node, DataStore store) {
    KnownMemberships.Node self =
        new KnownMemberships.Node(
            node.tee::wallet,
            node.members::current,
            transport::kind,
            node.ticks::tickNow,
            store.clock(),
            node.ticker);
    return new KnownMemberships(catchUp.memberships(), self, node.config.tick().lease());
  }

  private SyncContext newContext(LocalGraph node) {
    return new SyncContext(
        node.tee::wallet,
        gossip,
        () -> node.settings.current().sync(),
        node.requestTime(),
        node.scheduler,
        node.ticker,
        catchUp);
  }

  private static boolean isRegisteredBy(LocalGraph node, long atMs) {
    return node.members
        .current()
        .self()
        .filter(own -> own.instance().registeredAt().toEpochMilli() <= atMs)
        .isPresent();
  }
}
