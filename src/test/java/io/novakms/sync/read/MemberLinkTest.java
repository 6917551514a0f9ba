package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.read.ScriptedMembers.memory;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerException;
import io.novakms.secret.TestSecrets;
import io.novakms.sync.read.ScriptedMembers.Message;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the questions of many reads share the messages to one member. */
class MemberLinkTest {
  private static final int SMALL = 100;
  private static final int LARGE = Ask.MAX_SMALL_BYTES + 1;
  private static final ReadResponse.Copy ABSENT =
      new ReadResponse.Copy(
          RecordStamp.NONE,
          Optional.of(RecordStamp.NONE),
          RecordStamp.NONE,
          false,
          RecordStamp.NONE,
          0,
          false,
          false);

  private final ScriptedMembers members = new ScriptedMembers(3);
  private final Wallet member = members.wallet(1);
  private final MemberLink link = members.links.to(member);

  /** The member may have looked at the key before the second read began. */
  @Test
  void readThatBeginsDuringAMessageGetsTheNextOne() {
    ask("key", SMALL);
    Poll later = ask("key", SMALL);
    ask("other", SMALL);
    assertThat(keys()).containsExactly("key");

    answerLast();

    later.update();
    assertThat(later.canDecideClaims()).isFalse();
    assertThat(keys()).containsExactly("key", "key other");
  }

  @Test
  void questionOfAReadThatHasEndedIsNotSent() {
    ask("small", SMALL);
    ask("large", LARGE);
    ask("ended small", SMALL).close();
    ask("ended large", LARGE).close();

    List.copyOf(members.sent).forEach(message -> message.answer(ABSENT));
    members.pass(10);

    assertThat(keys()).containsExactly("small", "large");
  }

  @Test
  void readsUnderDifferentSecretsShareNoMessage() {
    ask("first", SMALL);
    ask("old", SMALL);
    ask(members.poll(TestSecrets.verified(2), false), "new", SMALL);

    answerLast();
    answerLast();

    assertThat(keys()).containsExactly("first", "old", "new");
  }

  @Test
  void messageStaysWithinItsSizeAndCountsAnEqualQuestionOnce() {
    ask("first", SMALL);
    Stream.of("a", "a", "a", "b", "c", "d", "e", "f", "a")
        .forEach(key -> ask(key, Ask.MAX_SMALL_BYTES));

    answerLast();
    answerLast();

    assertThat(keys()).containsExactly("first", "a b c d e", "f");
  }

  @Test
  void largeQuestionsTravelApartAndOneMessageAtATime() {
    ask("huge", Ask.MAX_BULK_BYTES + 1);
    ask("large", LARGE);
    ask("small", SMALL);
    answerLast();
    assertThat(keys()).containsExactly("huge", "small");

    members.sent.get(0).answer(ABSENT);
    members.pass(1);

    assertThat(keys()).containsExactly("huge", "small", "large");
  }

  @Test
  void questionDoesNotWaitLongForAMessageThatMayBeLost() {
    ask("first", SMALL);
    ask("second", SMALL);

    members.pass(700);
    assertThat(keys()).containsExactly("first");
    members.pass(100);
    assertThat(keys()).containsExactly("first", "second");
  }

  @Test
  void timerOfALostMessageDoesNotDelayTheQuestionsAfterItsResponse() {
    ask("first", SMALL);
    Stream.of("a", "b", "c").forEach(key -> ask(key, SMALL));
    members.pass(2);
    answerLast();
    ask("last", SMALL);
    members.pass(1);
    members.last().answer(ABSENT);

    members.pass(1);
    assertThat(keys()).containsExactly("first", "a b c");
    members.pass(1);
    assertThat(keys()).containsExactly("first", "a b c", "last");
  }

  @ParameterizedTest
  @CsvSource({"TIMED_OUT, false", "UNREACHABLE, true"})
  void readsDoNotWaitForAMemberThatKeepsTimingOut(PeerException.Fault fault, boolean isAsked) {
    Poll failed = ask("first", SMALL);
    members.last().response().completeExceptionally(new PeerException(fault, "no response"));
    ask("probe", SMALL);
    members.pass(800);

    Poll next = ask("next", SMALL);

    failed.update();
    next.update();
    assertThat(failed.askable()).doesNotContain(member);
    assertThat(next.askable().contains(member)).isEqualTo(isAsked);
    assertThat(keys().contains("next")).isEqualTo(isAsked);
  }

  @ParameterizedTest
  @CsvSource({"400, 1", "503, 0"})
  void memberThatDoesNotKnowReadsIsAskedForItsRelease(int status, int statusRequests) {
    Poll poll = ask("key", SMALL);

    members.last().response().completeExceptionally(PeerException.refused(status, "refused"));
    members.pass(1);

    poll.update();
    assertThat(members.askedForStatus).hasSize(statusRequests);
    assertThat(poll.askable()).doesNotContain(member);
  }

  @Test
  void responseTellsTheMembersIncarnationAndWhetherLaterReadsShouldAvoidIt() {
    ask("key", SMALL);

    ReadResponse behind =
        new ReadResponse(memory(member, 7, false), true, List.of(ABSENT), RecordData.of(List.of()));
    members.last().response().complete(behind.toJson());

    assertThat(link.pace.rank().isSuspect()).isTrue();
    assertThat(members.parts.context().catchUp().own().known().of(member)).isEqualTo(7);
  }

  private Poll ask(String key, int bytes) {
    return ask(members.poll(), key, bytes);
  }

  private Poll ask(Poll poll, String key, int bytes) {
    ReadRequest.OfKey question =
        new ReadRequest.OfKey(new RecordKey(APP, key), RecordStamp.NONE, false);
    Ask ask = new Ask(question, Optional.empty(), bytes);
    link.ask(List.of(new MemberLink.Waiting(poll, ask, (answer, records) -> {})));
    return poll;
  }

  private void answerLast() {
    members.last().answer(ABSENT);
    members.pass(1);
  }

  /** Returns the keys of each message. */
  private List<String> keys() {
    return members.sent.stream().map(MemberLinkTest::keys).toList();
  }

  private static String keys(Message message) {
    return String.join(
        " ",
        message.request().questions().stream()
            .map(question -> ((ReadRequest.OfKey) question).key().key())
            .toList());
  }
}
