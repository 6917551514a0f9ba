package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static io.novakms.testing.Members.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.TickReport.Outcome;
import io.novakms.node.TickReport.StepReport;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.Member;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.tx.Submission;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.MasterSecretReconciler;
import io.novakms.secret.SecretBootstrap;
import io.novakms.secret.SecretContinuity;
import io.novakms.secret.SecretFetch;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.KeyOrigin;
import io.novakms.tee.SealedSecretFile;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.FakeChain;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.NoRotation;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestHandovers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Every branch of the tick, over doubles of the chain, the TEE and the peers. */
class NodeTickTest {
  private static final Duration LEASE = Duration.ofSeconds(45);
  private static final Wallet SELF = Members.wallet(1);
  private static final Wallet OTHER = Members.wallet(2);
  private static final TeePublicKey OTHER_KEY =
      new P384(CryptoProviders.available()).generate().publicKey();
  private static final Member OWN = Members.member(SELF, KEY, "https://self.example");
  private static final Member PEER = Members.member(OTHER, OTHER_KEY, "https://peer.example");

  private final ManualTime time = new ManualTime();
  private final FakeTee tee = new FakeTee(SELF, KEY);
  private final FakeChain chain = new FakeChain();
  private final Gate gate = new Gate(time, time, Duration.ZERO);
  private final List<String> order = new ArrayList<>();
  private MasterSecretHolder holder = new MasterSecretHolder();
  private boolean mayGenerate = true;
  private Optional<Wallet> holderElsewhere = Optional.empty();
  private Optional<NotReady> missingData = Optional.empty();
  private Optional<String> clockFault = Optional.empty();
  private Predicate<Peer> reportsSecret = peer -> false;
  private Runnable whileFetching = () -> {};
  private RuntimeException pushFault;
  private boolean mayConnectToPrivate = true;
  private PeerException peersFault;
  private MasterSecret peersSecret;
  private NodeTick tick;

  @BeforeEach
  void oneMemberAndAnUnsetHash() {
    chain.whileReading = () -> order.add("read");
    chain.shows(Optional.empty(), OWN);
    build();
  }

  @Test
  void stepsRunInOrderAndTheGateOpensBeforeThePush() {
    seedAndShow(1);

    TickReport report = run();

    assertThat(report.steps())
        .extracting(StepReport::step)
        .containsExactly(
            Step.DISCOVER, Step.VERIFY_SELF, Step.CHECK_SECRET, Step.OPEN_GATE, Step.PUSH);
    assertThat(report.steps()).extracting(StepReport::outcome).containsOnly(Outcome.OK);
    assertThat(order).containsExactly("read", "discovered 0", "catch up, closed", "push, open");
  }

  @Test
  void matchingSecretIsNotServedUntilItsHashIsConfirmed() {
    seedAndShow(1);
    chain.hashAwaits = Optional.of("the hash needs two more blocks");
    assertTickEndsClosed(Reason.AWAITING_CHAIN);

    chain.hashAwaits = Optional.empty();
    assertTickEndsOpen();
  }

  @Test
  void unlistedNodeIsClosedAtOnceAndGoesNoFurther() {
    serveWith(1);
    chain.shows(chain.hash, PEER);

    TickReport report = run();

    assertClosed(gate, Reason.NOT_REGISTERED);
    assertThat(report.steps()).extracting(StepReport::step).containsExactly(Step.DISCOVER);
  }

  @Test
  void stoppedOrUnverifiedOrRevokedInstanceIsClosed() {
    for (Member member :
        List.of(
            own(InstanceStatus.STOPPED, true, VersionStatus.ENROLLED),
            own(InstanceStatus.FAILED, true, VersionStatus.ENROLLED),
            own(InstanceStatus.ACTIVE, false, VersionStatus.ENROLLED),
            own(InstanceStatus.ACTIVE, true, VersionStatus.REVOKED))) {
      serveWith(1);
      chain.shows(chain.hash, member);

      assertTickEndsClosed(Reason.NOT_REGISTERED);
    }
  }

