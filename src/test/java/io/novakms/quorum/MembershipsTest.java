package io.novakms.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of membership changes. Members are the letters a to f; this node is c. */
class MembershipsTest {
  private final Memberships memberships = new Memberships();
  private final StateTransfer transfer = new StateTransfer();

  @BeforeEach
  void coordinate() {
    memberships.coordinateWhile(() -> true);
  }

  @Test
  void logsMergeToTheSameResultInAnyOrder() {
    List<MembershipLog> logs =
        new ArrayList<>(
            List.of(
                log(roster("abc", 1)),
                log(roster("abcd", 5)).retiredBefore(at(4)),
                log(roster("abcd", 7)),
                log(roster("bcd", 9)),
                log(roster("acd", 9))));
    MembershipLog expected =
        new MembershipLog(at(4), List.of(roster("abcd", 7), roster("acd", 9), roster("bcd", 9)));
    Random random = new Random(1);

    for (int i = 0; i < 50; i++) {
      Collections.shuffle(logs, random);
      assertThat(logs.stream().reduce(MembershipLog.EMPTY, MembershipLog::merge))
          .isEqualTo(expected);
    }
  }

  @Test
  void readingOfAChainThatWasResetSupersedesHigherBlocksOfTheFormerChain() {
    Roster afterReset = new Roster(wallets("cde"), new ChainPosition(2_000, 3));

    assertThat(log(roster("abc", 900)).with(afterReset).newest()).contains(afterReset);
  }

  @Test
  void neitherOfTwoForksSupersedesTheOther() {
    MembershipLog log = log(roster("abc", 9)).with(roster("abcd", 9));

    assertThat(log.active()).hasSize(2).noneMatch(log::isSupersededBy);
  }

  @Test
  void operationNeedsAMajorityOfAMembershipThatItHearsOfMeanwhile() {
    memberships.merge(log(roster("abc", 1)));
    Quorum quorum = memberships.quorum();

    memberships.merge(log(roster("abcde", 2)));

    assertThat(quorum.isHeldBy(wallets("ab"))).isFalse();
    assertThat(quorum.isHeldBy(wallets("cde"))).isFalse();
    assertThat(quorum.isHeldBy(wallets("bcd"))).isTrue();
  }

  @Test
  void membershipThatIsRetiredStillCountsForOperationsThatHadBegun() {
    memberships.merge(log(roster("abc", 1)).with(roster("abcde", 2)));
    Quorum begun = memberships.quorum();

    memberships.merge(memberships.log().retiredBefore(at(2)));

    assertThat(begun.isReached(wallets("cde"))).isFalse();
    assertThat(memberships.quorum().isReached(wallets("cde"))).isTrue();
  }

  @Test
  void readThatMissedAWholeChangeMustStartAgain() {
    memberships.merge(log(roster("abc", 1)));
    Quorum begun = memberships.quorum();

    memberships.merge(log(roster("abcd", 5)).retiredBefore(at(5)));

    assertThat(begun.isReached(wallets("abcd"))).isFalse();
  }

  @Test
  void onlyTheNodesOwnReadingCountsBesideAnOlderRelease() {
    memberships.merge(log(roster("abc", 1)).with(roster("abcde", 2)));
    memberships.coordinateWhile(() -> false);

    assertThat(memberships.quorum().isReached(wallets("cde"))).isTrue();
  }

  @Test
  void transferNeedsAMajorityOfTheFormerMembership() {
    assertThat(awaited("abc", "")).isEqualTo(wallets("ab"));

    transfer.copied(memory("a", true));

    assertThat(awaited("abc", "")).isEmpty();
  }

  @Test
  void copyFromAMemberThatHasNotCaughtUpCountsOnlyTogetherWithAllOthers() {
    transfer.copied(memory("a", false));
    assertThat(awaited("abc", "")).isEqualTo(wallets("b"));

    transfer.copied(memory("b", false));
    assertThat(awaited("abc", "")).isEmpty();
  }

  @Test
  void copyFromAMemberThatIsKnownToHaveRestartedDoesNotCount() {
    transfer.copied(memory("a", true));
    Incarnations laterA = new Incarnations(Map.of(wallet("a"), 2L));

    transfer.copied(new MemoryState(new IncarnationView(wallet("b"), 1, laterA), true));

    assertThat(awaited("abcde", "")).isEqualTo(wallets("ade"));
  }

  @Test
  void transferWaitsForEveryRemainingMemberThatMayHoldTheOnlyCopyOfAValue() {
    transfer.copied(memory("d", true));
    transfer.failed(wallet("e"));

    assertThat(awaited("abcde", "ab")).isEqualTo(wallets("e"));
    assertThat(awaited("abcde", "abe")).isEmpty();
  }

  @Test
  void majorityOfTheRemainingMembersIsNotEnoughIfItCouldMissAWrite() {
    transfer.copied(memory("a", false));
    transfer.copied(memory("d", true));
    transfer.failed(wallet("e"));
    assertThat(awaited("abcde", "ab")).isEqualTo(wallets("e"));

    transfer.copied(memory("e", true));
    assertThat(awaited("abcde", "ab")).isEmpty();
  }

