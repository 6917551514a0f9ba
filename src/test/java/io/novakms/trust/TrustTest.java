package io.novakms.trust;

import static io.novakms.testing.Members.wallet;
import static io.novakms.trust.TrustEvent.Simple.DAMAGE_FOUND;
import static io.novakms.trust.TrustEvent.Simple.LOSS_ACCEPTED;
import static io.novakms.trust.TrustEvent.Simple.READY;
import static io.novakms.trust.TrustEvent.Simple.SERVED_APPS;
import static io.novakms.trust.TrustEvent.Simple.SNAPSHOT_TAKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.trust.Debt.Cause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrustTest {
  private static final Optional<SecretHash> ORIGIN = Optional.of(new SecretHash("22".repeat(32)));
  private static final Wallet SELF = wallet(1);
  private static final Wallet B = wallet(2);
  private static final Wallet C = wallet(3);
  private static final long NOW = 100;
  private static final Found NOTED = journal(SELF, 10, 0, 5);
  private static final Found OLD = journal(SELF, 10, 0, 4);
  private static final Found LATER = journal(SELF, 20, 0, 6);
  private static final Found TEMPORARY = journal(SELF, NOW, 0, 1);
  private static final Found FOREIGN = journal(B, 30, 0, 9);
  private static final Found INTERIM = new Found(SELF, new JournalPosition(50, 1, 1, 0), false);

  private final Trust starting = start(noteOf(NOTED), true);
  private final Trust trusted = starting.after(read(NOTED));
  private final Trust lost = starting.after(read());
  private final Trust damaged = starting.after(DAMAGE_FOUND);
  private final Trust empty = start(Optional.empty(), true).after(read());
  private final Trust unread = starting.after(read(Reading.WITHOUT_OLDER, 1, Set.of()));

  @Test
  void onlyTheNotedWalletsJournalCoversANote() {
    assertThat(trusted.mayVouch()).isTrue();
    assertThat(starting.after(read(FOREIGN, LATER)).mayVouch()).isTrue();
    assertThat(cause(starting.after(read(FOREIGN)))).isEqualTo(Cause.MISSING);
    assertThat(cause(starting.after(read(FOREIGN, OLD)))).isEqualTo(Cause.OLD_COPY);
  }

  @Test
  void otherGenerationCoversANoteOnlyIfItIsLaterAndComplete() {
    Trust rotated = start(noteOf(journal(SELF, 10, 1, 1)), true);

    assertThat(rotated.after(read(LATER)).isLost()).isTrue();
    assertThat(cause(rotated.after(read(Reading.WITHOUT_OLDER, 1, Set.of()))))
        .isEqualTo(Cause.OLD_COPY);
    assertThat(starting.after(read(INTERIM)).isLost()).isTrue();
    assertThat(starting.after(read(journal(SELF, 10, 1, 1))).mayVouch()).isTrue();
  }

  @Test
  void noteOfAFormerWalletAcceptsItsSuccessorUnlessItWasLost() {
    Trust renewed = start(noteOf(FOREIGN), true);

    assertThat(renewed.after(read(NOTED)).mayVouch()).isTrue();
    assertThat(renewed.after(read(journal(B, 30, 0, 8), INTERIM)).isLost()).isTrue();
    Trust missing = renewed.after(read());
    assertThat(missing.announced(TEMPORARY.position())).isEqualTo(Trust.BEGINNING);
    assertThat(restart(missing).after(read(NOTED)).isLost()).isTrue();
    assertThat(restart(missing).after(read(FOREIGN)).mayVouch()).isTrue();
  }

  @Test
  void journalOfTheDebtEndsNoDebtEvenWithoutItsMark() {
    assertThat(cause(restart(lost).after(read(TEMPORARY)))).isEqualTo(Cause.EARLIER);
    assertThat(cause(lost.after(read(TEMPORARY)))).isEqualTo(Cause.MISSING);
    assertThat(restart(lost).after(read(LATER)).note()).isEqualTo(noteOf(NOTED));
  }

  @Test
  void lossOfAnEarlierReleaseEndsOnlyWithTheNotedIncarnation() {
    Trust upgraded = start(lost.note(), false);

    assertThat(upgraded.after(read(journal(SELF, 11, 0, 6))).needsData()).isTrue();
    assertThat(upgraded.after(read(NOTED)).mayVouch()).isTrue();
  }

  @Test
  void newSecretExcusesAnEmptyStoreButNoNotedLoss() {
    Trust.Subject subject = lost.subject();

    assertThat(
            Trust.start(subject, Optional.empty(), Optional.empty(), true, 1)
                .after(read())
                .mayVouch())
        .isTrue();
    assertThat(Trust.start(subject, lost.note(), Optional.empty(), true, 1).mayVouch()).isFalse();
  }

  @Test
  void markedJournalEndsNoEmptyStart() {
    assertThat(empty.markFrom()).contains(NOW);
    assertThat(
            restart(empty)
                .after(read(Reading.COMPLETE, 0, Set.of(FOREIGN), FOREIGN))
                .isEmptyStart())
        .isTrue();
    Trust back = restart(empty).after(read(FOREIGN));
    assertThat(back.mayUnmark()).isTrue();
    assertThat(back.markFrom()).isEmpty();
    assertThat(List.of(Trust.NO_STORE, empty, unread)).noneMatch(Trust::mayUnmark);
  }

  @Test
  void markedJournalOfAnOlderGenerationIsNoticedOnceItIsRead() {
    Trust waiting = restart(empty).after(read(Reading.WITHOUT_OLDER, 1, Set.of()));

    assertThat(waiting.after(read(Reading.COMPLETE, 1, Set.of(OLD), OLD, INTERIM)).isEmptyStart())
        .isTrue();
    assertThat(waiting.after(read(OLD, INTERIM)).mayVouch()).isTrue();
  }

  @Test
  void debtorAnnouncesNoNewPositionWhileItsJournalCanEndTheDebt() {
    Trust written =
        Trust.start(lost.subject(), lost.note(), Optional.of(Debt.NO_JOURNAL), false, 1);

    assertThat(lost.announced(TEMPORARY.position())).isEqualTo(NOTED.position());
    assertThat(lost.announced(OLD.position())).isEqualTo(OLD.position());
    assertThat(List.of(trusted, written))
        .allMatch(trust -> trust.announced(LATER.position()).equals(LATER.position()));
  }

  @Test
  void onlyATrustedStoreAdvancesItsNote() {
    TrustEvent reached = new TrustEvent.Reached(LATER.position());

    assertThat(trusted.after(reached).note()).isEqualTo(noteOf(LATER));
    assertThat(List.of(Trust.NO_STORE, starting, lost, empty, unread))
        .allMatch(trust -> trust.after(reached).equals(trust));
  }

  @Test
  void trustedMemoryNeedsNoJournalAfterARotation() {
    assertThat(trusted.after(read(Reading.COMPLETE, 1, Set.of()))).isEqualTo(trusted);
    assertThat(trusted.after(read(Reading.WITHOUT_OLDER, 1, Set.of())).mayVouch()).isFalse();
  }

  @Test
  void settingAJournalAsideNeitherBeginsNorEndsALoss() {
    TrustEvent aside = read(Reading.SET_ASIDE, 0, Set.of());

    assertThat(starting.after(aside).after(report(LATER)).isEmptyStart()).isTrue();
    assertThat(starting.after(aside).markFrom()).isEmpty();
    assertThat(restart(lost).after(aside).isLost()).isTrue();
    assertThat(restart(lost).after(aside).markFrom()).contains(NOW);
  }

  @Test
  void reportBeginsADebtOnlyIfTheJournalFallsShortOfIt() {
    assertThat(trusted.after(report(journal(SELF, 10, 0, 6))).debt().flatMap(Debt::witness))
        .contains(B);
    assertThat(trusted.after(report(journal(SELF, 9, 0, 4)))).isEqualTo(trusted);
    assertThat(starting.after(report(LATER))).isEqualTo(starting);
    assertThat(empty.after(new TrustEvent.Reported(B, Trust.BEGINNING))).isEqualTo(empty);
    assertThat(empty.after(SNAPSHOT_TAKEN).after(report(NOTED)).isLost()).isTrue();
    assertThat(empty.after(merged(Set.of(B))).after(report(NOTED)).isLost()).isTrue();
  }

  @Test
  void markedJournalAnswersNoReport() {
    Trust again =
        restart(empty).after(read(Reading.COMPLETE, 0, Set.of(LATER, FOREIGN), LATER, FOREIGN));

    assertThat(again.after(report(LATER)).owesJournal()).isTrue();
    assertThat(again.after(report(NOTED)).owesJournal()).isTrue();
    assertThat(again.after(report(FOREIGN)).owesJournal()).isTrue();
  }

  @Test
  void reportsOnlyRaiseTheExpectedPosition() {
    for (Trust trust : List.of(lost, unread)) {
      assertThat(trust.after(report(OLD))).isEqualTo(trust);
      assertThat(trust.after(report(LATER)).after(read(NOTED)).isLost()).isTrue();
    }
  }

  @Test
  void othersMakeUpForALossOnlyIfEveryMajorityHasASource() {
    for (Trust trust : List.of(lost, unread)) {
      assertThat(trust.after(merged(Set.of(B), C))).isEqualTo(trust);
      assertThat(trust.after(merged(Set.of(B, C))).after(report(LATER)).mayVouch()).isTrue();
    }
  }

  @Test
  void majorityWithoutASourceIsGivenUpOnlyAsAWhole() {
    List<Set<Wallet>> former = List.of(Set.of(SELF, B, C));

    assertThat(new Coverage(former, Set.of(SELF), Set.of(B)).awaited()).containsExactly(C);
    assertThat(new Coverage(former, Set.of(SELF), Set.of(B, C)).awaited()).isEmpty();
  }

  @Test
  void emptyStartNeedsOneSourceAndNoRemovalReplacesIt() {
    assertThat(empty.after(merged(Set.of(), B, C))).isEqualTo(empty);
    assertThat(empty.after(merged(Set.of(B))).mayVouch()).isTrue();
    assertThat(empty.after(SNAPSHOT_TAKEN).mayVouch()).isTrue();
    assertThat(lost.after(SNAPSHOT_TAKEN)).isEqualTo(lost);
  }

  @Test
  void settingAcceptsAnEmptyStartButNoLostJournal() {
    assertThat(start(Optional.empty(), false).after(SERVED_APPS).debt()).isEmpty();
    assertThat(empty.after(SERVED_APPS)).isEqualTo(empty);
    assertThat(start(noteOf(NOTED), false).after(read()).after(SERVED_APPS).isLost()).isTrue();
  }

  @Test
  void emptyStartIsReportedOnceNoMemberHasData() {
    TrustEvent searching = new TrustEvent.Searched(false, false);
    TrustEvent opens = new TrustEvent.Searched(true, false);

    assertThat(empty.after(searching).isLost()).isFalse();
    assertThat(empty.after(new TrustEvent.Searched(false, true)).after(searching).isLost())
        .isTrue();
    assertThat(empty.after(opens).isLost()).isTrue();
    assertThat(start(Optional.empty(), false).after(opens).isLost()).isFalse();
    assertThat(lost.after(opens)).isEqualTo(lost);
  }

  @Test
  void consentCoversOnlyThePresentLoss() {
    assertThat(lost.after(LOSS_ACCEPTED).after(report(LATER)).mayVouch()).isTrue();
    assertThat(restart(lost.after(LOSS_ACCEPTED)).after(read(TEMPORARY)).mayVouch()).isTrue();
    assertThat(List.of(trusted, unread))
        .allMatch(trust -> trust.after(LOSS_ACCEPTED).equals(trust));
    assertThat(starting.after(LOSS_ACCEPTED).after(read(OLD)).isLost()).isTrue();
    assertThat(restart(lost).after(read(Reading.WITHOUT_OLDER, 1, Set.of())).isLost()).isTrue();
  }

  @Test
  void restoreEndsExactlyTheLossThatWasReported() {
    TrustEvent restored = new TrustEvent.Restored(Optional.of(B), lost.currentLoss());

    assertThat(lost.after(restored).isRestored()).isTrue();
    assertThat(lost.after(restored).currentLoss()).isZero();
    assertThat(lost.after(restored).after(READY).isRestored()).isFalse();
    assertThat(lost.after(read(NOTED)).after(READY).after(report(LATER)).after(restored).isLost())
        .isTrue();
  }

  @Test
  void completeJournalOfAnEarlierGenerationCoversNoNote() {
    assertThat(
            start(noteOf(journal(SELF, 10, 2, 1)), true)
                .after(read(journal(SELF, 20, 1, 1)))
                .isLost())
        .isTrue();
  }

  @Test
  void completeJournalCountsBesideAnOlderMarkedOne() {
    assertThat(
            restart(empty)
                .after(read(Reading.COMPLETE, 1, Set.of(OLD), OLD, journal(B, 50, 1, 1)))
                .mayVouch())
        .isTrue();
  }

  @Test
  void restoreDoesNotOpenTheGateDuringALaterDebt() {
    Trust restored = starting.after(new TrustEvent.Restored(Optional.empty(), 1));

    assertThat(restored.isEmptyStart()).isFalse();
    assertThat(restored.after(read(OLD)).isRestored()).isFalse();
  }

  @Test
  void consentBesideAnUnreadJournalRemovesTheMarksButReplacesNoJournal() {
    Trust accepted =
        restart(lost).after(read(Reading.WITHOUT_OLDER, 1, Set.of())).after(LOSS_ACCEPTED);

    assertThat(accepted.mayUnmark()).isTrue();
    assertThat(accepted.mayVouch()).isFalse();
  }

  @Test
  void mergeChangesNothingForATrustedStore() {
    assertThat(trusted.after(merged(Set.of(B, C)))).isEqualTo(trusted);
  }

  @Test
  void unreadDamageIsALossAndChangesNoNote() {
    for (Trust trust : List.of(starting, trusted, lost)) {
      Trust next = trust.after(DAMAGE_FOUND);

      assertThat(cause(next)).isEqualTo(Cause.UNREAD_DAMAGE);
      assertThat(next.isDamaged()).isTrue();
      assertThat(next.maySalvage()).isFalse();
      assertThat(next.note()).isEqualTo(trust.note());
    }
  }

  @Test
  void settingAcceptsNoDamage() {
    assertThat(start(Optional.empty(), false).after(DAMAGE_FOUND).needsData()).isTrue();
  }

  @Test
  void unreadDamageIsNotSettledBeforeTheJournalIsRead() {
    TrustEvent restored = new TrustEvent.Restored(Optional.empty(), damaged.currentLoss());
    for (Trust trust : List.of(damaged, damaged.after(consentFor(damaged)))) {
      assertThat(List.of(LOSS_ACCEPTED, SNAPSHOT_TAKEN, restored, merged(Set.of(B, C))))
          .allMatch(event -> trust.after(event).equals(trust));
    }
  }

  @Test
  void consentToASalvageCoversOnlyTheDamageThatWasReported() {
    Trust again = damaged.after(read(NOTED)).after(DAMAGE_FOUND);

    assertThat(damaged.after(consentFor(damaged)).maySalvage()).isTrue();
    assertThat(again.after(consentFor(damaged))).isEqualTo(again);
    assertThat(lost.after(consentFor(lost))).isEqualTo(lost);
  }

  @Test
  void consentToASalvageSurvivesTheNextReportOfTheDamage() {
    assertThat(damaged.after(consentFor(damaged)).after(DAMAGE_FOUND).maySalvage()).isTrue();
  }

  @Test
  void intactJournalEndsTheDamageAndTheConsent() {
    Trust unnoted = start(Optional.empty(), true).after(DAMAGE_FOUND);

    assertThat(damaged.after(read(NOTED)).mayVouch()).isTrue();
    assertThat(unnoted.after(consentFor(unnoted)).after(read()).isDamaged()).isFalse();
  }

  @Test
  void journalThatFollowedDamageIsOwedAndSaysWhetherItWasSalvaged() {
    Trust salvaged = damaged.after(consentFor(damaged)).after(readAfterDamage(true));
    Trust discarded = damaged.after(readAfterDamage(false));

    assertThat(salvaged.holdsSalvage()).isTrue();
    assertThat(cause(discarded)).isEqualTo(Cause.DAMAGED);
    assertThat(List.of(salvaged, discarded))
        .allMatch(Trust::owesJournal)
        .allMatch(Trust::isDamaged)
        .noneMatch(Trust::hasUnreadDamage);
    assertThat(lost.isDamaged()).isFalse();
  }

  @Test
  void lossIsNoLongerAttributedToDamageOnceAnotherJournalIsRead() {
    Trust salvaged = damaged.after(readAfterDamage(true));

    assertThat(cause(salvaged.after(read(OLD)))).isEqualTo(Cause.EARLIER);
  }

  private static TrustEvent consentFor(Trust reported) {
    return new TrustEvent.SalvageAllowed(reported.currentLoss());
  }

  private static TrustEvent readAfterDamage(boolean isSalvage) {
    IncarnationMark mark =
        new IncarnationMark(NOW, false, Map.of(), NOW, 77, isSalvage, IncarnationMark.Basis.NONE);
    FoundJournals found =
        new FoundJournals(Reading.COMPLETE, 0, List.of(TEMPORARY), Map.of(SELF, mark));
    return new TrustEvent.Read(new Directory(found, Set.of(), NOW));
  }

  private static Found journal(Wallet wallet, long incarnation, int generation, long segment) {
    return new Found(
        wallet, new JournalPosition(incarnation, generation, segment, 0), generation > 0);
  }

  private static Optional<JournalNote> noteOf(Found journal) {
    JournalNote.Reach reach = new JournalNote.Reach(journal.wallet(), journal.position());
    return Optional.of(new JournalNote(ORIGIN, Optional.of(reach), false));
  }

  private static Trust start(Optional<JournalNote> note, boolean asks) {
    return Trust.start(new Trust.Subject(ORIGIN, SELF, asks), note, Optional.empty(), false, 1);
  }

  private static Trust restart(Trust before) {
    Optional<JournalNote> stored = before.note().map(JournalNote::text).map(JournalNote::parse);
    return Trust.start(before.subject(), stored, before.debt().map(Debt::limit), false, 1);
  }

  private static TrustEvent read(Found... journals) {
    return read(Reading.COMPLETE, 1, Set.of(), journals);
  }

  private static TrustEvent read(
      Reading reading, int generation, Set<Found> marked, Found... journals) {
    return new TrustEvent.Read(
        new Directory(
            new FoundJournals(reading, generation, List.of(journals), Map.of()), marked, NOW));
  }

  private static TrustEvent report(Found journal) {
    return new TrustEvent.Reported(B, journal.position());
  }

  private static TrustEvent merged(Set<Wallet> sources, Wallet... gone) {
    return new TrustEvent.Merged(new Coverage(List.of(Set.of(SELF, B, C)), sources, Set.of(gone)));
  }

  private static Cause cause(Trust trust) {
    return trust.debt().orElseThrow().cause();
  }
}
