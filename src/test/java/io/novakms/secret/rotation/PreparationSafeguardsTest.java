package io.novakms.secret.rotation;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.message.CandidateState;
import io.novakms.message.HybridStanding;
import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerKind;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.registry.rpc.ChainException;
import io.novakms.secret.SecretCluster;
import io.novakms.secret.SecretNode;
import io.novakms.secret.TestGenerations;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The conditions of an operator's steps. Each test breaks one in a cluster that could rotate. */
class PreparationSafeguardsTest {
  private static final SecretHash OLD = RotatedSecrets.of(1).hash();
  private static final KmsConfig.Custody FORMER_KEYS = new TestCustodians().twoOfThree();
  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("current");

  private final SecretCluster cluster = new SecretCluster();
  private final SecretNode first = cluster.joinServing(RotatedSecrets.of(1));
  private final SecretNode second = cluster.joinServing(RotatedSecrets.of(1));

  @Test
  void commitIsAllowedOnlyOnceEveryMemberHasPrepared() {
    assertThat(first.rotations.check().problems()).isEmpty();
    assertCommitProblem("no prepared rotation");
    SecretHash candidate = first.rotations.prepare().candidate().hash();
    assertThat(first.rotations.check().prepared()).isEmpty();

    second.drops = step("confirm");
    assertRefused(() -> first.rotations.confirm(candidate), "no response in time");
    assertCommitProblem(second.wallet + " has not prepared");

    second.drops = request -> false;
    first.rotations.confirm(candidate);
    assertThat(first.rotations.check().commitProblems()).isEmpty();
    assertThat(first.rotations.check().prepared()).contains(candidate);
  }

  @Test
  void memberWithoutRequireIsNamed() {
    first.hybrid = Optional.of(new HybridStanding(true, Map.of()));

    assertThat(first.rotations.check().exposures())
        .singleElement()
        .asString()
        .contains(second.wallet + " would give the new generation to native nodes");
  }

  @Test
  void appThatCalledAnyMemberWithoutAChannelIsNamedOnceWithItsInstances() {
    Wallet one = Wallet.parse("0x" + "01".repeat(20));
    Wallet other = Wallet.parse("0x" + "02".repeat(20));
    first.hybrid = Optional.of(new HybridStanding(true, Map.of(AppId.of(7), List.of(one))));
    second.hybrid =
        Optional.of(
            new HybridStanding(
                true, Map.of(AppId.of(7), List.of(other, one), AppId.of(8), List.of())));

    RotationCheck check = first.rotations.check();

    assertThat(check.exposures())
        .map(text -> text.substring(0, text.indexOf(", which")))
        .containsExactly(
            "app 7 has recently called without a channel from " + one + ", " + other,
            "app 8 has recently called without a channel");
    assertThat(check.problems()).isEmpty();
  }

  @Test
  void exposurePreventsOnlyAPreparationThatHasNotAcceptedIt() {
    assertRefused(first.rotations::prepareUnlessExposed, "under P-384 alone");
    assertRefused(first.rotations::prepareUnlessExposed, "--accept-exposure");

    assertThat(first.rotations.prepare().candidate().generation()).isOne();
  }

  @Test
  void clusterWithoutAnExposureNeedsNoConsent() {
    first.hybrid = Optional.of(new HybridStanding(true, Map.of()));
    second.hybrid = first.hybrid;

    assertThat(first.rotations.prepareUnlessExposed().candidate().generation()).isOne();
  }

  @Test
  void silentMemberPreventsTheCommit() {
    first.prepareRotation();
    second.drops = step("status");

    assertCommitProblem(second.wallet + " did not answer");
  }

  @Test
  void memberWithAnUnknownRecordPreventsARotation() {
    cluster.hideRecord(second.wallet);

    assertNoCandidateIsCreated(second.wallet + " did not answer");
  }

  @Test
  void nativeMemberPreventsARotation() {
    second.kind = PeerKind.NATIVE;

    assertNoCandidateIsCreated("does not support rotation");
  }

  @Test
  void allMembersMustHaveTheSameCustodians() {
    first.custodians = new TestCustodians().twoOfThree();
    first.restart();
    assertNoCandidateIsCreated(second.wallet + " has other custodians");

    second.custodians = first.custodians;
    second.restart();
    second.tick();
    Proposal proposal = first.rotations.prepare();
    assertThat(proposal.custodyFile().orElseThrow().cluster().secretHash())
        .isEqualTo(proposal.candidate().hash());
    first.tickAt(proposal.candidate().hash());
    assertThat(first.custody.file()).isEqualTo(proposal.custodyFile());
  }

