package io.novakms.sync.read;

import static io.novakms.sync.claim.ClaimCluster.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse.Copy;
import io.novakms.message.RecordStamp;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.sync.read.ScriptedMembers.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the read of one key asks each member next, and when only a claim can end it. */
class KeyReadTest {
  private static final String LARGE = "v".repeat(Ask.MAX_SMALL_BYTES);
  private static final int PATIENCE_MS = 334;

  private final ScriptedMembers members = new ScriptedMembers(3);
  private final Wallet b = members.wallet(1);
  private final Wallet c = members.wallet(2);
  private final Poll poll = members.poll();
  private final KeyRead read = new KeyRead(members.parts, poll, KEY);

  @Test
  void unansweredQuestionIsRepeatedOnlyAfterAThirdOfTheTimeOut() {
    look();
    ask(b);

    members.pass(PATIENCE_MS - 2);
    assertThat(read.next(b)).isEmpty();
    members.pass(2);
    assertThat(read.next(b)).isPresent();
  }

  @Test
  void answeredQuestionIsRepeatedAfterAShortPause() {
    look();
    answer(ask(b), holding(RecordStamp.NONE));

    assertThat(read.next(b)).isEmpty();
    members.pass(2);
    assertThat(read.next(b)).isPresent();
  }

  @Test
  void recordIsBroughtOnceAndOnlyToAMemberThatLacksIt() {
    DataRecord own = store("own");
    look();
    answer(ask(b), holding(RecordStamp.NONE));
    answer(ask(c), holding(RecordStamp.of(own)));
    members.pass(2);

    Message bringing = ask(b);
    assertThat(bringing.request().data().json()).isNotEmpty();
    assertThat(next(c).brought()).isEmpty();

    answer(bringing, holding(RecordStamp.NONE));
    members.pass(4);
    assertThat(next(b).brought()).isEmpty();
  }

  @Test
  void laterRecordIsFetchedOnceAndThenNamed() {
    store("own");
    DataRecord later = members.cluster.record(KEY, "later");
    RecordStamp stamp = RecordStamp.of(later);
    look();
    answer(ask(b), holding(stamp));

    Message fetching = ask(b);
    assertThat(question(fetching).fetches()).isTrue();
    answer(fetching, holding(stamp), later);

    assertThat(members.node.stored(KEY)).contains("later");
    assertThat(question(ask(b))).isEqualTo(new ReadRequest.OfKey(KEY, stamp, false));
  }

  @Test
  void recordThatThisNodeCannotStoreIsStillNamed() {
    store("own");
    DataRecord later = members.cluster.record(KEY, "later");
    members.node.failDisk();
    look();

    answer(ask(b), holding(RecordStamp.of(later)), later);

    assertThat(members.node.stored(KEY)).contains("own");
    assertThat(question(ask(c)).named()).isEqualTo(RecordStamp.of(later));
  }

  @Test
  void largeRecordMovesOnlyOnceTheOtherMemberHasAnswered() {
    store(LARGE);
    look();
    Message toC = ask(c);
    answer(ask(b), holding(RecordStamp.NONE));
    assertThat(read.next(b)).isEmpty();

    answer(toC, holding(RecordStamp.NONE));

    assertThat(next(b).isBulk()).isTrue();
  }

  @Test
  void largeRecordDoesNotWaitForAMemberThatIsOverdue() {
    store(LARGE);
    look();
    ask(c);
    answer(ask(b), holding(RecordStamp.NONE));

    members.pass(800);
    look();

    assertThat(next(b).isBulk()).isTrue();
  }

  @Test
  void transferIsNeitherRepeatedNorOvertakenByAClaim() {
    store(LARGE);
    poll.failed(c);
    look();
    answer(ask(b), holding(RecordStamp.NONE));
    ask(b);

    members.pass(10 * PATIENCE_MS);

    assertThat(read.next(b)).isEmpty();
    assertThat(read.isInProgress()).isTrue();
    assertThat(read.isStuck()).isFalse();
  }

  @Test
  void readIsStuckOnlyOnceAMajorityHasShownNoChangeForAThirdOfTheTimeOut() {
    look();
    members.pass(PATIENCE_MS);
    assertThat(read.isStuck()).as("without a majority").isFalse();

    answer(ask(b), holding(new RecordStamp(1, 1)));
    members.pass(PATIENCE_MS);
    assertThat(read.isStuck()).isTrue();

    answer(ask(b), holding(new RecordStamp(2, 1)));
    assertThat(read.isStuck()).as("after a change").isFalse();
  }

  @Test
  void membersWriteIsInProgressForAsLongAsItSaysSo() {
    look();
    answer(ask(b), holding(RecordStamp.NONE));
    assertThat(read.isInProgress()).isFalse();
    members.pass(PATIENCE_MS);

    RecordStamp none = RecordStamp.NONE;
    answer(ask(b), new Copy(none, Optional.empty(), none, false, none, 0, false, true));
    assertThat(read.isInProgress()).isTrue();
    assertThat(read.isDisputed()).isTrue();

    members.pass(PATIENCE_MS);
    assertThat(read.isInProgress()).isFalse();
  }

  @Test
  void ownWriteIsNotOvertakenByAClaim() {
    members.node.writes.beginWrite(KEY.app(), KEY.key());
    look();
    answer(ask(b), holding(RecordStamp.NONE));

    members.pass(PATIENCE_MS);

    assertThat(read.isStuck()).isFalse();
  }

  @Test
  void ownProposalIsAResultOnlyWithAMajorityAndIsStoredOnlyThen() {
    RecordStamp old = RecordStamp.of(store("old"));
    DataRecord proposed = members.node.accept(KEY, "proposed");
    RecordStamp stamp = RecordStamp.of(proposed);
    look();
    assertThat(read.unstored(old)).isEmpty();

    answer(ask(b), new Copy(old, Optional.of(old), stamp, false, RecordStamp.NONE, 0, true, false));

    assertThat(read.evidence.result(poll::isEnough)).contains(stamp);
    assertThat(read.unstored(stamp).map(RecordStamp::of)).contains(stamp);
  }

  private DataRecord store(String value) {
    DataRecord record = members.cluster.record(KEY, value);
    members.node.merge(record);
    members.pass(1);
    return record;
  }

  private void look() {
    poll.update();
    read.look();
  }

  private Ask next(Wallet member) {
    return read.next(member).orElseThrow().ask();
  }

  private Message ask(Wallet member) {
    poll.ask(member, List.of(read.next(member).orElseThrow()));
    return members.last();
  }

  private void answer(Message message, Copy copy, DataRecord... records) {
    message.answer(copy, records);
    look();
  }

  private static ReadRequest.OfKey question(Message message) {
    return (ReadRequest.OfKey) message.request().questions().get(0);
  }

  private static Copy holding(RecordStamp stamp) {
    return new Copy(
        stamp, Optional.of(stamp), RecordStamp.NONE, false, RecordStamp.NONE, 100, false, false);
  }
}