  @Test
  void detailSaysWhatTheRegistryHas() {
    chain.shows(Optional.empty(), PEER);
    run();
    assertThat(gate.state().toString()).contains("the registry does not list it");

    chain.shows(Optional.empty(), own(InstanceStatus.STOPPED, true, VersionStatus.ENROLLED));
    run();
    assertThat(gate.state().toString())
        .contains("it is registered, but STOPPED, on a version that is ENROLLED");

    chain.shows(Optional.empty(), own(InstanceStatus.ACTIVE, false, VersionStatus.REVOKED));
    run();
    assertThat(gate.state().toString())
        .contains("it is registered, but ACTIVE, not zkVerified, on a version that is REVOKED");
  }

  @ParameterizedTest
  @CsvSource({
    "EXISTING_KEY_STORE, Did this node have another key store? If so",
    "NEW_KEY_STORE, Did this node have another key store? It created a new one",
    "ENCLAVE, Did this enclave run before? It has a new wallet at every start"
  })
  void unknownWalletFirstRaisesTheQuestionOfAFormerOne(KeyOrigin origin, String question) {
    tee.keyOrigin = origin;
    chain.shows(Optional.empty(), PEER);

    String detail = run().steps().get(0).detail();

    assertThat(detail).contains("does not list it. " + question).hasSizeLessThan(300);
  }

  @Test
  void wrongSettingReplacesTheAdviceToRegister() {
    chain.wrongSettings = Optional.of("KMS_APP_ID is 7");
    chain.shows(Optional.empty(), PEER);

    assertThat(run().steps().get(0).detail()).endsWith("does not list it. KMS_APP_ID is 7");
  }

  @Test
  void presentOrFormerMemberDoesNotCheckItsSettings() {
    serveWith(1);
    chain.shows(chain.hash, PEER);

    assertThat(run().steps().get(0).detail()).endsWith("the registry does not list it");
    assertThat(chain.settingsChecks).isZero();
  }

  @Test
  void removalIsToldOnceTheGateIsClosed() {
    serveWith(1);
    order.clear();
    chain.shows(chain.hash, PEER);

    run();
    run();

    assertThat(order).containsExactly("read", "removed, closed", "read", "still removed, closed");
  }

  @Test
  void anotherTeesRegisteredKeyKeepsTheGateClosed() {
    seed(1);
    chain.shows(hash(1), Members.member(SELF, OTHER_KEY, "https://self.example"));

    TickReport report = run();

    assertClosed(gate, Reason.TEE_KEY_MISMATCH);
    assertThat(report.steps()).extracting(StepReport::step).doesNotContain(Step.CHECK_SECRET);
  }

  @Test
  void nonsenseAsRegisteredKeyKeepsTheGateClosed() {
    chain.shows(
        Optional.empty(),
        Members.member(
            SELF, "00", "https://a.example", InstanceStatus.ACTIVE, true, VersionStatus.ENROLLED));

    assertTickEndsClosed(Reason.TEE_KEY_MISMATCH);
  }

  @Test
  void unreachableChainLeavesAnOpenGateToItsLease() {
    serveWith(1);
    chain.fault = new ChainException("refused", null);
    time.advance(LEASE.minusSeconds(1));
    assertTickEndsOpen();
    time.advance(Duration.ofSeconds(1));

    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
    chain.fault = null;
    assertTickEndsOpen();
  }

  @Test
  void unreachableTeeLeavesAnOpenGateToItsLease() {
    serveWith(1);
    tee.unreachable = true;
    assertTickEndsOpen();
    time.advance(LEASE);

    assertClosed(gate, Reason.TEE_UNREACHABLE);
  }

  @Test
  void teeThatCameBackWithOtherKeysClosesTheGateAtOnce() {
    serveWith(1);
    for (TeeIdentity other :
        List.of(new TeeIdentity(SELF, OTHER_KEY), new TeeIdentity(OTHER, KEY))) {
      tee.replacedBy = other;
      assertTickEndsClosed(Reason.TEE_KEY_MISMATCH);
      tee.replacedBy = null;
      assertTickEndsOpen();
    }
  }

