package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Ballot;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecordKey;
import io.novakms.message.WriteTrace;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.Quorum;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.claim.Operation.Round;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OperationTest {
  private static final long NOW_MS = 1_000;

  private final List<Wallet> members =
      List.of(Members.wallet(1), Members.wallet(2), Members.wallet(3), Members.wallet(4));
  private Round asked;
  private Optional<Proposal> proposed;
  private final Operation operation =
      new Operation(
          TestSecrets.verified(1),
          new RecordKey(AppId.of(2), "key"),
          new ChangeFunction.Read(),
          new SilentNetwork());

  @Test
  void expiredValueIsAbsentOnlyOnceAMajorityAcceptedItsDeletion() {
    DataRecord expired = new DataRecord("key", new byte[28], VectorClock.EMPTY, 1, 1);
    Found.Answer has = new Found.Answer(Optional.of(expired), Proposal.NONE, 0, WriteTrace.NONE);
    operation.claim();

    majorityAnswers(has);
    assertThat(operation.result()).isNotDone();
    assertThat(proposed.flatMap(Proposal::record)).map(DataRecord::isTombstone).contains(true);

    majorityAnswers(has);
    assertThat(operation.result()).isCompleted();
  }

  @Test
  void slowRoundGoesOnWhileAMemberIsDown() {
    operation.claim();
    Round slow = asked;
    operation.failed(slow, members.get(3));

    operation.expired(slow);
    majorityAnswers(new Found.Answer(Optional.empty(), Proposal.NONE, 0, WriteTrace.NONE));

    assertThat(operation.result()).isCompleted();
  }

  @Test
  void questionsOfAFinishedRoundAreNotSentAnyMore() {
    DataRecord expired = new DataRecord("key", new byte[28], VectorClock.EMPTY, 1, 1);
    operation.claim();
    Round first = asked;

    majorityAnswers(new Found.Answer(Optional.of(expired), Proposal.NONE, 0, WriteTrace.NONE));

    assertThat(operation.isOver(first)).isTrue();
    assertThat(operation.isOver(asked)).isFalse();
  }

  private void majorityAnswers(Found.Answer has) {
    Round round = asked;
    for (Wallet member : members.subList(0, 3)) {
      IncarnationView view = new IncarnationView(member, 1, Incarnations.NONE);
      operation.take(round, member, new Operation.Reply(view, Verdict.DONE, 0, Optional.of(has)));
    }
  }

  @Test
  void operationThatCannotEndNamesEveryMemberThatDidNotAgree() {
    operation.claim();

    // Two of four are enough to know that there is no majority.
    operation.failed(asked, members.get(0));
    operation.failed(asked, members.get(1));

    assertThat(operation.missing()).containsExactlyInAnyOrderElementsOf(members);
  }

  @Test
  void explanationDoesNotNameTheAnsweringNodeAsMissing() {
    operation.claim();

    operation.failed(asked, members.get(0));
    operation.failed(asked, members.get(1));

    assertThat(operation.whyUndecided())
        .contains(members.get(0).toString(), members.get(1).toString())
        .doesNotContain(members.get(2).toString());
  }

  @Test
  void lateEventsOfAFinishedRoundStartNoSecondProposalForItsBallot() {
    DataRecord expired = new DataRecord("key", new byte[28], VectorClock.EMPTY, 1, 1);
    Found.Answer has = new Found.Answer(Optional.of(expired), Proposal.NONE, 0, WriteTrace.NONE);
    operation.claim();
    Round prepare = asked;
    majorityAnswers(has);
    Round accept = asked;

    IncarnationView late = new IncarnationView(members.get(3), 1, Incarnations.NONE);
    operation.take(
        prepare, late.member(), new Operation.Reply(late, Verdict.DONE, 0, Optional.of(has)));
    operation.failed(prepare, late.member());
    operation.expired(prepare);

    assertThat(asked).isSameAs(accept);
  }

  @Test
  void operationThatWasGivenUpAsksNothingMore() {
    DataRecord expired = new DataRecord("key", new byte[28], VectorClock.EMPTY, 1, 1);
    operation.claim();
    Round prepare = asked;

    operation.giveUp();
    majorityAnswers(new Found.Answer(Optional.of(expired), Proposal.NONE, 0, WriteTrace.NONE));
    assertThat(proposed).isEmpty();
    asked = null;
    operation.expired(prepare);
    operation.claim();

    assertThat(asked).isNull();
    assertThat(operation.isOver(prepare)).isTrue();
  }

  private final class SilentNetwork implements Operation.Network {
    @Override
    public Set<Wallet> members() {
      return Set.copyOf(members);
    }

    @Override
    public Wallet self() {
      return members.get(2);
    }

    @Override
    public Quorum quorum() {
      return new Memberships().quorum();
    }

    @Override
    public Ballot ballot(VerifiedSecret secret, RecordKey place, long latestMs, long mostMs) {
      return new Ballot(NOW_MS, 1);
    }

    @Override
    public long nowMs() {
      return NOW_MS;
    }

    @Override
    public void ask(Operation operation, Round round, Set<Wallet> members) {
      asked = round;
      proposed = round.proposal;
    }

    @Override
    public CompletableFuture<Void> turn(RecordKey recordKey) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void later(RecordKey recordKey, int attempts, Runnable next) {
      // Its time is over before.
    }
  }
}
