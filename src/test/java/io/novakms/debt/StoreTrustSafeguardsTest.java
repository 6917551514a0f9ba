package io.novakms.debt;

import static io.novakms.debt.TrustMachine.LATER;
import static io.novakms.debt.TrustMachine.NOTED;
import static io.novakms.debt.TrustMachine.ORIGIN;
import static io.novakms.debt.TrustMachine.OTHER;
import static io.novakms.debt.TrustMachine.OTHER_ORIGIN;
import static io.novakms.debt.TrustMachine.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.disk.DiskStalledException;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationKeeper.Ending;
import io.novakms.journal.IncarnationLog;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.testing.LogLines;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the events of a running node begin and end its debt. */
class StoreTrustSafeguardsTest {
  private static final long LOST_BYTES = 100;

  private TrustMachine node;

  @BeforeEach
  void createMachine(@TempDir Path directory) throws IOException {
    node = new TrustMachine(directory);
  }

  @Test
  void incarnationEndsWhenTheJournalIsLostAndWhenItIsBack() throws IOException {
    node.serve();
    node.startUnder(ORIGIN);
    long started = node.incarnations.incarnation();

    node.find(Reading.COMPLETE);
    long inDebt = node.incarnations.incarnation();
    assertThat(inDebt).isGreaterThan(started);
    node.trust.apply(TrustEvent.Simple.READY);
    assertThat(node.incarnations.incarnation()).isEqualTo(inDebt);

    assertThat(node.find(Reading.COMPLETE, NOTED).mayVouch()).isTrue();
    assertThat(node.incarnations.incarnation()).isGreaterThan(inDebt);
  }

  @Test
  void incarnationEndsWhenAMemberReportsALaterJournal() throws IOException {
    node.serve();
    assertThat(node.incarnations.incarnation()).isEqualTo(node.time.millis());

    node.trust.apply(new TrustEvent.Reported(OTHER, LATER.position()));

    assertThat(node.incarnations.incarnation()).isGreaterThan(node.time.millis());
  }

  /** A restart would still be in debt, and would accept a journal that lacks the write. */
  @Test
  void formerDebtorHoldsNoWriteBeforeTheEndOfItsDebtIsStored() throws IOException {
    node.serve();
    node.start();
    node.files.hang();
    assertThat(node.trust.isHolder()).isFalse();

    node.trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);

