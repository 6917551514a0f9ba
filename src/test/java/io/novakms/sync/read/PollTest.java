package io.novakms.sync.read;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.read.ScriptedMembers.memory;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.model.Wallet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.MemoryState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whose answers count in a read, whom it asks, and how many reads may wait. */
class PollTest {
  private final ScriptedMembers members = new ScriptedMembers(3);
  private final CatchUp catchUp = members.parts.context().catchUp();
  private final Wallet a = members.wallet(0);
  private final Wallet b = members.wallet(1);
  private final Wallet c = members.wallet(2);

  @Test
  void memberCountsOnlyOnceItHasAnswered() {
    Poll poll = members.poll();
    poll.update();
    assertThat(poll.isMajority(Set.of(a, b))).isFalse();

    assertThat(answer(poll, memory(b, 1, true), true)).isTrue();

    assertThat(poll.isMajority(Set.of(a, b))).isTrue();
    assertThat(poll.isMajority(Set.of(a, c))).isFalse();
  }

  @Test
  void memberThatHasNotCaughtUpIsNeitherHeardNorAskedAgain() {
    Poll poll = members.poll();

    assertThat(answer(poll, memory(b, 1, false), true)).isFalse();

    assertThat(poll.askable()).containsExactly(c);
    assertThat(answer(poll, memory(b, 1, true), true)).as("a later answer").isFalse();
  }

  @Test
  void memberThatRestartsDuringThePollNoLongerCounts() {
    Poll poll = members.poll();
    answer(poll, memory(b, 1, true), true);
    assertThat(poll.isMajority(Set.of(a, b))).isTrue();

    assertThat(answer(poll, memory(b, 2, true), true)).isFalse();

    assertThat(poll.isMajority(Set.of(a, b))).isFalse();
  }

  @Test
  void memberWithoutAllClaimsCountsOnlyInDefaultReads() {
    Poll consistent = members.poll(SECRET, true);
    Poll fresh = members.poll();

    assertThat(answer(consistent, memory(b, 1, true), false)).isFalse();
    assertThat(answer(fresh, memory(b, 1, true), false)).isTrue();
    assertThat(fresh.canDecideClaims()).isFalse();
  }

  @Test
  void answersOfOtherMembersDoNotCompleteTheFormerMajority() {
    members.node.beginChangeFrom(a, c);
    Poll poll = members.poll();
    answer(poll, memory(b, 1, true), true);
    assertThat(poll.whyUndecided()).contains("pending membership change", c.toString());

    answer(poll, memory(c, 1, true), true);

    assertThat(poll.isMajority(Set.of(a, b))).isFalse();
    assertThat(poll.isMajority(Set.of(a, c))).isTrue();
    assertThat(poll.whyUndecided()).isEqualTo("the members did not agree on it in time");
  }

  @Test
  void pollIsHopelessOnceAMajorityHasFailed() {
    Poll poll = members.poll();
    fail(poll, b);
    assertThat(poll.isHopeless()).isFalse();

    fail(poll, c);

    assertThat(poll.isHopeless()).isTrue();
    assertThat(poll.whyUndecided())
        .contains("1 of 3 members", b.toString(), c.toString())
        .doesNotContain("membership change", a.toString());
  }

  @Test
  void remainingMemberIsEnoughOnlyIfAllOthersAreLostAndAway() {
    catchUp.lost(List.of(b));
    Poll poll = members.poll();
    fail(poll, b, c);
    assertThat(poll.isEnough(Set.of(a))).as("with a member that is only down").isFalse();

    catchUp.lost(List.of(c));
    poll.update();

    assertThat(poll.isEnough(Set.of(a))).isTrue();
    assertThat(poll.isMajority(Set.of(a))).isFalse();
    assertThat(poll.isHopeless()).isFalse();
  }

  @Test
  void lostMemberIsAskedBeforeItIsPassedOver() {
    catchUp.lost(List.of(b, c));
    Poll poll = members.poll();

    fail(poll, b);

    assertThat(poll.isEnough(Set.of(a))).isFalse();
  }

  @Test
  void lostMemberThatHasSpokenSinceIsNeededAgain() {
    catchUp.lost(List.of(b, c));
    Poll poll = members.poll();
    fail(poll, b, c);

    catchUp.learn(memory(c, 1, true).view());
    poll.update();

    assertThat(poll.isEnough(Set.of(a))).isFalse();
  }

  @Test
  void consistentReadPassesOverNoLostMember() {
    catchUp.lost(List.of(b, c));
    Poll poll = members.poll(SECRET, true);

    fail(poll, b, c);

    assertThat(poll.isEnough(Set.of(a))).isFalse();
  }

  @Test
  void pollAsksTheQuickestMemberThatHasNotJustFailed() {
    exchange(b, 9, MemberPace.Outcome.ANSWERED);
    exchange(c, 1, MemberPace.Outcome.ANSWERED);
    assertThat(nearest()).containsExactly(c);

    exchange(c, 1, MemberPace.Outcome.FAILED);
    assertThat(nearest()).containsExactly(b);

    exchange(b, 1, MemberPace.Outcome.FAILED);
    assertThat(nearest()).containsExactlyInAnyOrder(b, c);
  }

  @Test
  void pollCountsAsWaitingUntilItIsClosed() {
    List<Poll> polls = Stream.generate(members::poll).limit(500).toList();

    polls.getFirst().close();

    assertThat(members.links.waiting.count()).isEqualTo(499);
  }

  @Test
  void waitEndsWhenTheNearestMemberIsOverdue() {
    exchange(b, 2, MemberPace.Outcome.ANSWERED);
    Poll poll = members.poll();
    poll.update();
    long before = members.cluster.nowMs();

    assertThat(poll.await(Long.MAX_VALUE, Duration.ofSeconds(1))).isTrue();

    assertThat(members.cluster.nowMs() - before).isEqualTo(2 * 3 / 2 + 25);
  }

  /** Returns whether the poll used the answer. */
  private static boolean answer(Poll poll, MemoryState memory, boolean hasClaims) {
    AtomicBoolean isUsed = new AtomicBoolean();
    poll.answered(
        new ReadResponse(memory, hasClaims, List.of(), RecordData.of(List.of())),
        List.of(() -> isUsed.set(true)));
    poll.update();
    return isUsed.get();
  }

  private static void fail(Poll poll, Wallet... wallets) {
    Stream.of(wallets).forEach(poll::failed);
    poll.update();
  }

  private void exchange(Wallet member, int millis, MemberPace.Outcome outcome) {
    MemberPace pace = members.links.to(member).pace;
    long sentAt = members.parts.nanos();
    pace.sent(1);
    members.pass(millis);
    pace.ended(sentAt, outcome);
  }

  private List<Wallet> nearest() {
    try (Poll poll = members.poll()) {
      poll.update();
      return poll.nearest();
    }
  }
}
