package io.novakms.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.IncarnationKeeper.Ending;
import io.novakms.journal.IncarnationLog;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The incarnation of a node, and the incarnations that it knows of. */
class KnownIncarnationsTest {
  private static final Wallet SELF = Members.wallet(1);
  private static final Wallet PEER = Members.wallet(2);
  private static final Wallet OTHER = Members.wallet(3);
  private static final Wallet STRANGER = Members.wallet(9);

  private static final Optional<Duration> DAY = Optional.of(Duration.ofDays(1));
  private static final SecretHash SECRET = TestSecrets.verified(1).secret().hash();

  private final Journal journal = new Journal();
  private final ManualTime time = new ManualTime();
  private final Set<Wallet> members = new HashSet<>(Set.of(PEER, OTHER));
  private UUID memory = new UUID(0, 1);
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF, () -> memory, members::contains, time, Optional.empty(), Optional.empty());
  private final long born = time.millis();
  private final IncarnationMark seventh = new IncarnationMark(7, true, Map.of(), born);

  @Test
  void incarnationIsTheTimeAtWhichItBeganAndStaysTheSame() {
    time.advance(Duration.ofHours(1));

    assertThat(incarnations.incarnation()).isEqualTo(born);
    assertThat(incarnations.own())
        .isEqualTo(new IncarnationView(SELF, born, Incarnations.NONE.with(SELF, born)));
  }

  @Test
  void anotherIncarnationBeginsWhereTheStoreWasEmptied() {
    memory = new UUID(0, 2);
    assertThat(incarnations.incarnation()).isEqualTo(born + 1);

    time.advance(Duration.ofMinutes(1));
    memory = new UUID(0, 3);

    assertThat(incarnations.own().incarnation()).isEqualTo(time.millis());
  }

  @Test
  void latestIncarnationOfEachMemberIsRemembered() {
    incarnations.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(OTHER, 8)));
    incarnations.learn(new IncarnationView(OTHER, 7, Incarnations.NONE.with(PEER, 4)));

    assertThat(incarnations.others()).isEqualTo(Incarnations.NONE.with(PEER, 5).with(OTHER, 8));
    assertThat(incarnations.own().known().of(OTHER)).isEqualTo(8);
  }

  @Test
  void incarnationRisesAboveOneThatAnotherMemberNames() {
    incarnations.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, born)));
    assertThat(incarnations.incarnation()).isEqualTo(born);

    incarnations.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, born + 10)));

    assertThat(incarnations.incarnation()).isEqualTo(born + 11);
    assertThat(incarnations.own().known().of(SELF)).isEqualTo(born + 11);
  }

  @Test
  void incarnationsThatNoClockCanHaveGivenAreNotBelieved() {
    long last = (1L << 53) - 1;
    incarnations.learn(
        new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, last).with(OTHER, last)));

    assertThat(incarnations.incarnation()).isEqualTo(born);
    assertThat(incarnations.others()).isEqualTo(Incarnations.NONE.with(PEER, 5));
  }

  @Test
  void legacyMemberHasNoIncarnation() {
    incarnations.learn(IncarnationView.ofLegacyMember(PEER));

    assertThat(incarnations.others()).isEqualTo(Incarnations.NONE);
  }

  @Test
  void onlyIncarnationsOfMembersAreKept() {
    incarnations.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(STRANGER, 6)));
    assertThat(incarnations.others()).isEqualTo(Incarnations.NONE.with(PEER, 5));

    members.remove(PEER);
    incarnations.learn(new IncarnationView(OTHER, 7, Incarnations.NONE));

    assertThat(incarnations.others()).isEqualTo(Incarnations.NONE.with(OTHER, 7));
  }

  @Test
  void incarnationGoesOnWhereTheJournalWasReadWhole() {
    KnownIncarnations next =
        afterwards(DAY, new IncarnationMark(7, true, Map.of(PEER, 5L), time.millis()), true);

    assertThat(next.own()).isEqualTo(new IncarnationView(SELF, 7, known(7, 5)));
    assertThat(journal.reported())
        .isEqualTo(new IncarnationMark(7, true, Map.of(PEER, 5L), time.millis()));
  }

  @Test
  void anotherIncarnationBeginsWhereTheJournalWasCut() {
    IncarnationMark former = new IncarnationMark(born + 9, true, Map.of(PEER, 5L), time.millis());

    KnownIncarnations next = afterwards(DAY, former, false);

    assertThat(next.own()).isEqualTo(new IncarnationView(SELF, born + 10, known(born + 10, 5)));
    assertThat(journal.reported().isComplete()).isFalse();
  }

  @Test
  void anotherIncarnationBeginsInAnEnclave() {
    assertThat(afterwards(Optional.empty(), seventh, true).incarnation()).isEqualTo(born);
  }

  @Test
  void anotherIncarnationBeginsWhereTheNodeWasAwayForTooLong() {
    time.advance(Duration.ofDays(1));
    assertThat(afterwards(DAY, seventh, true).isComplete(7)).isTrue();

    time.advance(Duration.ofMillis(1));
    KnownIncarnations next = afterwards(DAY, seventh, true);
    assertThat(next.incarnation()).isEqualTo(time.millis());
  }

  @Test
  void incarnationContinuesAfterAnOrderlyStopOfAnyLengthButMustCatchUpAgain() {
    time.advance(Duration.ofDays(400));

    KnownIncarnations next = afterAnOrderlyStop(seventh, born);

    assertThat(next.incarnation()).isEqualTo(7);
    assertThat(next.hasCaughtUp()).isFalse();
    assertThat(next.basis()).isEqualTo(Basis.ORDERLY_STOP);
  }

  @Test
  void orderlyStopDoesNotCountIfTheNodeWasRegisteredAgainMeanwhile() {
    time.advance(Duration.ofDays(2));

    assertThat(afterAnOrderlyStop(seventh, born + 1).basis()).isEqualTo(Basis.WHOLE_JOURNAL);

    IncarnationMark later = journal.reported();
    time.advance(Duration.ofDays(2));
    assertThat(afterAnOrderlyStop(later, born + 1).basis()).isEqualTo(Basis.WHOLE_JOURNAL);
  }

  @Test
  void anotherIncarnationBeginsWhereAMemberKnowsThatThisOneIsOver() {
    KnownIncarnations next = kept(DAY);
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, 8)));
    next.begin(SECRET, Optional.of(seventh), Ending.UNSEALED, journal::append);
    assertThat(next.incarnation()).isEqualTo(born);

    KnownIncarnations later = afterwards(DAY, seventh, true);
    assertThat(later.incarnation()).isEqualTo(7);
    later.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, 8)));

    assertThat(later.incarnation()).isEqualTo(9);
    assertThat(journal.reported().incarnation()).isEqualTo(9);
    assertThat(journal.reported().isComplete()).isFalse();
  }

  @Test
  void memberThatKnowsLessDoesNotReviveAnIncarnation() {
    KnownIncarnations next = kept(DAY);
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE.with(SELF, 8)));
    next.learn(new IncarnationView(OTHER, 5, Incarnations.NONE.with(SELF, 7)));

    next.begin(SECRET, Optional.of(seventh), Ending.UNSEALED, journal::append);

    assertThat(next.incarnation()).isEqualTo(born);
    assertThat(next.hasCaughtUp()).isFalse();
  }

  @Test
  void incarnationGoesOnOnceInAProcess() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    memory = new UUID(0, 2);
    assertThat(next.reported()).isEmpty();

    next.begin(SECRET, Optional.of(journal.reported()), Ending.UNSEALED, journal::append);

    assertThat(next.incarnation()).isGreaterThanOrEqualTo(born);
    assertThat(journal.reported().isComplete()).isFalse();
  }

  @Test
  void nothingIsStatedBeforeTheIncarnationIsDecided() {
    KnownIncarnations next = kept(DAY);
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE));

    assertThat(next.reported()).isEmpty();
    assertThatThrownBy(next::durable).isInstanceOf(KmsException.class);
    assertThat(journal.reported).isEmpty();

    next.begin(SECRET, Optional.empty(), Ending.UNSEALED, journal::append);
    assertThat(next.durable().known().of(PEER)).isEqualTo(5);
    assertThat(journal.reported().known()).containsEntry(PEER, 5L);
  }

  @Test
  void nothingIsStatedThatARestartWouldForget() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    journal.isFull = true;
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE));

    assertThatThrownBy(next::durable).isInstanceOf(KmsException.class);
    assertThat(next.own().known().of(PEER)).isEqualTo(5);

    journal.isFull = false;
    assertThat(next.durable().known().of(PEER)).isEqualTo(5);
    assertThat(journal.reported().known()).containsEntry(PEER, 5L);
    assertThat(journal.awaited).isGreaterThan(1);
  }

  @Test
  void memoryThatBecameCompleteIsCompleteAfterARestart() {
    KnownIncarnations next = kept(DAY);
    next.begin(SECRET, Optional.empty(), Ending.UNSEALED, journal::append);
    next.complete(born - 1);
    assertThat(journal.reported().isComplete()).isFalse();

    next.complete(born);
    next.complete(born);

    assertThat(journal.reported().isComplete()).isTrue();
    assertThat(journal.reported).hasSize(2);
    KnownIncarnations later = afterwards(DAY, journal.reported(), true);
    assertThat(later.isComplete(born)).isTrue();
    assertThat(later.isComplete(born + 1)).isFalse();
  }

  @Test
  void journalIsToldNowAndThenThatTheIncarnationGoesOn() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    time.advance(Duration.ofHours(3));
    next.goesOn();
    assertThat(journal.reported).hasSize(1);

    time.advance(Duration.ofMillis(1));
    next.goesOn();
    next.goesOn();

    assertThat(journal.reported).hasSize(2);
    assertThat(journal.reported().atMs()).isEqualTo(time.millis());
  }

  @Test
  void statementDoesNotWaitForAMarkInWhichOnlyTheTimeIsNew() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    journal.hangs = true;
    time.advance(Duration.ofHours(4));

    next.goesOn();

    assertThat(journal.reported).hasSize(2);
    assertThat(next.durable().incarnation()).isEqualTo(7);
  }

  @Test
  void markThatFailedIsReplacedByTheNextOneWithANewTime() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    journal.isFull = true;
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE));
    journal.isFull = false;
    time.advance(Duration.ofHours(4));

    next.goesOn();

    assertThat(next.durable().known().of(PEER)).isEqualTo(5);
    assertThat(journal.reported).hasSize(2);
  }

  @Test
  void markThatHangsIsReplacedByTheNextOneWithANewTime() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    journal.hangs = true;
    next.learn(new IncarnationView(PEER, 5, Incarnations.NONE));
    assertThatThrownBy(next::durable).isInstanceOf(KmsException.class);
    journal.hangs = false;
    time.advance(Duration.ofHours(4));

    next.goesOn();

    assertThat(next.durable().known().of(PEER)).isEqualTo(5);
  }

  @Test
  void incarnationCanBeSavedAgainWithoutAChange() {
    KnownIncarnations next = afterwards(DAY, seventh, true);

    next.saveAgain();

    assertThat(journal.reported).containsExactly(seventh, seventh);
  }

  @Test
  void endedIncarnationIsNotContinuedByThisProcessOrTheNext() {
    KnownIncarnations next = kept(DAY);
    next.end();
    next.begin(SECRET, Optional.of(seventh), Ending.UNSEALED, journal::append);
    assertThat(next.hasCaughtUp()).isFalse();
    long ended = next.incarnation();

    next.end();

    assertThat(journal.reported().incarnation()).isGreaterThan(ended);
  }

  @Test
  void raisedIncarnationIsSavedEvenIfNothingElseIsNew() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    next.learn(new IncarnationView(PEER, 5, known(7, 5)));
    next.learn(new IncarnationView(PEER, 5, known(7, 5)));
    assertThat(journal.reported).hasSize(2);
    assertThat(next.wasSuperseded()).isFalse();

    next.learn(new IncarnationView(PEER, 5, known(8, 5)));

    assertThat(journal.reported().incarnation()).isEqualTo(9);
  }

  @Test
  void undecidedIncarnationIsNeitherCompleteNorSaved() {
    KnownIncarnations next = kept(DAY);

    next.complete(next.incarnation());
    next.goesOn();

    assertThat(next.hasCaughtUp()).isFalse();
    assertThat(journal.reported).isEmpty();
  }

  @Test
  void onlyTheNewJournalOfARotationCountsAsComplete() {
    KnownIncarnations next = afterwards(DAY, seventh, true);
    Journal rotated = new Journal();

    next.leave(journal::append);
    next.keepIn(rotated::append);

    assertThat(journal.reported().isComplete()).isFalse();
    assertThat(rotated.reported).containsExactly(seventh);
  }

  @Test
  void journalFromTheFarFutureMustCatchUpAgain() {
    IncarnationMark ahead =
        new IncarnationMark(7, true, Map.of(), born + Duration.ofDays(2).toMillis());

    assertThat(afterwards(DAY, ahead, true).hasCaughtUp()).isFalse();
  }

  /** Only a member that has lost nothing may replace another one's damaged journal. */
  @Test
  void nodeStaysWholeOverALongDowntimeOnlyWithAnUncutJournalThatWasWhole() {
    IncarnationMark behind = new IncarnationMark(7, false, Map.of(), born);
    IncarnationMark restarted =
        new IncarnationMark(7, false, Map.of(), born, 0, false, Basis.WHOLE_JOURNAL);
    time.advance(Duration.ofDays(2));

    assertThat(afterwards(DAY, seventh, true).basis()).isEqualTo(Basis.WHOLE_JOURNAL);
    assertThat(afterwards(DAY, restarted, true).basis()).isEqualTo(Basis.WHOLE_JOURNAL);
    assertThat(afterwards(DAY, seventh, false).basis()).isEqualTo(Basis.NONE);
    assertThat(afterwards(DAY, behind, true).basis()).isEqualTo(Basis.NONE);
  }

  @Test
  void consentLastsAsLongAsItsIncarnation() {
    KnownIncarnations next = afterwards(DAY, new IncarnationMark(7, false, Map.of(), born), true);
    next.relyOn(Basis.CONSENT, 6);
    assertThat(next.basis()).isEqualTo(Basis.NONE);

    next.relyOn(Basis.CONSENT, 7);

    IncarnationMark stored = journal.reported();
    assertThat(afterwards(DAY, stored, true).basis()).isEqualTo(Basis.CONSENT);
    assertThat(afterwards(DAY, stored, false).basis()).isEqualTo(Basis.NONE);
    assertThat(afterwards(Optional.empty(), stored, true).basis()).isEqualTo(Basis.NONE);
    time.advance(Duration.ofDays(2));
    assertThat(afterAnOrderlyStop(stored, born).basis()).isEqualTo(Basis.CONSENT);
    assertThat(afterwards(DAY, stored, true).basis()).isEqualTo(Basis.NONE);
    next.end();
    assertThat(next.basis()).isEqualTo(Basis.NONE);
  }

  @Test
  void consentBeforeTheJournalIsReadDoesNotApplyToIt() {
    KnownIncarnations next = kept(DAY);
    next.relyOn(Basis.CONSENT, next.incarnation());
    assertThat(next.basis()).isEqualTo(Basis.NONE);

    next.begin(SECRET, Optional.of(seventh), Ending.DOUBTFUL, journal::append);

    assertThat(next.basis()).isEqualTo(Basis.NONE);
  }

  private static Incarnations known(long self, long peer) {
    return Incarnations.NONE.with(SELF, self).with(PEER, peer);
  }

  private KnownIncarnations kept(Optional<Duration> longestAway) {
    return new KnownIncarnations(
        () -> SELF, () -> memory, members::contains, time, Optional.of(journal), longestAway);
  }

  /** A later process, whose journal says {@code former}. */
  private KnownIncarnations afterwards(
      Optional<Duration> longestAway, IncarnationMark former, boolean isWhole) {
    KnownIncarnations next = kept(longestAway);
    next.begin(
        SECRET, Optional.of(former), isWhole ? Ending.UNSEALED : Ending.DOUBTFUL, journal::append);
    return next;
  }

  private KnownIncarnations afterAnOrderlyStop(IncarnationMark former, long registeredAtMs) {
    KnownIncarnations next = kept(DAY);
    next.watchRegistration(atMs -> registeredAtMs <= atMs);
    next.begin(SECRET, Optional.of(former), Ending.SEALED, journal::append);
    return next;
  }

  /** Remembers what it took. */
  private static final class Journal implements IncarnationLog {
    private final List<IncarnationMark> reported = new ArrayList<>();
    private boolean isFull;
    private boolean hangs;
    private int awaited;

    IncarnationMark reported() {
      return reported.get(reported.size() - 1);
    }

    @Override
    public CompletableFuture<Void> append(IncarnationMark mark) {
      if (isFull) {
        throw new KmsException(Kind.STORAGE_FULL, "full");
      }
      reported.add(mark);
      return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
    }

    @Override
    public void await(CompletableFuture<Void> durable) {
      awaited++;
      if (!durable.isDone() || durable.isCompletedExceptionally()) {
        throw new KmsException(Kind.UNAVAILABLE, "not on the disk");
      }
    }
  }
}
