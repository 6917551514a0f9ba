package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.Sha256;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.TeePublicKey;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerSet;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.Member;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.MasterSecretReconciler;
import io.novakms.secret.SecretBootstrap;
import io.novakms.secret.SecretContinuity;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareVerdict;
import io.novakms.secret.custody.ShareVerdict.Result;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.FakeChain;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.NoRotation;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestHandovers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Nodes that all lose their memory at once, and two custodians who give it back: real ticks, keys
 * and gates; a chain and a network that are maps.
 */
class RecoveryTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final Duration LEASE = Duration.ofSeconds(45);
  private static final AppId APP = AppId.of(7);
  private static final MasterSecret SECRET = MasterSecret.of(Sha256.of(new byte[] {7}));

  private final ManualTime time = new ManualTime();
  private final TestCustodians custodians = new TestCustodians();
  private final FakeChain chain = new FakeChain();
  private final Map<TeePublicKey, Node> network = new HashMap<>();
  private List<Node> nodes;
  private CustodyFile file;
  private Optional<NotReady> missing = Optional.empty();

  @BeforeEach
  void threeNodesServeAndAllAreLost() {
    chain.submitFault = new UnsupportedOperationException();
    nodes = start(MasterSecretHolder.seeded(SECRET));
    chain.hash = Optional.of(SECRET.hash());
    nodes.forEach(Node::tick);
    assertThat(nodes).allMatch(node -> node.gate.state() instanceof Serving);
    // As it was published: its bytes are all that outlives the nodes.
    file = new CustodyFileReader(CRYPTO).read(nodes.get(1).custody.requireFile().bytes());

    restartAll();
  }

  @Test
  void lostSecretIsToldWithWhatIsNeeded() {
    for (Node node : nodes) {
      assertThat(node.closed().reason()).isEqualTo(Reason.SECRET_LOST);
      assertThat(node.closed().reason().code()).isEqualTo("secret_lost");
      assertThat(node.closed().detail()).contains("0 of the 2 shares that are needed");
    }
  }

  @Test
  void oneShareChangesNothingButTheDetail() {
    Node node = nodes.get(0);

    assertThat(node.give(1).result()).isEqualTo(Result.COUNTED);
    node.tick();

    assertThat(node.closed().reason()).isEqualTo(Reason.SECRET_LOST);
    assertThat(node.closed().detail()).contains("1 of the 2 shares that are needed");
    assertThat(node.holder.status().isInitialized()).isFalse();
  }

  @Test
  void twoSharesForOneNodeOpenAllOfThemWithTheSameKeys() {
    Node first = nodes.get(0);
    byte[] before = SECRET.keys().derive(APP, "wallet", "", 32);
    first.give(1);

    assertThat(first.give(2).result()).isEqualTo(Result.RECOVERED);
    assertThat(first.ticksAsked).isEqualTo(1);
    nodes.forEach(Node::tick);

    assertThat(first.holder.status().origin()).isEqualTo(Origin.RECOVERED);
    assertThat(nodes.get(1).holder.status().origin()).isEqualTo(Origin.SYNCED);
    for (Node node : nodes) {
      assertThat(node.gate.state()).isInstanceOf(Serving.class);
      assertThat(node.gate.serving().secret().keys().derive(APP, "wallet", "", 32))
          .isEqualTo(before);
    }
    assertThat(first.custody.requireFile().signer()).isEqualTo(first.tee.wallet());
    assertThat(first.custody.requireFile().digest()).isNotEqualTo(file.digest());
  }

  @Test
  void nodesThatWaitForEachOthersDataGiveTheSecretMeanwhile() {
    missing = Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, "no snapshot yet"));
    Node first = nodes.get(0);
    first.recover();
    assertThat(first.closed().reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);

    nodes.forEach(Node::tick);

    for (Node node : nodes) {
      assertThat(node.closed().reason()).isEqualTo(Reason.AWAITING_SNAPSHOT);
      assertThat(node.gate.enterAsPeer().secret().hash()).isEqualTo(SECRET.hash());
    }
    assertThat(nodes.get(2).holder.status().origin()).isEqualTo(Origin.SYNCED);
  }

  @Test
  void memberWhoseRecordCanNotBeReadMayHaveTheSecret() {
    chain.unknown = Set.of(Members.wallet(99));
    nodes.forEach(Node::tick);

    for (Node node : nodes) {
      assertThat(node.closed().reason()).isEqualTo(Reason.SECRET_UNAVAILABLE);
    }

    chain.unknown = Set.of();
    nodes.forEach(Node::tick);

    assertThat(nodes).allMatch(node -> node.closed().reason() == Reason.SECRET_LOST);
  }

  @Test
  void sharesForTwoNodesRecoverNeither() {
    nodes.get(0).give(1);
    nodes.get(1).give(2);
    nodes.forEach(Node::tick);

    assertThat(nodes).allMatch(node -> node.closed().reason() == Reason.SECRET_LOST);
  }

  @Test
  void forgedShareIsNamedAndTheNodeStaysClosed() {
    Node node = nodes.get(0);
    node.give(1);
    SecretShare forged = SecretShare.of(3, new byte[32]);

    assertThatThrownBy(
            () ->
                node.custody.give(
                    custodians.key(3).publicKey(),
                    new ShareOffer(Purpose.RECOVER, file, forged, time.instant())))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.code()).isEqualTo(Custody.WRONG_SHARE))
        .hasMessageContaining("carla");
    node.tick();

    assertThat(node.closed().detail()).contains("1 of the 2 shares");
  }

  @Test
  void restartForgetsWhatWasGiven() {
    nodes.get(0).give(1);

    restartAll();

    assertThat(nodes.get(0).give(2).given()).isEqualTo(1);
  }

  @Test
  void nodeThatTheRegistryDropsTakesNoShareOnceItsLastLookIsOld() {
    Node node = nodes.get(0);
    chain.members.remove(node.member());
    node.tick();
    time.advance(LEASE);

    assertThat(node.closed().reason()).isEqualTo(Reason.NOT_REGISTERED);
    assertThatThrownBy(() -> node.give(1)).hasMessageContaining("try again later");
  }

  @Test
  void recoveredNodeThatIsLostOnceMoreIsRecoveredFromItsOwnFile() {
    Node first = nodes.get(0);
    first.recover();
    file = first.custody.requireFile();

    restartAll();
    nodes.get(2).give(3);
    assertThat(nodes.get(2).give(1).result()).isEqualTo(Result.RECOVERED);
    nodes.get(2).tick();

    assertThat(nodes.get(2).gate.state()).isInstanceOf(Serving.class);
  }

  @Test
  void sharesAreRehearsedOnAServingNode() {
    Node first = nodes.get(0);
    first.recover();

    first.give(2, Purpose.REHEARSE);
    assertThat(first.give(3, Purpose.REHEARSE).result()).isEqualTo(Result.REHEARSED);

    assertThat(first.custody.rehearsedAt()).contains(time.instant());
    assertThat(first.gate.state()).isInstanceOf(Serving.class);
  }

  private void restartAll() {
    nodes = start(new MasterSecretHolder());
    nodes.forEach(Node::tick);
  }

  private List<Node> start(MasterSecretHolder firsts) {
    network.clear();
    chain.members.clear();
    List<Node> started = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      started.add(new Node(i == 0 ? firsts : new MasterSecretHolder()));
    }
    return started;
  }

  /** One node, with new keys as after a restart in an enclave. */
  private final class Node {
    final KeystoreTee tee = new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO);
    final Gate gate = new Gate(time, time, Duration.ZERO);
    final MasterSecretHolder holder;
    final Custody custody;
    final NodeTick tick;
    int ticksAsked;

    Node(MasterSecretHolder holder) {
      this.holder = holder;
      this.custody =
          CustodyFiles.custody(custodians.twoOfThree(), tee, holder, () -> ticksAsked++, time);
      SecretContinuity continuity = TestSecrets.continuity(holder, Optional.empty(), false, time);
      MasterSecretReconciler reconciler =
          new MasterSecretReconciler(
              holder,
              new SecretBootstrap(
                  holder,
                  tee,
                  chain,
                  continuity,
                  peers -> Map.of(),
                  TestHandovers.off().origins(),
                  time),
              continuity,
              TestSecrets.fetch(
                  ScriptedPeers.answering((peer, body, mac, deadline) -> answer(peer, body)),
                  time,
                  LEASE),
              peer -> network.get(peer.publicKey()).gate.state() instanceof Serving,
              custody,
              new NoRotation());
      RecordedSteps steps =
          new RecordedSteps(reconciler::check) {
            @Override
            public Optional<NotReady> catchUp(
                VerifiedSecret secret,
                PeerSet members,
                Optional<NotReady> earlier,
                TickGuard guard) {
              return missing;
            }
          };
      PeerCache cache =
          new PeerCache(tee::wallet, Members.KMS, new UrlPolicy(true, true), time, time, LEASE);
      this.tick =
          new NodeTick(
              steps.with(chain, tee, cache, (block, peers) -> Optional.empty()), LEASE, time, time);
      network.put(tee.publicKey(), this);
      chain.members.add(member());
    }

    Member member() {
      return Members.member(tee.wallet(), tee.publicKey(), "https://" + tee.wallet() + ".example");
    }

    void tick() {
      tick.run(1, gate.takeControl());
    }

    void recover() {
      give(1);
      give(2);
      tick();
    }

    Unavailable closed() {
      return (Unavailable) gate.state();
    }

    ShareVerdict give(int custodian) {
      return give(custodian, Purpose.RECOVER);
    }

    ShareVerdict give(int custodian, Purpose purpose) {
      return custody.give(
          custodians.key(custodian).publicKey(),
          custodians.offer(custodian, purpose, file, time.instant()));
    }
  }

  /** How a node answers a peer that asks for the secret. */
  private CompletableFuture<JsonNode> answer(Peer peer, ObjectNode request) {
    try (GatePermit pass = network.get(peer.publicKey()).gate.enterAsPeer()) {
      return CompletableFuture.completedFuture(
          TestSecrets.sealedAnswer(request, pass.secret().secret()));
    } catch (KmsException e) {
      return CompletableFuture.failedFuture(PeerException.refused(503, "closed"));
    }
  }
}
