package io.novakms.quorum;

import static io.novakms.quorum.CrashConsistentQuorum.holders;
import static io.novakms.quorum.IncarnationView.ofLegacyMember;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.quorum.QuorumModel.Broken;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises {@code kept} and {@code absent}, in courses that seeds make. */
class QuorumModelTest {
  private static final List<Wallet> WALLETS =
      IntStream.range(1, 6).mapToObj(Members::wallet).toList();

  private final IncarnationView restarted = view(0, 2);
  private final MemoryRecovery recovery = new MemoryRecovery();

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"2, 5000", "3, 10000", "5, 6000", "7, 3000"})
  void anAcknowledgedRecordIsNeverSaidToBeAbsentInManyCourses(int size, int seeds) {
    anAcknowledgedRecordIsNeverSaidToBeAbsentWhileAMajorityKeepsItsMemory(size, seeds);
  }

  @ParameterizedTest
  @CsvSource({"2, 1000", "3, 2000", "5, 1200", "7, 600"})
  void anAcknowledgedRecordIsNeverSaidToBeAbsentWhileAMajorityKeepsItsMemory(int size, int seeds) {
    assertThat(firstViolation(size, Broken.NOTHING, size - new Majority(size).size(), seeds))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void aRecordThatAMemberWhichCountedStillHoldsIsNeverSaidToBeAbsentHoweverManyForgot(int size) {
    assertThat(firstViolation(size, Broken.NOTHING, size, 1_200)).isEmpty();
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource(
      value = Broken.class,
      names = {"NOTHING", "NO_INCARNATIONS"},
      mode = EnumSource.Mode.EXCLUDE)
  void eachBrokenRuleIsFound(Broken broken) {
    assertThat(firstViolation(5, broken, 2, 30_000).or(() -> firstViolation(3, broken, 3, 30_000)))
        .as("a violation with %s", broken)
        .isPresent();
  }

  /** Of half a million seeds, one makes such a course. */
  @ParameterizedTest
  @ValueSource(longs = {230_266, 697_979})
  void aStatementOfAnIncarnationThatIsOverLeadsToALieWhereItCounts(long seed) {
    assertThat(new QuorumModel(5, Broken.NO_INCARNATIONS, 2, seed).run()).isPresent();
    assertThat(new QuorumModel(5, Broken.NOTHING, 2, seed).run()).isEmpty();
  }

  /**
   * Member 1 acknowledges, forgets, and recovers from members that have not received the record;
   * one of those stores it then, and says what it knows of member 1.
   */
  @Test
  void anAcknowledgementOfAFormerIncarnationDoesNotCount() {
    Incarnations known = Incarnations.NONE.with(WALLETS.get(1), 2);
    IncarnationView former = view(1, 1);
    IncarnationView later = new IncarnationView(WALLETS.get(2), 1, known.with(WALLETS.get(2), 1));
    IncarnationView self = view(0, 1);

    assertThat(holders(self, List.of(former, later)))
        .containsExactlyInAnyOrder(WALLETS.get(0), WALLETS.get(2));
    assertThat(holders(self, List.of(former))).hasSize(2);
  }

  @Test
  void aSnapshotOfAMemberThatHasNotCaughtUpCountsForThatMemberOnly() {
    List<Wallet> others = WALLETS.subList(1, 5);

    recovery.merged(ofLegacyMember(others.get(0)), true);
    recovery.merged(ofLegacyMember(others.get(1)), true);
    recovery.merged(ofLegacyMember(others.get(2)), false);
    assertThat(recovery.waitingFor(restarted, others)).containsExactly(others.get(3));

    recovery.merged(ofLegacyMember(others.get(2)), true);
    assertThat(recovery.waitingFor(restarted, others)).isEmpty();
  }

  /** The third member knows that the second one has lost its memory since it gave its snapshot. */
  @Test
  void aSnapshotOfAnIncarnationThatIsOverDoesNotCount() {
    Wallet second = WALLETS.get(1);
    Wallet third = WALLETS.get(2);

    recovery.merged(view(1, 1), true);
    Incarnations known = Incarnations.NONE.with(second, 2).with(third, 1);
    recovery.merged(new IncarnationView(third, 1, known), true);

    assertThat(recovery.waitingFor(restarted, List.of(second, third))).containsExactly(second);
  }

  @Test
  void aMemberThatAnOperatorGaveUpIsAccountedFor() {
    List<Wallet> others = WALLETS.subList(1, 3);

    recovery.merged(ofLegacyMember(others.get(0)), true);
    assertThat(recovery.waitingFor(restarted, others)).isNotEmpty();

    recovery.lost(others.get(1));
    assertThat(recovery.waitingFor(restarted, others)).isEmpty();
  }

  @Test
  void aNodeThatIsKnownToHaveForgottenHoldsNothing() {
    IncarnationView self = view(0, 1);
    Incarnations known = Incarnations.NONE.with(WALLETS.get(0), 2).with(WALLETS.get(1), 1);

    assertThat(holders(self, List.of(new IncarnationView(WALLETS.get(1), 1, known)))).isEmpty();
  }

  @Test
  void aLegacyMemberCountsByItsWord() {
    IncarnationView self = view(0, 5);

    assertThat(holders(self, List.of(ofLegacyMember(WALLETS.get(1))))).hasSize(2);
  }

  /** Of a member that knows no incarnation but its own. */
  private static IncarnationView view(int member, long incarnation) {
    Wallet wallet = WALLETS.get(member);
    return new IncarnationView(wallet, incarnation, Incarnations.NONE.with(wallet, incarnation));
  }

  private static Optional<String> firstViolation(
      int size, Broken broken, int mostForgetful, int seeds) {
    return LongStream.range(0, seeds)
        .mapToObj(seed -> new QuorumModel(size, broken, mostForgetful, seed).run())
        .flatMap(Optional::stream)
        .findFirst();
  }
}
