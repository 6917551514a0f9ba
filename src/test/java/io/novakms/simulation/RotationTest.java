package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.OPENS_EMPTY;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.admin.AdminOperation;
import io.novakms.message.CandidateState;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.rotation.Candidate;
import io.novakms.secret.rotation.Proposal;
import io.novakms.secret.rotation.RotationRefusedException;
import io.novakms.secret.rotation.Rotations;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Single scenes of a rotation, in a simulated cluster. */
@Tag("ci")
class RotationTest {

  private ChangingCluster cluster;
  private Rotator rotator;
  private Machine first;
  private Machine second;
  private Machine third;
  private SecretHash old;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void rotationAddsKeysAndKeepsOldKeysDataAndIncarnations() {
    start(Map.of());
    String oldKey = rotator.derive(first, 0);
    List<UUID> memories = cluster.members().stream().map(Machine::memory).toList();
    assertThat(cluster.put(first, "before", "x", false).isOk()).isTrue();
    assertThat(rotator.tryDerive(first, 1).status()).isEqualTo(400);

    rotator.rotate(first);
    String newKey = rotator.derive(second, 1);
    rotator.rotate(third);

    assertThat(newKey).isNotEqualTo(oldKey);
    for (Machine node : cluster.members()) {
      assertThat(rotator.derive(node, 0)).isEqualTo(oldKey);
      assertThat(rotator.derive(node, 1)).isEqualTo(newKey);
      assertThat(cluster.get(node, "before", false).isOk()).isTrue();
      assertThat(node.node().rotations().status().generation()).hasValue(2);
      assertThat(Rotator.candidate(node)).isEmpty();
    }
    assertThat(cluster.members()).map(Machine::memory).isEqualTo(memories);
  }

  @Test
  void nodePreparesInSpiteOfAnExposureOnlyIfItIsToldTo() {
    start(Map.of());
    rotator.derive(second, 0);
    Remedies operator = new Remedies(cluster);

    assertThatThrownBy(() -> operator.run(first, AdminOperation.ROTATE_PREPARE))
        .hasMessageContainingAll("app 2 has recently called", "prepareExposedRotation");
    assertThat(Rotator.candidate(first)).isEmpty();

    operator.run(first, AdminOperation.ROTATE_PREPARE_EXPOSED);
    assertThat(Rotator.candidate(first)).isPresent();
  }

  @Test
  void gatesAreClosedOnlyForTheBlocksThatTheChainNeedsWhateverTheTickInterval() {
    start(Map.of("KMS_NODE_TICK_SECONDS", "120"));
    SecretHash candidate = rotator.prepare(first).candidate().hash();

    cluster.nodes().chain().resetHash();
    // One block each for the reset and the new hash, and two until that counts.
    cluster.pass(SimulatedChain.BLOCK.multipliedBy(4).plusSeconds(5));

    assertThat(cluster.members()).allMatch(node -> Rotator.serves(node, candidate));
  }

  @Test
  void prepareNamesEveryUnmetConditionAndCreatesNothing() {
    start(Map.of());
    Machine outsider = cluster.add();
    cluster.nodes().chain().unverify(outsider.wallet());
    DeployedNode nativeNode = cluster.nodes().addLegacyMember();
    third.kill();
    cluster.nodes().chain().members().forEach(cluster.nodes().chain()::spendAll);
    cluster.pass(Rotator.NOTICE);

    assertThatThrownBy(() -> rotator.prepare(first))
        .isInstanceOf(RotationRefusedException.class)
        .hasMessageContaining(third.wallet() + " did not answer")
        .hasMessageContaining(nativeNode.wallet() + " is a native node, which does not support")
        .hasMessageContaining(outsider.wallet() + " is not a member, but could set the hash")
        .hasMessageContaining("no member can pay");
    assertThat(Rotator.candidate(first)).isEmpty();
    assertThat(Rotator.candidate(second)).isEmpty();
  }

  @Test
  void prepareRefusesIfNoMemberRunsAnEnrolledVersion() {
    start(Map.of());
    cluster.nodes().chain().deprecateVersion();
    cluster.pass(SimulatedChain.BLOCK);

    assertThatThrownBy(() -> rotator.prepare(first)).hasMessageContaining("an ENROLLED version");
  }

  @Test
  void prepareAndCommitNameAMemberWithoutSpaceForTheRewrite() {
    start(Map.of());
    third.disk().setFull(true);
    assertThatThrownBy(() -> rotator.prepare(first))
        .hasMessageContainingAll(third.wallet() + " lacks", "MiB in KMS_DATA_DIR");

    third.disk().setFull(false);
    rotator.prepare(first);
    first.disk().setFull(true);

    assertThat(rotator.check(first).commitProblems())
        .singleElement()
        .asString()
        .contains(first.wallet() + " lacks");
    assertThat(rotator.abort(first)).isEmpty();
  }

