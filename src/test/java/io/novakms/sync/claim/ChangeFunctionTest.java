package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Ballot;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.WriteTrace;
import io.novakms.model.AppId;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.claim.ChangeFunction.Change;
import io.novakms.sync.claim.ChangeFunction.End;
import io.novakms.sync.claim.ChangeFunction.Present;
import io.novakms.sync.claim.ChangeFunction.Propose;
import io.novakms.sync.claim.ChangeFunction.Step;
import io.novakms.sync.claim.ChangeFunction.Written;
import io.novakms.sync.claim.ConditionalWrite.SealedValue;
import io.novakms.sync.claim.Found.Answer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What follows from the answers of a majority. */
class ChangeFunctionTest {
  private static final long NOW = 100;

  private final DataRecord old = record(1, 10, 0);
  private final DataRecord later = record(2, 20, 0);

  @Test
  void creatorWinsWhereNothingIs() {
    Propose proposal = (Propose) decide(create("id"), found(answer(null, 0), answer(null, 0)));

    assertThat(proposal.result()).isInstanceOf(Written.class);
    assertThat(proposal.record().orElseThrow().updatedAtMs()).isEqualTo(NOW);
    assertThat(proposal.past().of("id")).isPresent();
  }

  @Test
  void creatorLosesAtOnceWhereAllHaveTheSame() {
    Step step = decide(create("id"), found(answer(old, 0), answer(old, 10)));
    assertThat(step).isEqualTo(new End(new Present(Optional.of(old))));
  }

  @Test
  void whatIsThereIsProposedAgainBeforeAnybodyIsToldOfItWhereMembersDiffer() {
    assertProposesAgain(found(answer(old, 0), answer(later, 0)));
    assertProposesAgain(found(answer(later, 21), answer(later, 0)));
    Proposal accepted = new Proposal(new Ballot(20, 1), Optional.of(later), RecentWrites.NONE);
    assertProposesAgain(
        found(answer(old, 0), new Answer(Optional.of(old), accepted, 20, WriteTrace.NONE)));
  }

  private void assertProposesAgain(Found found) {
    Propose proposal = (Propose) decide(create("id"), found);
    assertThat(proposal.result()).isEqualTo(new Present(Optional.of(later)));
    assertThat(proposal.record().orElseThrow().valueVersion()).isEqualTo(later.valueVersion());
    assertThat(proposal.record().orElseThrow().updatedAtMs()).isEqualTo(NOW);
    assertThat(proposal.past().of("id")).isEmpty();
  }

  @Test
  void whatWasDecidedIsToldAtOnceAlsoWhereMembersPromisedSomethingLater() {
    RecentWrites past = RecentWrites.NONE.with("other", new Effect(20, later.valueVersion()), NOW);
    Proposal accepted = new Proposal(new Ballot(20, 1), Optional.of(later), past);
    Answer[] answers = {
      new Answer(Optional.of(later), accepted.stored(), 30, WriteTrace.NONE),
      new Answer(Optional.of(old), accepted, 40, WriteTrace.NONE)
    };

    assertThat(decide(create("id"), found(answers)))
        .isEqualTo(new End(new Present(Optional.of(later))));
    // What this operation proposed later than that may still be decided, or be known already.
    assertThat(Found.among(List.of(answers), 19).isSettled()).isTrue();
    assertThat(Found.among(List.of(answers), 21).isSettled()).isFalse();
  }

  @Test
  void requestThatTookEffectBeforeIsAnsweredAsThen() {
    RecentWrites past = RecentWrites.NONE.with("id", new Effect(15, "version"), NOW);
    Proposal accepted = new Proposal(new Ballot(20, 1), Optional.empty(), past);
    Found found =
        found(new Answer(Optional.of(later), accepted, 20, WriteTrace.NONE), answer(later, 0));

    Propose proposal = (Propose) decide(create("id"), found);

    assertThat(proposal.result()).isEqualTo(new Written(new Effect(15, "version")));
    assertThat(proposal.record().orElseThrow().valueVersion()).isEqualTo(later.valueVersion());
  }