  @Test
  void tickThatWasGivenUpChangesNothingAnyMore() {
    Gate.Control[] control = {gate.takeControl()};
    chain.whileReading = gate::takeControl;

    TickReport report = tick.run(1, control[0]);

    assertThat(report.steps()).hasSize(1);
    assertThat(report.steps().get(0).outcome()).isEqualTo(Outcome.FAILED);
    assertThat(order).doesNotContain("discovered 0");
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void ownSecretIsKeptAlthoughAnotherCameFirstSinceTheChainMayTurnAround() {
    run();
    SecretHash own = chain.submitted.get(0);
    peersSecret = TestSecrets.secret(9);
    chain.shows(hash(9), OWN, PEER);
    assertTickEndsServing(9);
    peersSecret = null;
    chain.shows(Optional.of(own), OWN, PEER);

    run();

    assertThat(gate.serving().secret().hash()).isEqualTo(own);
    assertThat(holder.status().origin()).isEqualTo(Origin.GENERATED);
  }

  @Test
  void nodeThatCantPayForItsHashLetsOthersBeTheFirst() {
    chain.submission = new Submission(Submission.State.UNPAYABLE, "", "the wallet has no funds");

    assertTickEndsClosed(Reason.HASH_REFUSED);
    assertThat(holder.status().isInitialized()).isFalse();
    run();
    assertThat(chain.submitted).hasSize(2).containsOnly(chain.submitted.get(0));
  }

  @Test
  void leaseCountsFromTheStartOfTheTickNotFromItsEnd() {
    seedAndShow(1);
    chain.whileReading = () -> time.advance(Duration.ofSeconds(20));
    run();

    time.advance(LEASE.minusSeconds(20));

    assertClosed(gate, Reason.LEASE_EXPIRED);
  }

  @Test
  void anUnexpectedFaultIsReportedAndTheNextTickGoesOn() {
    seedAndShow(1);
    chain.fault = new IllegalStateException("a bug");

    TickReport report = run();

    assertClosed(gate, Reason.INTERNAL_ERROR);
    assertThat(report.steps().get(0).detail()).doesNotContain("a bug");
    chain.fault = null;
    assertTickEndsOpen();
  }

  @Test
  void failedPushLeavesTheGateOpen() {
    seedAndShow(1);
    pushFault = new IllegalStateException("push");

    TickReport report = run();

    assertOpen(gate);
    assertThat(report.steps().get(4).outcome()).isEqualTo(Outcome.FAILED);
  }

  @Test
  void missingDataKeepsTheGateClosed() {
    seedAndShow(1);
    missingData = Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, "no peer gave a snapshot"));

    assertTickEndsClosed(Reason.AWAITING_SNAPSHOT);