  @ParameterizedTest
  @CsvSource({"STOPPED, ENROLLED", "ACTIVE, DEPRECATED"})
  void outsiderPreventsARotationWhileItCouldSetTheHash(
      InstanceStatus status, VersionStatus version) {
    Wallet outsider = Members.wallet(9);
    cluster.register(outsider, InstanceStatus.ACTIVE, false, VersionStatus.ENROLLED);
    assertNoCandidateIsCreated(outsider + " is not a member");

    cluster.register(outsider, status, false, version);
    assertThat(first.rotations.check().problems()).isEmpty();
  }

  @Test
  void oneMemberMustBeAbleToPayForTheHash() {
    first.whyUnpayable = payer -> Optional.of("no ether");
    assertNoCandidateIsCreated("no member can pay");
    first.whyUnpayable =
        payer -> {
          throw new ChainException("no response", null);
        };
    assertNoCandidateIsCreated("balances could not be read");

    first.whyUnpayable = payer -> Optional.of("no ether").filter(why -> payer.equals(first.wallet));
    assertThat(first.rotations.check().problems()).isEmpty();
  }

  @Test
  void oneMemberMustRunAnEnrolledVersion() {
    cluster.register(first.wallet, InstanceStatus.ACTIVE, true, VersionStatus.DEPRECATED);
    assertThat(first.rotations.check().problems()).isEmpty();

    cluster.register(second.wallet, InstanceStatus.ACTIVE, true, VersionStatus.DEPRECATED);
    assertNoCandidateIsCreated("none runs an ENROLLED version");
  }

  @Test
  void lastGenerationIsNotRotated() {
    first.receive(TestGenerations.secret(MasterSecret.MAX_GENERATION - 1));
    assertThat(first.rotations.check().problems()).isEmpty();

    first.receive(TestGenerations.secret(MasterSecret.MAX_GENERATION));
    assertNoCandidateIsCreated("generation 63");
  }

  @ParameterizedTest
  @CsvSource({"1000, false", "1001, true"})
  void numberOfMembersHasALimit(int members, boolean isTooLarge) {
    cluster.chain.unknown =
        IntStream.rangeClosed(3, members).mapToObj(Members::wallet).collect(Collectors.toSet());

    assertThat(
            first.rotations.check().problems().contains("a rotation supports at most 1000 members"))
        .isEqualTo(isTooLarge);
  }

  @Test
  void candidateOfAnotherMemberPreventsARotation() {
    cluster.remove(first.wallet);
    second.rotations.prepare();
    cluster.register(first.wallet, InstanceStatus.ACTIVE, true, VersionStatus.ENROLLED);

    assertNoCandidateIsCreated(second.wallet + " holds another candidate");
    assertThat(first.rotations.abort()).isEmpty();
    assertThat(first.rotations.check().problems()).isEmpty();
  }

