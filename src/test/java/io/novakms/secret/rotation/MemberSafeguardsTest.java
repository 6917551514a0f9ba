package io.novakms.secret.rotation;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.message.CandidateState;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationRequest.Action;
import io.novakms.message.RotationResponse;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.SecretCluster;
import io.novakms.secret.SecretNode;
import io.novakms.testing.Members;
import io.novakms.testing.RotatedSecrets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A member's responses to steps that are late, concurrent or inconsistent with the chain. */
class MemberSafeguardsTest {
  private static final SecretHash UNKNOWN = RotatedSecrets.of(1, 9).hash();

  private final SecretCluster cluster = new SecretCluster();
  private final SecretNode node = cluster.joinServing(RotatedSecrets.of(1));
  private final SecretNode giver = cluster.joinServing(RotatedSecrets.of(1));
  private final List<Wallet> both = List.of(node.wallet, giver.wallet);
  private final SecretHash candidate = RotatedSecrets.of(1, 2).hash();

  MemberSafeguardsTest() {
    giver.candidates.hold(RotatedSecrets.of(1, 2), both, giver.wallet);
  }

  @Test
  void recipientsMustBeMembersAndIncludeBothNodes() {
    assertThat(hold(List.of(node.wallet, giver.wallet, Members.wallet(9))))
        .contains(RotationRefusal.MEMBERS_DIFFER);
    assertThat(hold(List.of(giver.wallet))).contains(RotationRefusal.MEMBERS_DIFFER);
    assertThat(hold(List.of(node.wallet))).contains(RotationRefusal.MEMBERS_DIFFER);

    assertThat(hold(both)).isEmpty();
  }

  @Test
  void candidateIsHandedOverOnlyUnderItsOwnHash() {
    assertRefusedAs(Kind.FORBIDDEN, () -> giver.candidates.secretFor(node.wallet, UNKNOWN));
    assertThat(giver.candidates.secretFor(node.wallet, candidate).hash()).isEqualTo(candidate);
  }

  @Test
  void stepsOfAnotherRotationDoNotChangeTheCandidate() {
    assertThat(ask(Action.CONFIRM, candidate).refusal())
        .contains(RotationRefusal.UNKNOWN_CANDIDATE);
    hold(both);

    assertThat(ask(Action.CONFIRM, UNKNOWN).refusal()).contains(RotationRefusal.OTHER_CANDIDATE);
    assertThat(ask(Action.CANCEL, UNKNOWN).state()).contains(CandidateState.HELD);
    assertThat(ask(Action.CANCEL, candidate).state()).isEmpty();
  }

  @Test
  void slowRepetitionOfAHoldDoesNotReviveACancelledCandidate() {
    overtakeNextHoldWith(Action.CANCEL);

    assertThat(hold(both)).contains(RotationRefusal.CANCELLED);
    assertThat(ask(Action.STATUS, candidate).candidate()).isEmpty();
  }

  @Test
  void slowRepetitionOfAHoldDoesNotUndoTheConfirmation() {
    overtakeNextHoldWith(Action.CONFIRM);

    assertThat(hold(both)).isEmpty();
    assertThat(node.offerAfterReset()).contains(candidate);
  }

  @Test
  void refusedCandidateIsDestroyed() {
    MasterSecret second = RotatedSecrets.of(1, 3);

    assertThat(giver.candidates.hold(second, both, node.wallet))
        .contains(RotationRefusal.OTHER_CANDIDATE);
    assertThat(second.isDestroyed()).isTrue();
  }

  @Test
  void candidateThatCannotBeStoredIsDestroyed() {
    MasterSecret received = RotatedSecrets.of(1, 2);
    node.keystore.setFull(true);

    assertThat(node.candidates.hold(received, both, giver.wallet))
        .contains(RotationRefusal.NOT_STORED);
    assertThat(received.isDestroyed()).isTrue();
  }

  @Test
  void candidateThatIsDroppedBeyondTheLimitIsDestroyed() {
    MasterSecret oldest = giver.ticks.find(candidate).orElseThrow();
    cluster.remove(node.wallet);

    for (int i = 0; i < Candidates.MAX_KEPT; i++) {
      assertThat(oldest.isDestroyed()).isFalse();
      giver.rotations.abort();
      giver.rotations.prepare();
    }

    assertThat(oldest.isDestroyed()).isTrue();
  }

  @Test
  void silentGiverFailsTheHandover() {
    giver.drops = request -> true;

    assertThat(hold(both)).contains(RotationRefusal.HANDOVER_FAILED);
  }

  /** Completes another hold, and then {@code action}, while the next hold fetches the candidate. */
  private void overtakeNextHoldWith(Action action) {
    giver.drops =
        request -> {
          giver.drops = later -> false;
          hold(both);
          ask(action, candidate);
          return false;
        };
  }

  private Optional<RotationRefusal> hold(List<Wallet> recipients) {
    return send(new RotationRequest(Action.HOLD, Optional.of(candidate), recipients)).refusal();
  }

  private RotationResponse ask(Action action, SecretHash hash) {
    return send(new RotationRequest(action, Optional.of(hash)));
  }

  private RotationResponse send(RotationRequest request) {
    return node.member.answer(node.served(), giver.wallet, request);
  }
}