    missingData = Optional.empty();
    assertTickEndsOpen();
  }

  @Test
  void closedNodeLetsPeersInWhileItsSecretIsVerified() {
    seedAndShow(1);
    missingData = Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, "no peer gave a snapshot"));
    assertThatThrownBy(gate::enterAsPeer).hasMessageContaining("starting");

    run();

    assertThat(gate.enterAsPeer().secret().hash()).isEqualTo(TestSecrets.secret(1).hash());
    assertThatThrownBy(gate::enter).hasMessageContaining("awaiting_snapshot");
    time.advance(LEASE);
    assertThatThrownBy(gate::enterAsPeer).hasMessageContaining("awaiting_snapshot");
  }

  @Test
  void closedNodeLetsNoPeerInOnceItsSecretIsNotTheChains() {
    seedAndShow(1);
    missingData = Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, "no peer gave a snapshot"));
    run();
    chain.shows(hash(2), OWN);

    run();

    assertThatThrownBy(gate::enterAsPeer).hasMessageContaining("secret_lost");
  }

  @Test
  void nodeNamesAHolderThatDoesNotSetItsHash() {
    holderElsewhere = Optional.of(OTHER);
    chain.shows(Optional.empty(), OWN, PEER);
    assertTickEndsClosed(Reason.AWAITING_BOOTSTRAP);
    assertThat(detail()).contains("https://peer.example", OTHER.address(), "has to set its hash");

    time.advance(Duration.ofMinutes(3));
    assertTickEndsClosed(Reason.AWAITING_HOLDER);
    assertThat(detail()).contains("https://peer.example", OTHER.address(), "for 3 minutes", "stop");
    holderElsewhere = Optional.empty();
    assertTickEndsClosed(Reason.AWAITING_CHAIN);
  }

  @Test
  void nodeNamesAHolderThatCannotSetItsHashAtOnce() {
    holderElsewhere = Optional.of(OTHER);
    Member deprecated =
        Members.member(
            OTHER,
            OTHER_KEY.hex(),
            "https://peer.example",
            InstanceStatus.ACTIVE,
            true,
            VersionStatus.DEPRECATED);
    chain.shows(Optional.empty(), OWN, deprecated);

    assertTickEndsClosed(Reason.AWAITING_HOLDER);
    assertThat(detail()).contains("https://peer.example", "can't set its hash");
  }

  private String detail() {
    return ((Unavailable) gate.state()).detail();
  }

  @Test
  void nodeWhoseClockIsWrongIsClosedUntilItIsRight() {
    seedAndShow(1);
    clockFault = Optional.of("this node's clock is 600 s ahead");
    assertTickEndsClosed(Reason.CLOCK_SKEW);
    assertThat(gate.enterAsPeer().secret().hash()).isEqualTo(TestSecrets.secret(1).hash());
    assertThat(order).doesNotContain("catch up, closed", "push, closed");

    clockFault = Optional.empty();
    assertTickEndsOpen();
  }

  @Test
  void nodeGeneratesAndSubmitsOneSecretAndWaitsForTheChainToShowIt() {
    run();
    assertTickEndsClosed(Reason.AWAITING_CHAIN);
    assertThat(holder.status().origin()).isEqualTo(Origin.GENERATED);
    assertThat(chain.submitted).hasSize(2).containsOnly(chain.submitted.get(0));

    chain.shows(Optional.of(chain.submitted.get(0)), OWN);
    assertTickEndsOpen();
  }

  @Test
  void nodeThatMayNotGenerateWaits() {
    mayGenerate = false;
    build();

    assertTickEndsClosed(Reason.AWAITING_BOOTSTRAP);
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void nothingIsGeneratedWhileAReachablePeerHoldsASecret() {
    holderElsewhere = Optional.of(OTHER);
    chain.shows(Optional.empty(), OWN, PEER);

    assertTickEndsClosed(Reason.AWAITING_BOOTSTRAP);
    assertThat(holder.status().isInitialized()).isFalse();
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void seededNodeSubmitsItsSecretsHash() {
    holder = MasterSecretHolder.seeded(TestSecrets.secret(5));
    holderElsewhere = Optional.of(OTHER);
    build();

    assertTickEndsClosed(Reason.AWAITING_CHAIN);
    assertThat(chain.submitted).containsExactly(TestSecrets.secret(5).hash());
  }

  @Test
  void deprecatedNodeNeverSubmitsAndNeverGenerates() {
    seed(5);
    chain.shows(Optional.empty(), own(InstanceStatus.ACTIVE, true, VersionStatus.DEPRECATED));

    assertTickEndsClosed(Reason.AWAITING_BOOTSTRAP);
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void deprecatedNodeServesOnceTheChainShowsItsSecret() {
    seed(5);
    chain.shows(hash(5), own(InstanceStatus.ACTIVE, true, VersionStatus.DEPRECATED));

    assertTickEndsOpen();
  }

  @Test
  void refusedHashIsReportedWithTheContractsReason() {
    chain.submission = new Submission(Submission.State.REVERTED, "", "NotAuthorizedToSetHash()");

    assertTickEndsClosed(Reason.HASH_REFUSED);
    assertThat(detail()).contains("NotAuthorizedToSetHash");
  }

  @Test
  void chainThatCantTakeTheHashIsADoubtNotAFault() {
    chain.submitFault = new ChainException("refused", null);

    assertTickEndsClosed(Reason.CHAIN_UNREACHABLE);
    assertThat(holder.status().origin()).isEqualTo(Origin.GENERATED);
  }

  @Test
  void loserOfTheBootstrapRaceTakesTheWinnersSecret() {
    run();
    peersSecret = TestSecrets.secret(9);
    chain.shows(hash(9), OWN, PEER);

    assertTickEndsServing(9);
    assertThat(holder.status().origin()).isEqualTo(Origin.SYNCED);
    assertThat(holder.status().syncedFrom()).contains(OTHER);
  }

  @Test
  void secretThatNeverMatchesKeepsTheGateClosed() {
    peersSecret = TestSecrets.secret(8);
    chain.shows(hash(9), OWN, PEER);

    run();
    assertTickEndsClosed(Reason.SECRET_LOST);
    assertThat(holder.status().isInitialized()).isFalse();
  }

  @Test
  void secretThatAPeerSaysItHasAndDoesNotGiveIsNotLost() {
    reportsSecret = peer -> peer.wallet().equals(OTHER);
    build();
    chain.shows(hash(9), OWN, PEER);

    assertTickEndsClosed(Reason.SECRET_UNAVAILABLE);
  }

  @Test
  void settingThatKeepsTheNodeFromEveryMemberIsNamed() {
    mayConnectToPrivate = false;
    build();
    Member near = Members.member(OTHER, OTHER_KEY, "https://10.0.0.2");
    for (Optional<SecretHash> seen : List.of(Optional.<SecretHash>empty(), hash(9))) {
      chain.shows(seen, OWN, near);
      assertTickEndsClosed(Reason.PEERS_NOT_ALLOWED);
      assertThat(gate.state().toString()).contains("of 1: ", "KMS_ALLOW_PRIVATE_PEERS is false");
    }

    // One whose name leads to such an address is known by the attempt to ask it.
    peersFault = PeerException.notAllowed("its host leads to a private address");
    chain.shows(hash(9), OWN, near, Members.member(Members.wallet(3), KEY, "https://b.example"));
    assertTickEndsClosed(Reason.PEERS_NOT_ALLOWED);

    peersFault = new PeerException(PeerException.Fault.UNREACHABLE, "it is off");
    assertTickEndsClosed(Reason.SECRET_UNAVAILABLE);
  }

  @Test
  void seededNodeWithAnotherSecretThanTheChainsFetchesTheRightOne() {
    seed(5);
    peersSecret = TestSecrets.secret(9);
    chain.shows(hash(9), OWN, PEER);

    assertTickEndsServing(9);
  }

  @Test
  void nodeWithoutPeersAndWithoutSecretStaysClosedOnceAHashIsSet() {
    chain.shows(hash(9), OWN);

    assertTickEndsClosed(Reason.SECRET_LOST);
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void resetHashClosesTheGateAndTheSameSecretIsSubmittedAgain() {
    serveWith(1);
    chain.shows(Optional.empty(), OWN);

    assertTickEndsClosed(Reason.AWAITING_CHAIN);
    assertThat(chain.submitted).containsExactly(TestSecrets.secret(1).hash());
    chain.shows(hash(1), OWN);
    assertTickEndsOpen();
  }

  @Test
  void hashThatChangesUnderAServingNodeClosesIt() {
    serveWith(1);
    chain.shows(hash(2), OWN);

    assertTickEndsClosed(Reason.SECRET_LOST);
  }

  @Test
  void gateIsClosedToTheOldSecretBeforeTheDataOfANewOneIsTaken() {
    serveWith(1);
    peersSecret = TestSecrets.secret(2);
    chain.shows(hash(2), OWN, PEER);
    order.clear();

    run();

    assertThat(order).containsExactly("read", "discovered 1", "catch up, closed", "push, open");
    assertThat(gate.serving().secret().hash()).isEqualTo(TestSecrets.secret(2).hash());
  }

  @Test
  void drainedNodeLetsPeersInWithTheNewSecretOnly() {
    serveWith(1);
    gate.drain();
    peersSecret = TestSecrets.secret(2);
    chain.shows(hash(2), OWN, PEER);
    missingData = Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, "no peer gave a snapshot"));

    run();

    assertThat(gate.enterAsPeer().secret().hash()).isEqualTo(TestSecrets.secret(2).hash());
    assertClosed(gate, Reason.AWAITING_SNAPSHOT);
  }

  @Test
  void tickThatWasGivenUpTakesNoData() {
    serveWith(1);
    peersSecret = TestSecrets.secret(2);
    chain.shows(hash(2), OWN, PEER);
    whileFetching = gate::takeControl;
    order.clear();

    run();

    assertThat(order).containsExactly("read", "discovered 1");
    assertThat(gate.serving().secret().hash()).isEqualTo(TestSecrets.secret(1).hash());
  }

  @Test
  void secretThatWasSealedOpensTheNodeAfterARestartWithoutAnyPeer(@TempDir Path directory) {
    sealSecretsIn(directory);
    serveWith(1);

    restart();
    assertTickEndsServing(1);
    assertThat(holder.status().origin()).isEqualTo(Origin.RECOVERED);
  }

  @Test
  void sealedSecretThatIsNotTheChainsIsNotServedButOfferedAfterAReset(@TempDir Path directory) {
    sealSecretsIn(directory);
    mayGenerate = false;
    serveWith(1);

    restart();
    chain.shows(hash(2), OWN);
    assertTickEndsClosed(Reason.SECRET_LOST);
    chain.shows(Optional.empty(), OWN);
    run();
    assertThat(chain.submitted).containsExactly(TestSecrets.secret(1).hash());

    chain.shows(hash(1), OWN);
    assertTickEndsOpen();
  }

  @Test
  void restartedNodeOffersTheSecretThatItServedWithAndMakesNoOther(@TempDir Path directory) {
    sealSecretsIn(directory);
    serveWith(1);
    serveWith(2);
    serveWith(1);

    restart();
    chain.shows(Optional.empty(), OWN);
    run();
    run();

    assertThat(chain.submitted).hasSize(2).containsOnly(TestSecrets.secret(1).hash());
    chain.shows(hash(1), OWN);
    assertTickEndsOpen();
    assertThat(holder.status().origin()).isEqualTo(Origin.RECOVERED);
  }

  @Test
  void restartedNodeThatCantPayOffersItsFormerSecretAgainAndAgain(@TempDir Path directory) {
    sealSecretsIn(directory);
    serveWith(1);
    restart();
    chain.shows(Optional.empty(), OWN);
    chain.submission = new Submission(Submission.State.UNPAYABLE, "", "the wallet has no funds");

    assertTickEndsClosed(Reason.HASH_REFUSED);
    assertThat(holder.status().isInitialized()).isTrue();
    run();
    assertThat(chain.submitted).hasSize(2).containsOnly(TestSecrets.secret(1).hash());
  }

  @Test
  void recoveredSecretWhoseHashIsGoneFromTheChainIsOfferedUntilItIsThere() {
    mayGenerate = false;
    build();
    assertThat(holder.recovered(TestSecrets.secret(1), TestSecrets.secret(1).hash())).isTrue();
    chain.submission = new Submission(Submission.State.UNPAYABLE, "", "the wallet has no funds");

    run();
    run();

    assertThat(chain.submitted).hasSize(2).containsOnly(TestSecrets.secret(1).hash());
  }

  @Test
  void noSecretIsMadeWhileTheFormerOnesCantBeRead(@TempDir Path directory) throws Exception {
    Path keystore = directory.resolve("keys.p12");
    tee.sealedSecrets = Optional.of(new SealedSecretFile(keystore, "password"));
    serveWith(1);
    tee.sealedSecrets = Optional.of(new SealedSecretFile(keystore, "another password"));
    time.advance(LEASE);
    restart();
    chain.shows(Optional.empty(), OWN);

    run();

    assertThat(detail()).contains("KMS_KEYSTORE_PASSWORD");
    assertThat(chain.submitted).isEmpty();
    assertThat(holder.status().isInitialized()).isFalse();
  }

  @Test
  void servingNodeStaysOpenIfItsSecretsFileBreaks(@TempDir Path directory) throws Exception {
    sealSecretsIn(directory);
    serveWith(1);
    Files.delete(directory.resolve("keys.p12.secrets"));
    Files.createDirectory(directory.resolve("keys.p12.secrets"));

    assertTickEndsOpen();
  }

  @Test
  void nodeStaysClosedUntilItsUnreadableSecretsFileIsMovedAway(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("keys.p12.secrets");
    sealSecretsIn(directory);
    Files.write(file, new byte[0]);
    seedAndShow(1);
    assertTickEndsClosed(Reason.SECRET_UNREADABLE);

    Files.delete(file);
    Files.createSymbolicLink(file, directory.resolve("volume-that-is-not-mounted"));
    assertTickEndsClosed(Reason.SECRET_UNREADABLE);

    Files.delete(file);
    assertTickEndsOpen();
  }

  @Test
  void staleSeedIsNotOfferedInPlaceOfTheServedSecret(@TempDir Path directory) {
    sealSecretsIn(directory);
    serveWith(1);
    seed(5);
    chain.shows(Optional.empty(), OWN);

    run();

    assertThat(chain.submitted).containsExactly(TestSecrets.secret(1).hash());
  }

  private void build() {
    SecretContinuity continuity =
        TestSecrets.continuity(holder, tee.sealedSecrets(), mayGenerate, time);
    SecretBootstrap bootstrap =
        new SecretBootstrap(
            holder,
            tee,
            chain,
            continuity,
            members -> Map.of(OTHER, statusOfOther()),
            TestHandovers.off().origins(),
            time);
    SecretFetch fetch =
        TestSecrets.fetch(
            ScriptedPeers.answering((peer, body, mac, deadline) -> answer(body)),
            time,
            Duration.ofSeconds(5));
    UrlPolicy policy = new UrlPolicy(true, mayConnectToPrivate);
    PeerCache peers =
        new PeerCache(() -> SELF, Members.KMS, policy, time, time, Duration.ofSeconds(30));
    MasterSecretReconciler reconciler =
        new MasterSecretReconciler(
            holder, bootstrap, continuity, fetch, reportsSecret, new NoCustody(), new NoRotation());
    NodeTick.Parts parts =
        steps(reconciler).with(chain, tee, peers, (block, members) -> clockFault);
    tick = new NodeTick(parts, LEASE, time, time);
  }

  private RecordedSteps steps(MasterSecretReconciler reconciler) {
    return new RecordedSteps(reconciler::check) {
      private boolean hasHandedOver;

      @Override
      public void handOverRecords() {
        hasHandedOver = true;
        order.add("removed, " + gateWord());
      }

      @Override
      public void noteAbsence(PeerSet members) {
        if (!hasHandedOver) {
          order.add("still removed, " + gateWord());
        }
        hasHandedOver = false;
      }

      @Override
      public void probePeers(PeerSet members) {
        order.add("discovered " + members.peers().size());
      }

      @Override
      public Optional<NotReady> catchUp(
          VerifiedSecret secret, PeerSet members, Optional<NotReady> missing, TickGuard guard) {
        order.add("catch up, " + gateWord());
        return missingData;
      }

      @Override
      public String pushDeltas(VerifiedSecret secret, PeerSet members, TickGuard guard) {
        order.add("push, " + gateWord());
        if (pushFault != null) {
          throw pushFault;
        }
        return "";
      }
    };
  }

  private PeerStatus statusOfOther() {
    SecretState state =
        holderElsewhere.isPresent() ? SecretState.SEEDED : SecretState.UNINITIALIZED;
    return ReportedStatus.serving(false).secret(state).status();
  }

  private void restart() {
    holder = new MasterSecretHolder();
    build();
  }

  private void seed(int fill) {
    holder = MasterSecretHolder.seeded(TestSecrets.secret(fill));
    build();
  }

  private void sealSecretsIn(Path directory) {
    tee.sealedSecrets =
        Optional.of(new SealedSecretFile(directory.resolve("keys.p12"), "password"));
  }

  private void serveWith(int fill) {
    seedAndShow(fill);
    assertTickEndsOpen();
  }

  private void seedAndShow(int fill) {
    seed(fill);
    chain.shows(hash(fill), OWN);
  }

  private TickReport run() {
    return tick.run(1, gate.takeControl());
  }

  private void assertTickEndsOpen() {
    run();
    assertOpen(gate);
  }

  private void assertTickEndsServing(int fill) {
    run();
    assertThat(gate.serving().secret().hash()).isEqualTo(TestSecrets.secret(fill).hash());
  }

  private void assertTickEndsClosed(Reason reason) {
    run();
    assertClosed(gate, reason);
  }

  private String gateWord() {
    return gate.state() instanceof Serving ? "open" : "closed";
  }

  private CompletableFuture<JsonNode> answer(ObjectNode body) {
    whileFetching.run();
    if (peersFault != null) {
      return CompletableFuture.failedFuture(peersFault);
    }
    if (peersSecret == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }
    return CompletableFuture.completedFuture(TestSecrets.sealedAnswer(body, peersSecret));
  }

  private static Member own(InstanceStatus status, boolean zkVerified, VersionStatus version) {
    return Members.member(SELF, KEY.hex(), "https://self.example", status, zkVerified, version);
  }

  private static Optional<SecretHash> hash(int fill) {
    return Optional.of(TestSecrets.secret(fill).hash());
  }
}