  @Test
  void rotationThatAReorganizationRemovesNeedsOnlyAnotherReset() {
    start(Map.of());
    SecretHash rotated = rotator.rotate(first);
    cluster.nodes().chain().setHash(old);
    allClose(Reason.SECRET_ROLLED_BACK);

    assertThat(cluster.status(first).at("/node/reason_detail").asString())
        .contains("reset the hash again")
        .doesNotContain("remove the node");
    assertThat(rotator.reset()).isEqualTo(rotated);
  }

  @Test
  void oneMemberWithEtherIsEnough() {
    start(Map.of());
    cluster.nodes().chain().spendAll(first.wallet());
    cluster.nodes().chain().spendAll(second.wallet());

    assertThat(rotator.rotate(first)).isNotEqualTo(old);
  }

  @Test
  void prepareRefusesIfAMemberHasOtherCustodians() {
    Map<String, String> settings = new HashMap<>();
    start(settings);
    settings.putAll(new TestCustodians(3).asSettings());
    Machine other = join();

    assertThatThrownBy(() -> rotator.prepare(first))
        .hasMessageContaining(other.wallet() + " has other custodians");
  }

  @Test
  void savedCustodyFileRecoversTheRotatedSecret() {
    TestCustodians custodians = new TestCustodians(3);
    start(and(custodians.asSettings(), and(NO_JOURNAL, OPENS_EMPTY)));
    Proposal proposal = rotator.prepare(first);
    rotator.awaitServing(rotator.reset());
    String newKey = rotator.derive(first, 1);

    cluster.members().forEach(Machine::kill);
    cluster.members().forEach(Machine::start);
    allClose(Reason.SECRET_LOST);
    cluster.nodes().recover(second, proposal.custodyFile().orElseThrow(), custodians, 1, 3);
    cluster.nodes().becomes(third::isOpen);

    assertThat(rotator.derive(third, 1)).isEqualTo(newKey);
  }

  @Test
  void candidateIsNotOfferedBeforeTheOperatorHasConfirmedIt() {
    start(Map.of());
    SecretHash candidate = rotator.at(first, Rotations::prepare).candidate().hash();

    assertThatThrownBy(
            () ->
                rotator.at(
                    second,
                    rotations -> {
                      rotations.confirm(candidate);
                      return null;
                    }))
        .hasMessageContaining("has not handed out that candidate");
    assertThat(rotator.check(second).commitProblems()).hasSize(3);
    assertThat(rotator.reset()).isEqualTo(old);
  }

  @Test
  void abortedRotationIsNotOfferedAndANewOneHasAnotherCandidate() {
    start(Map.of());
    SecretHash aborted = rotator.prepare(first).candidate().hash();

    assertThat(rotator.abort(second)).isEmpty();
    restartAll();

    assertThat(rotator.reset()).isEqualTo(old);
    rotator.awaitServing(old);
    assertThat(rotator.rotate(first)).isNotIn(old, aborted);
  }

  @Test
  void abortNamesTheMemberThatItDidNotReach() {
    start(Map.of());
    rotator.prepare(first);
    cluster.isolate(List.of(third));

    assertThat(rotator.abort(first)).singleElement().asString().contains(third.wallet().address());
  }

  @Test
  void abortIsRefusedWhileTheHashIsZero() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cluster.nodes().chain().resetHash();
    cluster.nodes().becomes(() -> !first.isOpen());