  @Test
  void memberThatJoinedAfterThePreparationPreventsTheCommit() {
    first.prepareRotation();
    SecretNode late = cluster.joinServing(RotatedSecrets.of(1));

    assertCommitProblem(late.wallet + " joined after");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KMS_PEER_PREDECESSORS", "KMS_PEER_REFUSED"})
  void memberWithAnExcludedImagePreventsARotationButNotAnAbort(String setting) {
    String older = EnclaveImage.named("older").measurement().toString();
    moveIntoEnclave(first, "require", setting, older);
    second.status.putObject("attestation").put("measurement", IMAGE.measurement().toString());
    assertThat(first.rotations.check().problems()).isEmpty();

    second.status.putObject("attestation").put("measurement", older);
    assertNoCandidateIsCreated("must not get the new generation");
    assertThat(first.rotations.abort()).isEmpty();
  }

  @Test
  void memberThatRequiresAttestationTakesNoCandidateWithoutIt() {
    moveIntoEnclave(second, "require");

    assertRefused(first.rotations::prepare, "do not allow each other's images");
    assertThat(state(second)).isEmpty();
  }

  @Test
  void candidateFromAnEnclaveHasAnOriginRecordThatNamesTheCurrentSecret() {
    cluster.remove(second.wallet);
    moveIntoEnclave(first, "observe");
    first.receive(RotatedSecrets.of(1, 2));

    assertThat(first.rotations.prepare().origins())
        .extracting(origin -> origin.statement().previous())
        .containsExactly(Optional.of(first.served().hash()));
  }

  @Test
  void candidateThatCannotBeStoredIsNotHandedOut() {
    first.keystore.setFull(true);

    assertNoCandidateIsCreated("could not store the candidate");
    assertThat(state(second)).isEmpty();
  }

  @Test
  void newCandidateIsCancelledEverywhereIfOneMemberDoesNotTakeIt() {
    cluster.joinServing(RotatedSecrets.of(1)).drops = step("hold");

    assertRefused(first.rotations::prepare, "did not answer");
    assertThat(state(first)).contains(CandidateState.CANCELLED);
    assertThat(state(second)).contains(CandidateState.CANCELLED);
  }

  @Test
  void failedRepetitionDoesNotCancelAPreparedRotation() {
    SecretHash candidate = first.prepareRotation();
    second.drops = step("hold");

    assertRefused(first.rotations::prepare, "did not answer");
    assertThat(second.offerAfterReset()).contains(candidate);
  }

  @Test
  void onlyTheNodeThatHandedOutTheCustodyFileConfirms() {
    SecretHash candidate = first.rotations.prepare().candidate().hash();

    assertRefused(() -> second.rotations.confirm(candidate), "has not handed out");
    assertThat(state(first)).contains(CandidateState.HELD);

    assertThat(second.prepareRotation()).isEqualTo(candidate);
  }

  @Test
  void nodeThatHasCancelledDoesNotConfirmToAMemberThatMissedIt() {
    SecretHash candidate = first.rotations.prepare().candidate().hash();
    second.drops = step("cancel");
    assertThat(first.rotations.abort()).singleElement().asString().contains("did not answer");

    assertRefused(() -> first.rotations.confirm(candidate), "has cancelled");
    assertThat(second.offerAfterReset()).contains(OLD);
  }

  @Test
  void rotationCannotBeAbortedOnceTheHashIsReset() {
    SecretHash candidate = first.prepareRotation();
    cluster.chain.hash = Optional.empty();
    assertRefused(first.rotations::abort, "the hash on the chain was reset");

    cluster.chain.hash = Optional.of(candidate);
    cluster.chain.hashAwaits = Optional.of("two more blocks");
    assertRefused(first.rotations::abort, "not final yet");
    assertThat(state(second)).contains(CandidateState.PREPARED);
  }

  @Test
  void nodeWithoutTheChainsSecretStartsNoRotation() {
    cluster.chain.hash = Optional.of(RotatedSecrets.of(9).hash());

    assertNoCandidateIsCreated("has not verified its master secret");
  }

  @Test
  void stepWaitsTwentySecondsForAFreshViewOfTheChain() {
    first.failingTicks = 19;
    assertThat(first.rotations.check().problems()).isEmpty();

    first.failingTicks = 20;
    assertRefusedAs(Kind.UNAVAILABLE, first.rotations::prepare);
  }

  @Test
  void interruptedStepFailsAndKeepsTheInterrupt() {
    second.drops = step("status");
    Thread.currentThread().interrupt();
    try {
      assertRefusedAs(Kind.UNAVAILABLE, first.rotations::prepare);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  private void assertNoCandidateIsCreated(String why) {
    assertRefused(first.rotations::prepare, why);
    assertThat(state(first)).isEmpty();
  }

  private void assertCommitProblem(String why) {
    assertThat(first.rotations.check().commitProblems()).singleElement().asString().contains(why);
  }

  private static void assertRefused(ThrowingCallable step, String why) {
    assertThatThrownBy(step).isInstanceOf(RotationRefusedException.class).hasMessageContaining(why);
  }

  private static void moveIntoEnclave(SecretNode node, String mode, String... settings) {
    Tee tee = new TestEnclave(TeeKeys.generate(CryptoProviders.available()), NITRO, IMAGE);
    node.handovers = TestHandovers.of(mode, NITRO, tee, settings);
    node.restart();
    node.tick();
  }

  private static Predicate<JsonNode> step(String action) {
    return request -> request.path("action").asString().equals(action);
  }

  private static Optional<CandidateState> state(SecretNode node) {
    return node.rotations.status().candidate().map(Candidate::state);
  }
}