  @Test
  void onlyTheLastProposalCounts() {
    Proposal first = new Proposal(new Ballot(20, 1), Optional.of(later), RecentWrites.NONE);
    Proposal second = new Proposal(new Ballot(30, 1), Optional.empty(), RecentWrites.NONE);
    Found found =
        found(
            new Answer(Optional.empty(), first, 20, WriteTrace.NONE),
            new Answer(Optional.empty(), second, 30, WriteTrace.NONE));
    assertThat(found.record()).isEmpty();
  }

  @Test
  void expiredValueIsNone() {
    DataRecord over = record(3, 20, 30);
    Step step = decide(create("id"), found(answer(over, 0), answer(over, 0)));
    assertThat(((Propose) step).result()).isInstanceOf(Written.class);
  }

  @Test
  void valueThatIsProposedAgainEndsWhenItWouldHave() {
    DataRecord short1 = record(3, 20, 300);
    Found found = found(answer(short1, 50), answer(short1, 0));
    Propose proposal = (Propose) decide(create("id"), found);
    assertThat(proposal.record().orElseThrow().expiresAtMs()).isEqualTo(short1.expiresAtMs());
  }

  @Test
  void plainWriteThatWasReplacedIsNotSaidToBeThere() {
    Step step =
        decide(
            new ChangeFunction.Replace(old, EarlierSeals.NONE),
            found(answer(later, 0), answer(later, 0)));
    assertThat(step).isEqualTo(new End(new ChangeFunction.Unknown()));
  }

  @Test
  void writeThatMembersMayHaveForgottenIsNotDoneAgain() {
    RecentWrites since50 = new RecentWrites(50, Map.of());
    Answer answer =
        new Answer(
            Optional.empty(),
            new Proposal(new Ballot(60, 1), Optional.empty(), since50),
            60,
            WriteTrace.NONE);
    Found found = found(answer, answer);

    assertThat(create("id").decide(found, NOW, VectorClock.EMPTY, 50))
        .isEqualTo(new End(new ChangeFunction.Unknown()));
    assertThat(create("id").decide(found, NOW, VectorClock.EMPTY, 51)).isInstanceOf(Propose.class);
  }

  @Test
  void plainWriteThatMetAPromiseGetsALaterTime() {
    Step step =
        decide(
            new ChangeFunction.Replace(old, EarlierSeals.NONE),
            found(answer(null, 50), answer(null, 0)));
    DataRecord written = ((Propose) step).record().orElseThrow();
    assertThat(written.updatedAtMs()).isEqualTo(NOW);
    assertThat(written.valueVersion()).isEqualTo(old.valueVersion());
  }

  @Test
  void pastIsBoundedAndSaysSo() {
    RecentWrites past = RecentWrites.NONE;
    for (int i = 0; i <= RecentWrites.MOST; i++) {
      past = past.with("id " + i, new Effect(1_000 + i, ""), 2_000);
    }
    assertThat(past.writes()).hasSize(RecentWrites.MOST);
    assertThat(past.of("id 0")).isEmpty();
    assertThat(past.sinceMs()).isEqualTo(1_000);
  }

  @Test
  void writeThatHasSentAProposalIsNotRefusedWithoutAnotherOne() {
    List<Answer> same = List.of(answer(later, 15), answer(later, 15));

    assertThat(decide(create("id"), Found.among(same, 0))).isInstanceOf(End.class);
    assertProposesAgain(Found.among(same, 15));
  }

  /** For an operation that has proposed nothing yet. */
  private static Step decide(ChangeFunction change, Found found) {
    return change.decide(found, NOW, VectorClock.EMPTY, Long.MAX_VALUE);
  }

  private static Change create(String id) {
    return new Change(
        id,
        new ConditionalWrite(
            AppId.of(2),
            "key",
            Condition.ABSENT,
            Optional.of(new SealedValue(value(9), 0)),
            Optional.empty(),
            WriteConcern.MAJORITY,
            new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0)));
  }

  private static Found found(Answer... answers) {
    return Found.among(List.of(answers), 0);
  }

  private static Answer answer(DataRecord record, long promisedMs) {
    return new Answer(Optional.ofNullable(record), Proposal.NONE, promisedMs, WriteTrace.NONE);
  }

  private static DataRecord record(int value, long atMs, long ttlMs) {
    return new DataRecord("key", value(value), VectorClock.EMPTY, atMs, ttlMs);
  }

  private static byte[] value(int value) {
    byte[] bytes = new byte[30];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
