package io.novakms.secret.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StrictJson;
import io.novakms.disk.TestFiles;
import io.novakms.message.CandidateState;
import io.novakms.message.HybridStanding;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationRequest.Action;
import io.novakms.message.RotationResponse;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.TeeException;
import io.novakms.testing.AuditLines;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.RotatedSecrets;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** One member's side of a rotation, with a giver that may lie and a disk that may fail. */
class RotationMemberTest {
  private static final Wallet SELF = Members.wallet(1);
  private static final Peer GIVER = Members.peer(Members.wallet(2), Members.KEY, "https://kms-2");
  private static final List<Wallet> BOTH = List.of(SELF, GIVER.wallet());
  private static final Member[] RECORDS = {
    Members.member(SELF, Members.KEY, "https://kms-1"), GIVER.member()
  };

  private final ManualTime time = new ManualTime();
  private final AuditLines audit = new AuditLines();
  private final Disk disk = new Disk();
  private final VerifiedSecret own = TestSecrets.verified(1);
  private MasterSecret given = RotatedSecrets.of(1, 2);
  private Candidates candidates;
  private RotationTicks ticks;
  private RotationMember member;

  RotationMemberTest() {
    restart();
  }

  @AfterEach
  void end() {
    audit.close();
  }

  @Test
  void preparedCandidateIsOfferedAlsoAfterARestart() {
    prepare();
    restart();

    assertThat(offer(Members.snapshot(2, Optional.empty(), RECORDS))).contains(given.hash());
  }

  @Test
  void eachChangeIsAuditedOnceWithItsCause() {
    prepare();
    prepare();
    tick(TestSecrets.verified(RotatedSecrets.of(1, 2)));

    assertThat(audit.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("rotation.held", GIVER.wallet().address()),
            line -> assertThat(line).contains("rotation.prepared", given.hash().toString()),
            line -> assertThat(line).contains("rotation.committed", "generation 1"));
    assertThat(disk.candidates).isEmpty();
  }

  @Test
  void refusesCandidateThatIsNotItsOwnSecretPlusOneGeneration() {
    for (MasterSecret wrong :
        List.of(RotatedSecrets.of(9, 2), RotatedSecrets.of(1, 2, 3), RotatedSecrets.of(1))) {
      given = wrong;

      assertThat(hold(wrong.hash(), BOTH).refusal()).contains(RotationRefusal.HANDOVER_FAILED);
    }
    assertThat(ticks.status().candidate()).isEmpty();
  }

  @Test
  void refusesCandidateWithAnotherHashThanAnnounced() {
    assertThat(hold(RotatedSecrets.of(1, 3).hash(), BOTH).refusal())
        .contains(RotationRefusal.HANDOVER_FAILED);
  }

  @Test
  void refusesListOfRecipientsThatOmitsTheGiver() {
    assertThat(hold(given.hash(), List.of(SELF)).refusal())
        .contains(RotationRefusal.MEMBERS_DIFFER);
  }

  @Test
  void holdsOneCandidateAtATime() {
    SecretHash first = given.hash();
    hold(first, BOTH);
    given = RotatedSecrets.of(1, 3);

    RotationResponse response = hold(given.hash(), BOTH);

    assertThat(response.refusal()).contains(RotationRefusal.OTHER_CANDIDATE);
    assertThat(response.candidate()).contains(first);
  }

  @Test
  void lateMessagesDoNotReviveACancelledCandidate() {
    hold(given.hash(), BOTH);
    ask(Action.CANCEL);

    assertThat(hold(given.hash(), BOTH).refusal()).contains(RotationRefusal.CANCELLED);
    assertThat(ask(Action.CONFIRM).refusal()).contains(RotationRefusal.CANCELLED);
    assertThat(ticks.find(given.hash())).contains(given);
  }

  @Test
  void givesCandidateOnlyToRecipientsAndOnlyUntilItIsCancelled() {
    hold(given.hash(), BOTH);

    assertThat(candidates.secretFor(GIVER.wallet(), given.hash())).isEqualTo(given);
    assertThatThrownBy(() -> candidates.secretFor(Members.wallet(3), given.hash()))
        .isInstanceOf(KmsException.class);
    ask(Action.CANCEL);
    assertThatThrownBy(() -> candidates.secretFor(GIVER.wallet(), given.hash()))
        .isInstanceOf(KmsException.class);
  }

  @Test
  void waitsForARecipientsRecordForALimitedTimeAndThenOffersTheOldHash() {
    prepare();
    Map<Wallet, Duration> ages = Map.of(GIVER.wallet(), Duration.ofSeconds(3));
    ChainSnapshot aged = Members.snapshot(2, Optional.empty(), ages, Set.of(), RECORDS);
    ChainSnapshot unknown =
        Members.snapshot(2, Optional.empty(), Map.of(), Set.of(GIVER.wallet()), RECORDS[0]);

    assertThat(offer(aged)).isEmpty();
    assertThat(offer(unknown)).isEmpty();
    time.advance(RotationTicks.FOR_RECORDS);
    assertThat(offer(aged)).contains(own.hash());
  }

  @Test
  void stepThatCannotBeStoredIsRefusedAndChangesNothing() {
    disk.fails = true;
    assertThat(hold(given.hash(), BOTH).refusal()).contains(RotationRefusal.NOT_STORED);
    assertThat(ticks.status().candidate()).isEmpty();

    disk.fails = false;
    hold(given.hash(), BOTH);
    disk.fails = true;
    RotationResponse response = ask(Action.CONFIRM);

    assertThat(response.refusal()).contains(RotationRefusal.NOT_STORED);
    assertThat(response.state()).contains(CandidateState.HELD);
  }

