package io.novakms.quorum;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.testing.ManualTime;
import io.novakms.testing.MemoryTrust;
import io.novakms.trust.Directory;
import io.novakms.trust.TrustEvent;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Catching up beside debts, membership changes, new incarnations and other secrets. */
class CatchUpSafeguardsTest {
  private static final Wallet SELF = wallet(1);
  private static final Wallet B = wallet(2);
  private static final Wallet C = wallet(3);
  private static final Wallet D = wallet(4);
  private static final SecretHash SECRET = secret(1);
  private static final SecretHash OTHER = secret(2);
  private static final SecretHash ROTATED = secret(3);

  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF,
          () -> new UUID(0, 0),
          any -> true,
          new ManualTime(),
          Optional.empty(),
          Optional.empty());
  private final MemoryTrust trust = new MemoryTrust();
  private final CatchUp catchUp = new CatchUp(incarnations, trust);

  @Test
  void debtorVouchesForNothingEvenIfItIsAlone() {
    startBeside();
    assertThat(catchUp.state(SECRET)).isEqualTo(new MemoryState(catchUp.own(), true, false));

    loseJournal();

    assertThat(catchUp.state(SECRET)).isEqualTo(new MemoryState(catchUp.own(), false, true));
  }

  @Test
  void nodeWithConsentVotesOnceItHasMergedEveryRunningMemberButHasNotCaughtUp() {
    startBeside(B, C, D, wallet(5));
    catchUp.watch(wallet(5)::equals);
    incarnations.relyOn(Basis.CONSENT, catchUp.incarnation());
    merge(B, true);
    merge(C, true);
    assertThat(isVoting()).isFalse();

    merge(D, false);
    catchUp.watch(_ -> false);

    assertThat(isVoting()).isTrue();
    assertThat(catchUp.voting(OTHER).isCaughtUp()).isFalse();
    assertThat(catchUp.state(SECRET).isCaughtUp()).isFalse();
    assertThat(List.of(B, C, D, wallet(5))).filteredOn(catchUp::isGivenUp).containsOnly(wallet(5));
  }

  @Test
  void nodeThatIsCutOffGivesUpNoMember() {
    startBeside(B, C);
    incarnations.relyOn(Basis.CONSENT, catchUp.incarnation());
    catchUp.watch(_ -> true);
    assertThat(isVoting()).isFalse();

    catchUp.watch(_ -> false);
    merge(B, true);

    assertThat(isVoting()).isFalse();
  }

  @Test
  void nodeWithoutConsentGivesUpNoMember() {
    startBeside(B, C);
    catchUp.watch(C::equals);

    merge(B, true);

    assertThat(isVoting()).isFalse();
  }

  @Test
  void lossThatAnEarlierProcessAcceptedWaivesNoMembersClaims() {
    startBeside(B, C);
    catchUp.watch(C::equals);
    incarnations.relyOn(Basis.ACCEPTED_LOSS, catchUp.incarnation());

    merge(B, true);

    assertThat(isVoting()).isTrue();
    assertThat(catchUp.isGivenUp(C)).isFalse();
  }

  @Test
  void debtorDoesNotVoteWhateverItsJournalSays() {
    startBeside(B, C);
    incarnations.relyOn(Basis.ORDERLY_STOP, catchUp.incarnation());
    assertThat(isVoting()).isTrue();

    loseJournal();

    assertThat(isVoting()).isFalse();
  }

  @Test
  void debtorsIncarnationIsNotRecordedAsComplete() {
    loseJournal();

    catchUp.begin(SECRET, true, true);

    assertThat(incarnations.hasCaughtUp()).isFalse();
  }

  @Test
  void onlyMembersThatHaveCaughtUpEndADebt() {
    loseJournal();
    startBeside(B, C);
    merge(B, true);
    merge(B, false);
    merge(C, true);
    assertThat(catchUp.status().waitingFor()).contains(B);
    assertThat(trust.current().isLost()).isTrue();

    merge(B, true);

    assertThat(trust.current().isLost()).isFalse();
  }

  @Test
  void askingWhetherSourcesWouldEndADebtChangesNothing() {
    loseJournal();
    assertThat(catchUp.wouldRepay(Set.of(B, C))).as("before the members are known").isFalse();
    startBeside(B, C);

    assertThat(catchUp.wouldRepay(Set.of(B))).isFalse();
    assertThat(catchUp.wouldRepay(Set.of(B, C))).isTrue();
    assertThat(trust.current().isLost()).isTrue();
  }

  @Test
  void dataThatArrivesAfterTheMemoryWasSetAsideCountsForNothing() {
    startBeside(B);
    catchUp.end();
    merge(B, true);
    assertThat(incarnations.hasCaughtUp()).isFalse();

    loseJournal();
    merge(B, true);

    assertThat(trust.current().isLost()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void debtLastsWhileAFormerMajorityHasNoSource(boolean isCoordinated) {
    loseJournal();
    startBeside(B);
    change(Set.of(SELF, B, C), Set.of(SELF, B));
    catchUp.memberships().coordinateWhile(() -> isCoordinated);

    merge(B, true);

    assertThat(trust.current().isLost()).isEqualTo(isCoordinated);
    assertThat(isCaughtUp()).isEqualTo(!isCoordinated);
  }

  @Test
  void formerMajorityThatDepartedOrWasDeclaredLostIsNotAwaitedByADebtor() {
    loseJournal();
    startBeside(B, C, D);
    change(Set.of(D, wallet(5)), Set.of(SELF, B, C, D));
    catchUp.memberships().departed(Set.of(wallet(5)));
    merge(B, true);
    merge(C, true);
    assertThat(trust.current().isLost()).isTrue();

    catchUp.lost(List.of(D));

    assertThat(trust.current().isLost()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeAwaitsTheRemovedMembersOfAMembershipInWhichItVoted(boolean voted) {
    startBeside(B);
    change(Set.of(voted ? SELF : D, B, C), Set.of(SELF, B));
    merge(B, true);
    assertThat(isCaughtUp()).isEqualTo(!voted);

    catchUp.memberships().departed(Set.of(C));

    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void majorityOfDebtorsCountsOnlyAfterOneHasRecovered() {
    startBeside(B, C);
    List.of(B, C)
        .forEach(
            member ->
                catchUp.merged(catchUp.incarnation(), new MemoryState(view(member), false, true)));
    assertThat(isCaughtUp()).isFalse();

    merge(B, false);

    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void legacyMemberIsPulledAgainAfterItReturnsAndInANewIncarnation() {
    Members withLegacy = new Members(Set.of(B), Set.of(C));
    startBeside(B);
    catchUp.merged(catchUp.incarnation(), MemoryState.unknown(C));
    catchUp.know(new Members(Set.of(B), Set.of()));
    catchUp.know(withLegacy);
    assertThat(catchUp.status().waitingFor()).contains(C);

    catchUp.merged(catchUp.incarnation(), MemoryState.unknown(C));
    incarnations.end();
    assertThat(catchUp.status().waitingFor()).contains(C);

    catchUp.lost(List.of(C));
    assertThat(catchUp.status().waitingFor()).containsExactly(B);
  }

  @Test
  void declarationAndDataBelongToTheIncarnationInWhichTheyArrive() {
    startBeside(B);
    incarnations.end();
    catchUp.lost(List.of(B));
    assertThat(catchUp.isLost(List.of(B))).isTrue();

    incarnations.end();
    assertThat(catchUp.isLost(List.of(B))).isFalse();

    incarnations.end();
    merge(B, true);
    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void declarationEndsWithTheMemory() {
    startBeside(B);
    catchUp.lost(List.of(B));
    catchUp.end();
    assertThat(catchUp.isLost(List.of(B))).isFalse();

    merge(B, true);
    catchUp.begin(OTHER, true, false);

    assertThat(isCaughtUp()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void creatorOfTheSecretMustCatchUpOnlyIfAnotherProcessCameAfterIt(boolean wasKnown) {
    catchUp.know(new Members(Set.of(B), Set.of()));
    catchUp.begin(SECRET, true, true);
    if (wasKnown) {
      catchUp.learn(view(B));
    }

    catchUp.learn(
        new IncarnationView(B, 5, Incarnations.NONE.with(SELF, catchUp.incarnation() + 1)));

    assertThat(catchUp.isFirst()).isEqualTo(!wasKnown);
    assertThat(isCaughtUp()).isEqualTo(!wasKnown);
  }

  @Test
  void memoryWhoseIncarnationHadEndedDoesNotReturnCaughtUp() {
    startBeside(B);
    merge(B, true);
    incarnations.end();

    catchUp.end();
    catchUp.begin(SECRET, true, false);

    assertThat(isCaughtUp()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void rotationInheritsOnlyTheMemoryOfAnEarlierGeneration(boolean isEarlier, boolean isAside) {
    startBeside(B);
    merge(B, true);
    if (isAside) {
      catchUp.end();
    }

    catchUp.rotate(List.of(isEarlier ? SECRET : OTHER), ROTATED);
    if (isAside) {
      catchUp.begin(ROTATED, true, false);
    }

    assertThat(catchUp.caughtUpView(ROTATED).isPresent()).isEqualTo(isEarlier);
  }

  @Test
  void remembersAtMost64Secrets() {
    catchUp.know(new Members(Set.of(B), Set.of()));
    for (int i = 1; i <= 65; i++) {
      catchUp.begin(secret(i), true, true);
      assertThat(catchUp.isFirst()).isEqualTo(i <= 64);
      merge(B, true);
      catchUp.end();
    }

    catchUp.begin(secret(65), true, false);

    assertThat(isCaughtUp()).isFalse();
  }

  @Test
  void soleMemberWithoutASecretHasNotCaughtUp() {
    catchUp.know(new Members(Set.of(), Set.of()));

    assertThat(isCaughtUp()).isFalse();
  }

  @Test
  void catchingUpIsRecordedWithoutAFurtherCall() {
    catchUp.begin(OTHER, true, true);
    assertThat(incarnations.hasCaughtUp()).isTrue();

    incarnations.end();
    startBeside(B);
    catchUp.lost(List.of(B));
    assertThat(incarnations.hasCaughtUp()).isTrue();

    incarnations.end();
    startBeside(B, C);
    merge(B, true);
    catchUp.know(new Members(Set.of(B), Set.of()));
    assertThat(incarnations.hasCaughtUp()).isTrue();
  }

  @Test
  void dataOfAMemberThatThisNodeKnowsToHaveRestartedDoesNotCount() {
    startBeside(B, C);
    merge(B, true);

    catchUp.learn(new IncarnationView(B, 6, Incarnations.NONE));
    merge(C, true);

    assertThat(catchUp.status().waitingFor()).containsExactly(B);
  }

  @Test
  void nodeThatIsOnlyCatchingUpStatesNoDebt() {
    startBeside(B);

    assertThat(catchUp.state(SECRET)).isEqualTo(new MemoryState(catchUp.own(), false, false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hearingFromAMemberDoesNotChangeWhetherTheIncarnationIsComplete(boolean isComplete) {
    catchUp.begin(SECRET, true, isComplete);

    catchUp.learn(view(B));

    assertThat(incarnations.hasCaughtUp()).isEqualTo(isComplete);
  }

  private boolean isCaughtUp() {
    return catchUp.status().isCaughtUp();
  }

  private boolean isVoting() {
    return catchUp.voting(SECRET).isCaughtUp();
  }

  private void startBeside(Wallet... others) {
    catchUp.begin(SECRET, true, false);
    catchUp.know(new Members(Set.of(others), Set.of()));
  }

  private void change(Set<Wallet> from, Set<Wallet> to) {
    catchUp.memberships().coordinateWhile(() -> true);
    catchUp
        .memberships()
        .merge(
            MembershipLog.EMPTY
                .with(new Roster(from, new ChainPosition(1, 1)))
                .with(new Roster(to, new ChainPosition(2, 2))));
  }

  private void loseJournal() {
    FoundJournals none = new FoundJournals(FoundJournals.Reading.COMPLETE, 0, List.of(), Map.of());
    trust.apply(new TrustEvent.Read(new Directory(none, Set.of(), catchUp.incarnation())));
    trust.apply(new TrustEvent.Reported(B, new JournalPosition(7, 0, 1, 0)));
  }

  private void merge(Wallet member, boolean hadCaughtUp) {
    catchUp.merged(catchUp.incarnation(), new MemoryState(view(member), hadCaughtUp));
  }

  private IncarnationView view(Wallet member) {
    return new IncarnationView(member, 5, Incarnations.NONE.with(SELF, catchUp.incarnation()));
  }

  private static SecretHash secret(int number) {
    return new SecretHash(HexFormat.of().toHexDigits(number).repeat(8));
  }
}
