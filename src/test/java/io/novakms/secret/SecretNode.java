package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.disk.Disk;
import io.novakms.disk.TestFiles;
import io.novakms.handover.Handovers;
import io.novakms.handover.OriginRecords;
import io.novakms.message.HybridStanding;
import io.novakms.message.RotationRequest;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.ChainSnapshot;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.secret.rotation.Candidates;
import io.novakms.secret.rotation.MemberPoll;
import io.novakms.secret.rotation.RotationMember;
import io.novakms.secret.rotation.RotationTicks;
import io.novakms.secret.rotation.Rotations;
import io.novakms.simulation.Keystore;
import io.novakms.sync.MasterSecretHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.tee.Tee;
import io.novakms.testing.FakeTee;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The parts of a node that keep and rotate the master secret, wired as in a server. */
public final class SecretNode {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final SecretSealing SEALING = new SecretSealing(CRYPTO);
  private static final Handovers NO_ENCLAVE = TestHandovers.off();
  private static final Tee SIGNER = CustodyFiles.tee();
  private static final Duration REQUEST_TIME = Duration.ofSeconds(5);

  public final Wallet wallet;
  public final Keystore keystore = new Keystore(CRYPTO);

  /** The {@code node} object of this node's {@code /status}. */
  public final ObjectNode status = JsonNodeFactory.instance.objectNode();

  /** Selects the requests that this node neither carries out nor answers. */
  public Predicate<JsonNode> drops = request -> false;

  public Function<Wallet, Optional<String>> whyUnpayable = payer -> Optional.empty();

  /** What it reports before a rotation. */
  public Optional<HybridStanding> hybrid = Optional.of(new HybridStanding(false, Map.of()));

  /** How many of the next requested ticks end before they check the secret. */
  public int failingTicks;

  // Settings, which take effect at the next restart.
  public KmsConfig.Continuity rules = TestSettings.FOLLOWS_CHAIN;
  public KmsConfig.Custody custodians = KmsConfig.Custody.NONE;
  public Handovers handovers = NO_ENCLAVE;
  public Optional<Disk> disk = Optional.empty();
  public UnaryOperator<PendingRotation> aroundRotation = UnaryOperator.identity();

  // Parts, which a restart replaces.
  public MasterSecretHolder holder;
  public SecretChoice choice;
  public SecretContinuity continuity;
  public Custody custody;
  public Candidates candidates;
  public RotationTicks ticks;
  public RotationMember member;
  public Rotations rotations;
  public HolderSearch search;

  private final SecretCluster cluster;
  private final FakeTee tee;
  private MasterSecretReconciler reconciler;

  /** What the other members take it for. */
  public PeerKind kind = PeerKind.OURS;

  SecretNode(SecretCluster cluster, Wallet wallet) {
    this.cluster = cluster;
    this.wallet = wallet;
    this.tee = new FakeTee(wallet, Members.KEY);

    restart();
  }

  /** Discards everything but the keystore and the disk. */
  public void restart() {
    restart(new MasterSecretHolder());
  }

  /** Restarts with a holder that may have a seed. */
  public void restart(MasterSecretHolder initial) {
    ManualTime time = cluster.time;
    Scheduler scheduler = new InstantTimeouts(this::waitASecond);
    PeerTransport transport =
        new ScriptedPeers(
                peer -> CompletableFuture.completedFuture(statusOf(peer)),
                (peer, body, mac, deadline) ->
                    cluster.nodes.get(peer.wallet()).answer(wallet, body))
            .ofKinds(peer -> cluster.nodes.get(peer.wallet()).kind);
    SecretFetch fetch =
        new SecretFetch(transport, SEALING, handovers, scheduler, time, REQUEST_TIME);
    holder = initial;
    choice = new SecretChoice(true, rules, time);
    continuity =
        new SecretContinuity(
            holder,
            new SecretHistory(holder, Optional.of(keystore), disk.map(TestFiles::lane)),
            choice);
    custody = CustodyFiles.custody(custodians, SIGNER, holder, () -> {}, time);
    candidates =
        new Candidates(
            Optional.of(keystore), TestParts.auditLog(true, time, time), time, TestFiles.NO_WAITS);
    ticks = new RotationTicks(candidates, () -> wallet, this::requestedTick, scheduler, time);
    member =
        new RotationMember(
            candidates,
            ticks,
            fetch,
            custody,
            () -> hybrid.orElse(new HybridStanding(false, Map.of())));
    MemberPoll poll =
        new MemberPoll(member, transport, handovers::excludes, scheduler, time, REQUEST_TIME);
    OriginRecords origins = handovers.origins();
    rotations =
        new Rotations(
            candidates, ticks, poll, custody, origins, tee, payer -> whyUnpayable.apply(payer));
    search = new HolderSearch(transport, scheduler, REQUEST_TIME);
    reconciler =
        new MasterSecretReconciler(
            holder,
            new SecretBootstrap(holder, tee, cluster.chain, continuity, search, origins, time),
            continuity,
            fetch,
            peer -> statusOf(peer).hasSecret(),
            custody,
            aroundRotation.apply(ticks));
  }

