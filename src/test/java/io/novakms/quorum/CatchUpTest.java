package io.novakms.quorum;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.IncarnationKeeper.Ending;
import io.novakms.journal.IncarnationLog;
import io.novakms.journal.IncarnationMark;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ManualTime;
import io.novakms.testing.MemoryTrust;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final Wallet SELF = wallet(1);
  private static final Wallet B = wallet(2);
  private static final Wallet C = wallet(3);
  private static final SecretHash SECRET = TestSecrets.secret(1).hash();
  private static final SecretHash OTHER = TestSecrets.secret(2).hash();

  private final Set<Wallet> members = new HashSet<>(List.of(B, C));
  private UUID memory = UUID.randomUUID();
  private final ManualTime time = new ManualTime();
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF, () -> memory, members::contains, time, Optional.empty(), Optional.empty());
  private final CatchUp catchUp = new CatchUp(incarnations, new MemoryTrust());

  @Test
  void nothingIsKnownBeforeTheMembersAre() {
    catchUp.begin(SECRET, true, false);

    assertThat(catchUp.caughtUpView(SECRET)).isEmpty();
    assertThat(catchUp.status().isCaughtUp()).isFalse();
  }

  @Test
  void aSoleMemberIsCaughtUpAsLongAsItIsAlone() {
    catchUp.begin(SECRET, true, false);
    catchUp.know(new Members(Set.of(), Set.of()));
    assertThat(catchUp.caughtUpView(SECRET)).contains(incarnations.own());

    catchUp.know(of(B));
    assertThat(catchUp.caughtUpView(SECRET)).isEmpty();
    assertThat(catchUp.status().waitingFor()).containsExactly(B);
  }

  @Test
  void theNodeThatMadeTheSecretIsCaughtUpFromTheStart() {
    catchUp.begin(SECRET, true, true);
    catchUp.know(of(B, C));

    assertThat(catchUp.caughtUpView(SECRET)).contains(incarnations.own());
    assertThat(catchUp.caughtUpView(OTHER)).isEmpty();
    assertThat(catchUp.status()).isEqualTo(new CatchUp.Status(true, Set.of(), Set.of()));
  }

  @Test
  void aMadeSecretThatComesBackWithoutItsRecordsIsNotCaughtUp() {
    catchUp.know(of(B, C));
    catchUp.begin(SECRET, true, true);
    switchTo(OTHER, false);
    assertThat(catchUp.caughtUpView(OTHER)).isEmpty();

    switchTo(SECRET, false);
    assertThat(catchUp.status().isCaughtUp()).isFalse();
    catchUp.end();
    catchUp.begin(SECRET, false, true);
    assertThat(catchUp.status().isCaughtUp()).isFalse();
  }

  @Test
  void aMemoryThatComesBackIsCaughtUpAsBefore() {
    catchUp.know(of(B, C));
    catchUp.begin(SECRET, true, true);
    switchTo(OTHER, false);
    switchTo(SECRET, true);
    assertThat(catchUp.caughtUpView(SECRET)).isPresent();

    switchTo(OTHER, true);
    assertThat(catchUp.caughtUpView(OTHER)).as("it had not caught up before").isEmpty();
  }

  @Test
  void twoOfThreeThatHaveCaughtUpBringANodeUpToDate() {
    startBeside(B, C, wallet(4), wallet(5));
    merged(B, true);
    merged(C, true);
    assertThat(catchUp.status().waitingFor()).containsExactly(wallet(4), wallet(5));

    merged(wallet(4), false);
    assertThat(catchUp.status().isCaughtUp()).isFalse();
    merged(wallet(4), true);
    assertThat(catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void membersThatAreAllAccountedForNeedNotHaveCaughtUp() {
    startBeside(B, C);
    merged(B, false);
    assertThat(catchUp.status().isCaughtUp()).isFalse();

    merged(C, false);
    assertThat(catchUp.status().isCaughtUp()).isTrue();
    catchUp.know(of(B, C, wallet(4)));
    assertThat(catchUp.status().isCaughtUp()).as("a member that joins changes nothing").isTrue();
  }

  @Test
  void whatAMemberGaveBeforeItHeardOfThisIncarnationDoesNotCount() {
    startBeside(B);

    long own = incarnations.incarnation();
    catchUp.merged(
        own, new MemoryState(new IncarnationView(B, 5, Incarnations.NONE.with(B, 5)), true));
    catchUp.merged(own, new MemoryState(knowing(B, own - 1), true));
    assertThat(catchUp.status().isCaughtUp()).isFalse();

    merged(B, false);
    assertThat(catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void anIncarnationThatIsRaisedStartsOver() {
    startBeside(B);
    long former = incarnations.incarnation();
    merged(B, true);
    assertThat(catchUp.status().isCaughtUp()).isTrue();

    incarnations.learn(knowing(B, former + 1000));
    assertThat(catchUp.caughtUpView(SECRET)).isEmpty();
    catchUp.merged(former, new MemoryState(knowing(B, incarnations.incarnation()), true));
    assertThat(catchUp.caughtUpView(SECRET)).as("begun in a former life").isEmpty();

    merged(B, true);
    assertThat(catchUp.caughtUpView(SECRET)).contains(incarnations.own());
  }

  @Test
  void anIncarnationThatGoesOnIsCaughtUpIfItWasBefore() {
    Restarted restarted = new Restarted(true);
    assertThat(restarted.catchUp.caughtUpView(SECRET)).isEmpty();
    assertThat(restarted.catchUp.status().isCaughtUp()).isFalse();

    restarted.readJournal();
    assertThat(restarted.catchUp.caughtUpView(SECRET)).contains(restarted.incarnations.own());
    assertThat(restarted.incarnations.incarnation()).isEqualTo(7);

    restarted.incarnations.learn(knowing(B, 8));
    assertThat(restarted.catchUp.caughtUpView(SECRET)).isEmpty();
  }

  @Test
  void anIncarnationThatGoesOnAndHadNotCaughtUpHasToRecover() {
    Restarted restarted = new Restarted(false);
    restarted.readJournal();
    assertThat(restarted.catchUp.caughtUpView(SECRET)).isEmpty();
    assertThat(restarted.incarnations.isComplete(7)).isFalse();

    restarted.catchUp.merged(7, new MemoryState(knowing(B, 7), true));
    restarted.catchUp.merged(7, new MemoryState(knowing(C, 7), true));

    assertThat(restarted.catchUp.caughtUpView(SECRET)).isPresent();
    assertThat(restarted.incarnations.isComplete(7)).as("for the next process").isTrue();
  }

  /** A process whose journal says that its node had caught up, or did not, in incarnation 7. */
  private final class Restarted {
    private final IncarnationMark former;
    private final KnownIncarnations incarnations =
        new KnownIncarnations(
            () -> SELF,
            () -> new UUID(0, 9),
            wallet -> true,
            time,
            Optional.of(new NoDisk()),
            Optional.of(Duration.ofDays(1)));
    private final CatchUp catchUp = new CatchUp(incarnations, new MemoryTrust());

    Restarted(boolean caughtUp) {
      former = new IncarnationMark(7, caughtUp, Map.of(B, 4L), time.millis());
      catchUp.begin(SECRET, true, false);
      catchUp.know(of(B, C));
    }

    void readJournal() {
      incarnations.begin(SECRET, Optional.of(former), Ending.SEALED, new NoDisk()::append);
    }
  }

  /** Takes everything. */
  private static final class NoDisk implements IncarnationLog {
    @Override
    public CompletableFuture<Void> append(IncarnationMark mark) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void await(CompletableFuture<Void> durable) {
      assertThat(durable).isCompleted();
    }
  }

  @Test
  void anOperatorsWordCountsUntilTheIncarnationEnds() {
    startBeside(B, C);
    merged(B, true);
    catchUp.lost(List.of(C));
    assertThatThrownBy(() -> catchUp.lost(List.of(B, wallet(9))))
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("no other member has the wallet");
    assertThat(catchUp.status()).isEqualTo(new CatchUp.Status(true, Set.of(), Set.of(C)));
    assertThat(catchUp.isLost(List.of(C))).isTrue();

    switchTo(OTHER, false);
    assertThat(catchUp.isLost(List.of(C))).isFalse();
    assertThat(catchUp.status().waitingFor()).containsExactly(B, C);
  }

  @Test
  void aLegacyMemberHasToBePulledFrom() {
    catchUp.begin(SECRET, true, false);
    catchUp.know(new Members(Set.of(B), Set.of(C)));
    merged(B, true);
    assertThat(catchUp.status().waitingFor()).containsExactly(C);

    catchUp.merged(incarnations.incarnation(), MemoryState.unknown(C));
    assertThat(catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void aMemberWithoutAnIncarnationIsNotCaughtUp() {
    startBeside(B, C);

    catchUp.merged(incarnations.incarnation(), MemoryState.unknown(B));
    catchUp.merged(incarnations.incarnation(), MemoryState.unknown(C));
    assertThat(catchUp.status().isCaughtUp()).as("each is accounted for").isTrue();
    catchUp.end();
    catchUp.begin(OTHER, false, false);
    catchUp.know(of(B, C, wallet(4), wallet(5)));
    List.of(B, C, wallet(4))
        .forEach(one -> catchUp.merged(incarnations.incarnation(), MemoryState.unknown(one)));
    assertThat(catchUp.status().waitingFor()).containsExactly(wallet(5));
  }

  private void switchTo(SecretHash hash, boolean isBack) {
    catchUp.end();
    memory = UUID.randomUUID();
    catchUp.begin(hash, isBack, false);
  }

  /** A memory begins that is not the first under its secret. */
  private void startBeside(Wallet... askable) {
    catchUp.begin(SECRET, true, false);
    catchUp.know(of(askable));
  }

  private void merged(Wallet from, boolean isCaughtUp) {
    long own = incarnations.incarnation();
    IncarnationView view =
        new IncarnationView(from, 5, Incarnations.NONE.with(from, 5).with(SELF, own));
    catchUp.merged(own, new MemoryState(view, isCaughtUp));
  }

  /** What {@code member} reports, which knows of that incarnation of this node. */
  private static IncarnationView knowing(Wallet member, long incarnation) {
    return new IncarnationView(member, 5, Incarnations.NONE.with(SELF, incarnation));
  }

  private static Members of(Wallet... askable) {
    return new Members(Set.of(askable), Set.of());
  }

  @Test
  void aMemoryThatEndedIsNotCaughtUp() {
    catchUp.begin(SECRET, true, true);
    catchUp.know(of(B));
    catchUp.end();

    assertThat(catchUp.caughtUpView(SECRET)).isEqualTo(Optional.empty());
  }

  @Test
  void soleMemberStatesNothingBeforeItsJournalIsRead() {
    Restarted restarted = new Restarted(true);
    restarted.catchUp.know(of());

    assertThat(restarted.catchUp.caughtUpView(SECRET)).isEmpty();
    assertThatThrownBy(() -> restarted.catchUp.durableState(SECRET))
        .isInstanceOf(KmsException.class);

    restarted.readJournal();
    assertThat(restarted.catchUp.durableState(SECRET).isCaughtUp()).isTrue();
  }
}