  @Test
  void removingOneOfThreeDeadRecordsOfSixLetsTheChangeContinue() {
    transfer.copied(memory("a", true));
    transfer.copied(memory("b", true));
    wallets("de").forEach(transfer::failed);

    assertThat(awaited("abcdef", "")).isEqualTo(wallets("def"));
    assertThat(awaited("abcdef", "f")).isEmpty();
  }

  @Test
  void restartedMemberRecoversInEveryMembershipOfAPendingChange() {
    memberships.merge(log(roster("abcde", 1)).with(roster("bcde", 2)));
    MemoryRecovery recovery = new MemoryRecovery();
    recovery.merged(memory("d", true).view(), true);
    recovery.merged(memory("e", true).view(), true);
    IncarnationView self = memory("c", false).view();

    assertThat(recovery.waitingFor(self, wallets("bde"))).isEmpty();
    assertThat(recovery.waitingInChange(self, memberships)).isEqualTo(wallets("ab"));
  }

  @Test
  void membersMeetEveryQuorumOnlyIfTheyDoSoInEachMembership() {
    memberships.merge(log(roster("abc", 1)));
    Quorum begun = memberships.quorum();
    memberships.merge(log(roster("abcde", 2)).retiredBefore(at(2)));

    assertThat(begun.isMetBy(wallets("ab"))).isFalse();
    assertThat(begun.isMetBy(wallets("cde"))).isFalse();
    assertThat(begun.isMetBy(wallets("bcd"))).isTrue();
  }

  @Test
  void quorumIsJointOnlyInAChangeWithoutOlderReleases() {
    memberships.merge(log(roster("abc", 1)));
    assertThat(memberships.quorum().isJoint()).isFalse();
    memberships.merge(log(roster("abcde", 2)));
    assertThat(memberships.quorum().isJoint()).isTrue();

    memberships.coordinateWhile(() -> false);

    assertThat(memberships.quorum().isJoint()).isFalse();
    assertThat(memberships.quorum().isHeldBy(wallets("cde"))).isTrue();
    assertThat(memberships.quorum().isMetBy(wallets("cde"))).isTrue();
  }

  @Test
  void readContinuesAcrossTheEndOfAChangeThatItKnew() {
    memberships.merge(log(roster("abc", 1)).with(roster("abcd", 2)));
    Quorum begun = memberships.quorum();

    memberships.merge(log(roster("abcde", 3)).retiredBefore(at(2)));

    assertThat(begun.isReached(wallets("abc"))).isTrue();
  }

  @Test
  void onlyTheNewestMembershipSupersedesAndRemovesMembers() {
    MembershipLog log = log(roster("abc", 1)).with(roster("bcd", 2));

    assertThat(log.isSupersededBy(roster("bcd", 2))).isTrue();
    assertThat(log.isSupersededBy(roster("cde", 2))).isFalse();
    assertThat(log.removed()).isEqualTo(wallets("a"));
  }

  @Test
  void transferWithoutAMajorityTriesEveryRemainingMember() {
    transfer.copied(memory("a", true));
    transfer.copied(memory("b", true));
    transfer.failed(wallet("d"));

    assertThat(awaited("abcdef", "f")).isEqualTo(wallets("e"));
  }

  @Test
  void copyFromADepartedMemberIsNoPartOfTheRemainingMajority() {
    transfer.copied(memory("a", true));
    wallets("bd").forEach(transfer::failed);

    assertThat(awaited("abcd", "a")).isEqualTo(wallets("bd"));
    assertThat(awaited("abd", "abd")).isEmpty();
  }

  @Test
  void readThatBeganWithoutAMembershipCountsInTheFirstOne() {
    assertThat(memberships.log().newest()).isEmpty();
    Quorum begun = memberships.quorum();

    memberships.merge(log(roster("abc", 1)));

    assertThat(begun.isReached(wallets("c"))).isFalse();
    assertThat(begun.isReached(wallets("bc"))).isTrue();
  }

  private Set<Wallet> awaited(String former, String gone) {
    return transfer.awaited(List.of(roster(former, 1)), memory("c", true), wallets(gone));
  }

  private static MemoryState memory(String member, boolean isCaughtUp) {
    return new MemoryState(new IncarnationView(wallet(member), 1, Incarnations.NONE), isCaughtUp);
  }

  private static MembershipLog log(Roster roster) {
    return MembershipLog.EMPTY.with(roster);
  }

  private static Roster roster(String members, long block) {
    return new Roster(wallets(members), at(block));
  }

  private static ChainPosition at(long block) {
    return new ChainPosition(1_000 + block, block);
  }

  private static Set<Wallet> wallets(String letters) {
    return letters.chars().mapToObj(c -> wallet(Character.toString(c))).collect(Collectors.toSet());
  }

  private static Wallet wallet(String letter) {
    return new Wallet("0x" + letter.repeat(40));
  }
}
