package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.handover.Handovers;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Reason;
import io.novakms.node.NodeObserver;
import io.novakms.node.SecretSteps;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.secret.HolderSearch;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.MasterSecretReconciler;
import io.novakms.secret.OriginExchange;
import io.novakms.secret.PendingRotation;
import io.novakms.secret.SecondHolder;
import io.novakms.secret.SecretBootstrap;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.SecretChoice;
import io.novakms.secret.SecretContinuity;
import io.novakms.secret.SecretHistory;
import io.novakms.secret.SecretListener;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyCopy;
import io.novakms.secret.rotation.InterruptedCommit;
import io.novakms.tee.SecretsScrub;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The secret bean, which compares this node's master secret with the hash on the chain. If they
 * differ it fetches the right secret, and if the chain has no hash it offers one.
 */
@NodeScoped
public class SecretBean implements SecretSteps {
  private static final Duration HOLDER_SEARCH = Duration.ofSeconds(4);

  @Produces @Singleton final SecretChoice choice;
  final NodeObserver.Secret facts;
  final SecondHolder secondHolder;
  final Predicate<VerifiedSecret> isNew;
  private final LocalGraph node;
  private final PeerGraph peers;
  private final RotationGraph rotation;
  private final Custody custody;
  private final Handovers handovers;
  private final SecretContinuity continuity;
  private final HolderSearch holders;
  private final MasterSecretReconciler reconciler;
  private final OriginExchange origins;
  private final Optional<SecretsScrub> scrub;

  @Inject
  SecretBean(
      LocalGraph node,
      RegistryBean registry,
      HeldSecret secret,
      StorageGraph storage,
      PeerGraph peers,
      AttestationGraph attestation,
      RotationGraph rotation) {
    this.node = node;
    this.peers = peers;
    this.rotation = rotation;
    this.custody = secret.custody;
    this.handovers = attestation.handovers;
    KmsConfig.Secret settings = node.config.secret();
    SecretHistory history =
        new SecretHistory(secret.holder, node.secretFiles("its master secrets"), node.listings);
    this.scrub = node.secretsScrub();
    this.holders = new HolderSearch(peers.transport, node.scheduler, HOLDER_SEARCH);
    this.choice = new SecretChoice(settings.generate(), settings.continuity(), node.ticker);
    this.continuity = new SecretContinuity(secret.holder, history, choice);
    this.secondHolder = new SecondHolder(secret.holder::status, holders);
    this.isNew = secret.holder::isNew;
    this.reconciler = newReconciler(secret.holder, registry, storage.journal);
    this.origins =
        new OriginExchange(
            attestation.origins,
            peers.transport,
            peers.health::of,
            node.requestTime(),
            node.scheduler,
            node.ticker);
    storage.journal.ifPresent(
        journal ->
            rotation.member.watch(
                () -> node.listings.orElseThrow().call(journal::spaceMissingForRewrite)));
    this.facts =
        new NodeObserver.Secret(
            secret.holder::status, continuity::standing, rotation.rotations::status, handovers);
    node.metrics.watch(
        registry.apps, secret.holder::extractions, secret.holder::dataKeys, node.tee);
    node.metrics.watch(custody);
    node.metrics.watch(handovers);
  }

  @Override
  public SecretCheck check(ChainSnapshot chain, Member self, PeerSet members) {
    scrub.ifPresent(SecretsScrub::tick);
    return reconciler.check(chain, self, members);
  }

  @Override
  public void completeOrigins(VerifiedSecret secret, PeerSet members) {
    origins.tick(secret, members);
  }

  void destroyExpiredShares() {
    custody.expire();
  }

  void paceRotation() {
    rotation.ticks.maxPause().ifPresent(node.ticks::tickWithin);
  }

  void learnImage() {
    handovers.learnSoon(node.scheduler, node.ticker);
  }

  private MasterSecretReconciler newReconciler(
      MasterSecretHolder holder, Chain chain, Optional<NodeJournal> journal) {
    return new MasterSecretReconciler(
        holder,
        new SecretBootstrap(
            holder, node.tee, chain, continuity, holders, handovers.origins(), node.ticker),
        continuity,
        rotation.fetch,
        this::reportsSecret,
        custodians(),
        journal.map(this::pending).orElse(rotation.ticks));
  }

  /** Returns the custody, whose file is copied to the data directory if there is one. */
  private SecretListener custodians() {
    return node.files
        .newDirectoryLane("the custody file")
        .<SecretListener>map(lane -> new CustodyCopy(custody, handovers.origins(), lane))
        .orElse(custody);
  }

  private PendingRotation pending(NodeJournal journal) {
    InterruptedCommit.Node parts =
        new InterruptedCommit.Node(
            journal,
            node.listings.orElseThrow(),
            node.members::current,
            holders,
            () -> node.gate.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT));
    return new InterruptedCommit(rotation.ticks, rotation.candidates, parts, node.ticker);
  }

  private boolean reportsSecret(Peer peer) {
    Optional<Probe> probe = peers.health.of(peer.wallet());
    return probe.flatMap(Probe::status).filter(PeerStatus::hasSecret).isPresent();
  }
}