    assertThatThrownBy(() -> rotator.abort(first)).hasMessageContaining("was reset");
    rotator.awaitServing(candidate);
  }

  @Test
  void cancelledCandidateIsStillServedIfItsHashLands() {
    start(Map.of());
    SecretHash cancelled = rotator.prepare(first).candidate().hash();
    rotator.abort(first);
    restartAll();

    cluster.nodes().chain().setHash(cancelled);
    rotator.awaitServing(cancelled);

    assertThat(rotator.tryDerive(third, 1).isOk()).isTrue();
  }

  @Test
  void recipientThatIsRemovedInTheBlockOfTheResetCancelsTheRotation() {
    start(Map.of());
    rotator.prepare(first);

    cluster.remove(third);

    assertThat(rotator.reset()).isEqualTo(old);
    rotator.awaitServing(old);
    assertThat(Rotator.candidate(first).map(Candidate::state)).contains(CandidateState.CANCELLED);
  }

  @Test
  void rotationCanBeCommittedAgainAfterTheOldHashLandedFirst() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cluster.nodes().chain().resetHash();
    cluster.nodes().becomes(() -> !first.isOpen());
    cluster.nodes().chain().setHash(old);
    rotator.awaitServing(old);

    assertThat(rotator.check(first).commitProblems()).isEmpty();
    assertThat(rotator.reset()).isEqualTo(candidate);
  }

  @Test
  void memberThatMissedThePreparationIsNamedAndFetchesTheNewSecret() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    Machine late = join();

    assertThat(rotator.check(first).commitProblems())
        .singleElement()
        .asString()
        .contains(late.wallet() + " joined after");
    cluster.nodes().chain().spendAll(late.wallet());
    assertThat(rotator.reset()).isEqualTo(candidate);
    rotator.awaitServing(candidate);
  }

  @Test
  void memberThatLostTheCandidateReceivesTheSameOneAgain() {
    start(NO_JOURNAL);
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    third.kill();
    third.start();
    cluster.awaitSettled();

    assertThat(rotator.check(first).commitProblems())
        .singleElement()
        .asString()
        .contains(third.wallet() + " has not prepared");
    assertThat(rotator.rotate(second)).isEqualTo(candidate);
  }

  @Test
  void concurrentPreparationsNeverLeaveTwoCandidates() {
    start(Map.of());
    for (int offsetMs = 0; offsetMs < 150; offsetMs += 15) {
      List<CompletableFuture<Proposal>> calls =
          List.of(beginPrepare(first, 0), beginPrepare(second, offsetMs));
      cluster.nodes().becomes(() -> calls.stream().allMatch(CompletableFuture::isDone));

      assertThat(
              cluster.members().stream()
                  .flatMap(node -> Rotator.candidate(node).stream())
                  .filter(Candidate::isActive)
                  .map(Candidate::hash)
                  .distinct())
          .hasSizeLessThanOrEqualTo(1);
      rotator.abort(third);
    }
    assertThat(rotator.rotate(third)).isNotEqualTo(old);
  }

  @Test
  void preparedRotationSurvivesARestartOfAllNodesAfterTheReset() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cluster.members().forEach(Machine::cutPower);
    cluster.nodes().chain().resetHash();
    cluster.pass(SimulatedChain.BLOCK);

    cluster.members().forEach(Machine::start);
    cluster.nodes().becomes(() -> cluster.nodes().chain().nextHash().isPresent());

    assertThat(rotator.hash()).isEqualTo(candidate);
  }

  @Test
  void membersThatWaitForAnUnreadJournalNameTheNodeAndTheCommand() {
    start(Map.of());
    DataCalls.ok(cluster.put(second, "kept", "x", false));
    rotator.prepare(first);
    cluster.members().forEach(Machine::kill);
    cluster.nodes().chain().resetHash();
    first.forgetSecrets();
    cluster.pass(SimulatedChain.BLOCK);
    cluster.members().forEach(Machine::start);
    cluster.nodes().becomes(() -> second.isOpen() && third.isOpen());
    cluster.pass(Duration.ofMinutes(1));
    assertThat(first.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT)).isTrue();

    assertThat(List.of(cluster.get(second, "kept", true), cluster.get(third, "missing", false)))
        .extracting(AppClient.Reply::message)
        .allSatisfy(
            message ->
                assertThat(message)
                    .contains(
                        first.wallet().address(),
                        "'nova-kms node read-older-journal --node " + first.url() + "'"));

    RotatingCalls.journal(first).readOlderJournal();
    cluster.awaitSettled();
    assertThat(DataCalls.text(cluster.get(second, "kept", true))).isEqualTo("x");
  }

  @Test
  void oldSeedIsNeitherServedNorOfferedAfterARotation() {
    Map<String, String> settings = new HashMap<>();
    settings.put("MASTER_SECRET_HEX", "03".repeat(32));
    start(settings);
    assertThat(old).isEqualTo(TestSecrets.secret(3).hash());
    SecretHash rotated = rotator.rotate(first);

    cluster.members().forEach(Machine::kill);
    cluster.nodes().chain().setHash(old);
    cluster.pass(SimulatedChain.BLOCK);
    cluster.members().forEach(Machine::start);

    allClose(Reason.SECRET_ROLLED_BACK);
    assertThat(rotator.reset()).isEqualTo(rotated);
  }

  @Test
  void cancelledCandidateCannotReplaceALaterRotation() {
    start(Map.of());
    SecretHash cancelled = rotator.prepare(first).candidate().hash();
    rotator.abort(first);
    SecretHash rotated = rotator.prepare(first).candidate().hash();
    third.kill();
    rotator.awaitServing(rotator.reset());

    // The third node missed the rotation, so it accepts the cancelled candidate and hands it out.
    cluster.nodes().chain().setHash(cancelled);
    cluster.pass(SimulatedChain.BLOCK);
    third.start();
    cluster.nodes().becomes(() -> first.isClosedFor(Reason.SECRET_ROLLED_BACK));
    third.kill();

    assertThat(rotator.reset()).isEqualTo(rotated);
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(1, 3, settings);
    rotator = new Rotator(cluster);
    first = cluster.members().get(0);
    second = cluster.members().get(1);
    third = cluster.members().get(2);
    old = rotator.hash();
  }

  private Machine join() {
    Machine added = cluster.add();
    added.start();
    cluster.awaitSettled();
    return added;
  }

  private void restartAll() {
    cluster.members().forEach(Machine::cutPower);
    cluster.members().forEach(Machine::start);
    cluster.awaitSettled();
  }

  private void allClose(Reason reason) {
    cluster
        .nodes()
        .becomes(() -> cluster.members().stream().allMatch(node -> node.isClosedFor(reason)));
  }

  private CompletableFuture<Proposal> beginPrepare(Machine node, int delayMs) {
    return cluster
        .nodes()
        .begin(
            node.process(),
            Duration.ofMillis(delayMs),
            () -> Rotator.prepare(node.node().rotations()));
  }
}