  @Test
  void cancellationTakesEffectAtOnceAndIsStoredWhenTheDiskRecovers() {
    prepare();
    disk.fails = true;

    assertThat(ask(Action.CANCEL).refusal()).contains(RotationRefusal.NOT_STORED);
    assertThat(offer(Members.snapshot(2, Optional.empty(), RECORDS))).contains(own.hash());

    disk.fails = false;
    tick(own);
    restart();
    assertThat(ticks.status().candidate().map(Candidate::state)).contains(CandidateState.CANCELLED);
  }

  @Test
  void candidatesThatCouldNotBeReadAreNotOverwritten() {
    prepare();
    SecretHash stored = given.hash();
    disk.fails = true;
    restart();
    disk.fails = false;
    given = RotatedSecrets.of(1, 3);

    assertThat(hold(given.hash(), BOTH).refusal()).contains(RotationRefusal.NOT_STORED);
    assertThat(ticks.find(stored)).isPresent();
  }

  @Test
  void dropsTheOldestCancelledCandidateBeyondTheLimit() {
    for (int i = 0; i <= Candidates.MAX_KEPT; i++) {
      given = RotatedSecrets.of(1, 2 + i);
      hold(given.hash(), BOTH);
      ask(Action.CANCEL);
    }

    assertThat(disk.candidates).hasSize(Candidates.MAX_KEPT);
    assertThat(ticks.find(RotatedSecrets.of(1, 2).hash())).isEmpty();
    assertThat(ticks.find(RotatedSecrets.of(1, 3).hash())).isPresent();
  }

  @Test
  void ticksAreFrequentOnlyFromThePreparationUntilShortlyAfterTheCommit() {
    hold(given.hash(), BOTH);
    assertThat(ticks.maxPause()).isEmpty();

    ask(Action.CONFIRM);
    assertThat(ticks.maxPause()).contains(RotationTicks.WHILE_PREPARED);

    SecretCheck waiting = new SecretCheck.NotYet(Reason.AWAITING_CHAIN, "");
    ticks.checked(
        Members.snapshot(2, Optional.empty(), RECORDS), Members.peers(GIVER), waiting, false);
    assertThat(ticks.maxPause()).contains(Duration.ZERO);

    tick(TestSecrets.verified(RotatedSecrets.of(1, 2)));
    assertThat(ticks.maxPause()).contains(Duration.ZERO);
    time.advance(RotationTicks.AFTER_COMMIT);
    assertThat(ticks.maxPause()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'action':'rotate'}",
        "{'action':'confirm'}",
        "{'action':'cancel','candidate':'0x12'}",
        "{'action':'status','recipients':['anna']}"
      })
  void malformedRequestIsABadRequest(String body) {
    JsonNode json = StrictJson.object(body.replace('\'', '"'));

    assertThatThrownBy(() -> RotationRequest.of(json))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.kind()).isEqualTo(KmsException.Kind.BAD_REQUEST));
  }

  private void restart() {
    candidates =
        new Candidates(
            Optional.of(disk), TestParts.auditLog(true, time, time), time, TestFiles.NO_WAITS);
    ticks =
        new RotationTicks(
            candidates, () -> SELF, () -> {}, TestParts.scheduler(Runnable::run), time);
    ScriptedPeers giver =
        ScriptedPeers.answering(
            (peer, body, mac, deadline) ->
                CompletableFuture.completedFuture(TestSecrets.sealedAnswer(body, given)));
    member =
        new RotationMember(
            candidates,
            ticks,
            TestSecrets.fetch(giver, time, Duration.ofSeconds(30)),
            CustodyFiles.custody(
                KmsConfig.Custody.NONE,
                CustodyFiles.tee(),
                new MasterSecretHolder(),
                () -> {},
                time),
            () -> new HybridStanding(false, Map.of()));
    tick(own);
  }

  private void tick(VerifiedSecret secret) {
    ChainSnapshot chain = Members.snapshot(1, Optional.of(secret.hash()), RECORDS);
    ticks.checked(chain, Members.peers(GIVER), new SecretCheck.Verified(secret), true);
  }

  private void prepare() {
    assertThat(hold(given.hash(), BOTH).refusal()).isEmpty();
    assertThat(ask(Action.CONFIRM).state()).contains(CandidateState.PREPARED);
  }

  private RotationResponse hold(SecretHash hash, List<Wallet> recipients) {
    return send(new RotationRequest(Action.HOLD, Optional.of(hash), recipients));
  }

  private RotationResponse ask(Action action) {
    return send(new RotationRequest(action, Optional.of(given.hash())));
  }

  private RotationResponse send(RotationRequest request) {
    RotationRequest received = RotationRequest.of(request.toJson());
    return RotationResponse.of(member.answer(own, GIVER.wallet(), received).toJson());
  }

  private Optional<SecretHash> offer(ChainSnapshot chain) {
    return ticks.offerInsteadOf(own.hash(), chain);
  }

  /** Keeps only candidates, and fails on request. */
  private static final class Disk implements SealedSecrets {
    private List<Candidate> candidates = List.of();
    private boolean fails;

    @Override
    public List<Candidate> candidates() {
      return copies(candidates);
    }

    @Override
    public void keepCandidates(List<Candidate> all) {
      candidates = copies(all);
    }

    private List<Candidate> copies(List<Candidate> all) {
      if (fails) {
        throw new TeeException("the disk failed", null);
      }
      return all.stream()
          .map(
              one ->
                  new Candidate(
                      MasterSecret.of(InsecureSecretAccess.bytes(one.secret())), one.state()))
          .toList();
    }

    @Override
    public Optional<MasterSecret> find(SecretHash hash) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MasterSecret> latest() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MasterSecret> successorOf(SecretHash hash) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void keep(MasterSecret secret) {
      throw new UnsupportedOperationException();
    }
  }
}