    assertThatThrownBy(node.trust::isHolder).isInstanceOf(DiskStalledException.class);
    node.files.resume();
    assertThat(node.trust.isHolder()).isTrue();
  }

  @Test
  void positionThatIsNotYetNotedDelaysNoWrite() throws IOException {
    node.serve();
    node.files.hang();

    long incarnation = NOTED.position().incarnation();
    node.trust.apply(new TrustEvent.Reached(new JournalPosition(incarnation, 0, 2, 0)));

    assertThat(node.trust.isHolder()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void newIncarnationOrGenerationIsNotedBeforeAWriteCounts(int incarnations, int generation)
      throws IOException {
    node.serve();
    node.files.hang();
    long incarnation = NOTED.position().incarnation() + incarnations;

    node.trust.apply(new TrustEvent.Reached(new JournalPosition(incarnation, generation, 2, 0)));

    assertThatThrownBy(node.trust::isHolder).isInstanceOf(DiskStalledException.class);
  }

  @Test
  void consentAtAMemberEndsOnlyTheDamageThatWasReported() throws IOException {
    node.serve();
    long loss = startAfterDamage(SELF, NOTED).currentLoss();
    assertThat(node.trust.lostBytes()).isEqualTo(LOST_BYTES);

    node.trust.apply(new TrustEvent.DamageAccepted(OTHER, loss + 1));
    assertThat(node.trust.current().mayVouch()).isFalse();

    node.trust.apply(new TrustEvent.DamageAccepted(OTHER, loss));
    assertThat(node.trust.current().mayVouch()).isTrue();
    assertThat(node.trust.acceptedLosses()).isOne();
  }

  /** The lost data may have had notes of the keys' use. */
  @Test
  void consentAndRestoreCountAsALossButAJournalThatIsBackDoesNot() throws IOException {
    node.serve();
    node.start();
    node.find(Reading.COMPLETE, NOTED);
    assertThat(node.trust.acceptedLosses()).isZero();

    long loss = node.start().currentLoss();
    node.trust.apply(new TrustEvent.Restored(Optional.empty(), loss));
    assertThat(node.trust.acceptedLosses()).isOne();

    node.serve();
    node.start();
    node.trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
    assertThat(node.trust.acceptedLosses()).isOne();
  }

  /** Otherwise a restart would find the mark of the damage, and be in debt again. */
  @Test
  void journalIsToldWhenTheDebtFromDamageEnds() throws IOException {
    List<Long> marks = new ArrayList<>();
    node.serve();
    IncarnationLog journal =
        new IncarnationLog() {
          @Override
          public CompletableFuture<Void> append(IncarnationMark mark) {
            marks.add(node.trust.lostBytes());
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public void await(CompletableFuture<Void> durable) {
            durable.join();
          }
        };
    node.incarnationLog = Optional.of(journal);
    startAfterDamage(SELF, NOTED);
    node.incarnations.begin(ORIGIN, Optional.empty(), Ending.SEALED, journal::append);

    node.trust.apply(TrustEvent.Simple.READY);
    node.trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);

    assertThat(marks).containsExactly(LOST_BYTES, 0L);
  }

  @Test
  void beginningAndEndOfADebtAreLoggedOnce() throws IOException {
    node.serve();
    try (LogLines log = new LogLines("io.novakms.journal")) {
      node.start();
      String problem = node.trust.problem().orElseThrow();
      node.trust.apply(TrustEvent.Simple.READY);
      assertThat(log.lines(Level.WARNING)).isEmpty();

      node.trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
      node.trust.apply(TrustEvent.Simple.READY);

      assertThat(log.lines(Level.SEVERE)).containsExactly(problem);
      assertThat(log.lines(Level.WARNING))
          .containsExactly(
              "this node no longer waits for its lost data: an operator accepted the loss");
    }
  }

  @Test
  void debtorLacksDataAndShowsARunningTransferInPlaceOfRemedies() throws IOException {
    node.serve();
    node.start();

    assertThat(node.trust.lacksData()).isTrue();
    assertThat(node.trust.problem(Optional.of("copying"))).get().asString().endsWith("is copying");
    assertThat(node.trust.problem(Optional.empty())).isEqualTo(node.trust.problem());
  }

  @Test
  void consentToDamageDoesNotCoverAMissingJournal() throws IOException {
    node.serve();
    long loss = node.start().currentLoss();

    node.trust.apply(new TrustEvent.DamageAccepted(OTHER, loss));

    assertThat(node.trust.current().mayVouch()).isFalse();
  }

  @Test
  void inheritedDamageCountsOnlyIfItIsLaterThanTheNote() throws IOException {
    node.serve();

    assertThat(startAfterDamage(OTHER, NOTED).mayVouch()).isTrue();
    assertThat(startAfterDamage(OTHER, LATER).mayVouch()).isFalse();
  }

  @Test
  void incarnationEndsWhenTheJournalVanishes() throws IOException {
    node.serve();
    long before = node.incarnations.incarnation();

    node.trust.vanished();

    assertThat(node.incarnations.incarnation()).isGreaterThan(before);
  }

  @Test
  void journalEndsNoDebtInWhichAnEarlierReleaseAcknowledgedWrites() throws IOException {
    node.serve();
    node.start();
    node.writeInDebtUnderEarlierRelease();
    node.start();

    assertThat(node.start(NOTED).mayVouch()).isFalse();
    assertThat(node.trust.problem().orElseThrow()).contains("may lack writes made since");
  }

  @Test
  void journalsFilesAreKeptWhileAnEmptyStartStillSearches() throws IOException {
    node.start();
    assertThat(node.trust.lacksData()).isTrue();

    node.trust.apply(TrustEvent.Simple.SNAPSHOT_TAKEN);
    assertThat(node.trust.lacksData()).isFalse();
  }

  @Test
  void journalOfAnotherSecretEndsNoDebt() throws IOException {
    node.startUnder(ORIGIN);
    FoundJournals found = new FoundJournals(Reading.COMPLETE, 0, List.of(NOTED), Map.of());

    node.trust.found(OTHER_ORIGIN, found);
    assertThat(node.trust.current().mayVouch()).isFalse();

    node.trust.found(ORIGIN, found);
    assertThat(node.trust.current().mayVouch()).isTrue();
  }

  @Test
  void debtReturnsWithItsSecret() throws IOException {
    node.start();

    node.trust.use(OTHER_ORIGIN, true);
    assertThat(node.trust.current().mayVouch()).isTrue();

    node.trust.use(ORIGIN, true);
    assertThat(node.trust.current().mayVouch()).isFalse();
  }

  @Test
  void restoreUnderAFormerSecretEndsNoDebt() throws IOException {
    long former = node.start().currentLoss();
    node.trust.use(OTHER_ORIGIN, false);

    node.trust.apply(new TrustEvent.Restored(Optional.empty(), former));

    assertThat(node.trust.current().mayVouch()).isFalse();
  }

  @Test
  void onlyAnOpeningUnderItsOwnSecretAcceptsAnEmptyStart() throws IOException {
    node.asks = false;
    node.startUnder(OTHER_ORIGIN);
    node.openGate();
    node.trust.use(ORIGIN, false);
    assertThat(node.trust.followGate().isEmptyStart()).isTrue();

    node.openGate();
    node.trust.use(ORIGIN, false);

    assertThat(node.trust.followGate().isEmptyStart()).isFalse();
  }

  @Test
  void backupReplacesASnapshotOnlyUntilTheNodeIsReady() throws IOException {
    long loss = node.start().currentLoss();
    node.trust.apply(new TrustEvent.Restored(Optional.empty(), loss));
    assertThat(node.trust.followGate().isRestored()).isTrue();

    node.openGate();

    assertThat(node.trust.followGate().isRestored()).isFalse();
  }

  @Test
  void damageIsALossThatTheSettingForEmptyStartsDoesNotAccept() throws IOException {
    node.asks = false;
    node.startUnder(ORIGIN);

    node.trust.damageFound(false);

    assertThat(node.trust.current().hasUnreadDamage()).isTrue();
    assertThat(node.trust.isHolder()).isFalse();
  }

  /**
   * Finds the noted journal, and that {@code wallet} met damage in the incarnation of {@code at}.
   */
  private Trust startAfterDamage(Wallet wallet, FoundJournals.Found at) throws IOException {
    node.startUnder(ORIGIN);
    IncarnationMark mark =
        new IncarnationMark(
            at.position().incarnation(), false, Map.of(), 0, LOST_BYTES, false, Basis.NONE);
    node.trust.found(
        ORIGIN, new FoundJournals(Reading.COMPLETE, 0, List.of(NOTED), Map.of(wallet, mark)));
    return node.trust.current();
  }
}