  /** Checks the secret as a tick does, and returns why it is not served. */
  public Optional<Reason> tick() {
    ChainSnapshot chain = cluster.chain.read();
    SecretCheck check = reconciler.check(chain, chain.member(wallet).orElseThrow(), peers());
    return check instanceof SecretCheck.NotYet why ? Optional.of(why.reason()) : Optional.empty();
  }

  /** Puts {@code hash} on the chain, and ticks. */
  public Optional<Reason> tickAt(SecretHash hash) {
    cluster.chain.hash = Optional.of(hash);
    return tick();
  }

  /** Puts the hash of {@code secret} on the chain, recovers the secret, and ticks. */
  public Optional<Reason> receive(MasterSecret secret) {
    holder.recovered(secret, secret.hash());
    return tickAt(secret.hash());
  }

  /** Resets the hash on the chain, ticks, and returns the hash that this node submitted. */
  public Optional<SecretHash> offerAfterReset() {
    cluster.chain.hash = Optional.empty();
    cluster.chain.submitted.clear();
    assertThat(tick()).isPresent();
    return cluster.chain.submitted.stream().findFirst();
  }

  /** Prepares and confirms a rotation at this node, and returns the candidate's hash. */
  public SecretHash prepareRotation() {
    SecretHash candidate = rotations.prepare().candidate().hash();
    rotations.confirm(candidate);
    return candidate;
  }

  /** Returns the secret that this node verified last. */
  public VerifiedSecret served() {
    return holder.lastVerified().orElseThrow();
  }

  /** Returns the other members that the chain shows now. */
  public PeerSet peers() {
    return ListedPeers.of(wallet, cluster.chain.read());
  }

  private void requestedTick() {
    if (failingTicks > 0) {
      failingTicks--;
    } else {
      tick();
    }
  }

  private void waitASecond() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    cluster.time.advance(Duration.ofSeconds(1));
  }

  private PeerStatus statusOf(Peer peer) {
    return PeerStatus.of(status.objectNode().set("node", cluster.nodes.get(peer.wallet()).status));
  }

  private CompletableFuture<JsonNode> answer(Wallet caller, ObjectNode body) {
    if (drops.test(body)) {
      return new CompletableFuture<>();
    }
    if (holder.lastVerified().isEmpty()) {
      return CompletableFuture.failedFuture(PeerException.refused(503, "service_unavailable"));
    }
    return CompletableFuture.supplyAsync(() -> handle(caller, body), Runnable::run);
  }

  private JsonNode handle(Wallet caller, ObjectNode body) {
    if (body.path("type").asString().equals(RotationRequest.TYPE)) {
      ObjectNode response = member.answer(served(), caller, RotationRequest.of(body)).toJson();
      return hybrid.isPresent() ? response : response.without("post_quantum");
    }
    // The wallets of these nodes have no keys, so none could sign a hybrid key.
    body.remove(List.of("hybrid_pubkey", "hybrid_signature"));
    SyncRequest request =
        new SyncRequest(
            served(), caller, ScriptedPeers.SIGNATURE, body, body, Optional.empty(), bytes -> {});
    return new MasterSecretHandler(SEALING, handovers, candidates::secretFor).answer(request);
  }
}
