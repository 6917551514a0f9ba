package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalStatus.State;
import io.novakms.secret.TestGenerations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a running node replaces a failed, damaged or removed journal, and what a crash leaves. */
class HealingSafeguardsTest extends ThreeValues {
  @Test
  void powerFailureAtAnyStepOfTheHealingLosesNothing() {
    boolean isHealed = false;
    for (int at = 1; !isHealed; at++) {
      for (int outcome = 0; outcome < 5; outcome++) {
        fill();
        failOnce();
        disk.powerFailsAt(at);
        isHealed = survives(() -> node.pass(1));
        disk.powerFails(new Random(outcome));

        start();
        node.open();

        assertThat(node.values()).as("at operation %d", at).containsAllEntriesOf(VALUES);
        assertThat(found.journals()).hasSize(1);
      }
    }
  }

  @Test
  void furtherFailureAtAnyStepOfTheHealingOnlyDelaysIt() {
    for (int at = 1; at < 40; at++) {
      fill();
      failOnce();
      disk.failsAt(at, new Random(at));
      node.pass(10);
      disk.failsAt(Integer.MAX_VALUE, new Random(at));

      node.putDurably("later", "4");

      assertThat(disk.files()).as("at operation %d", at).hasSize(3);
      disk.powerFails(new Random(at));
      start();
      node.open();
      assertThat(node.values()).containsAllEntriesOf(VALUES).containsKey("later");
    }
  }

  @Test
  void journalThatHealsItsOwnFilesKeepsItsIncarnation() {
    failOnce();

    node.pass(2);

    assertThat(node.status().state()).isEqualTo(State.OPEN);
    assertThat(endedIncarnations).isZero();
  }

  @Test
  void filesThatVanishAfterAFailureEndTheIncarnation() throws IOException {
    failOnce();
    disk.delete(disk.segments().get(0));

    node.pass(2);

    assertThat(node.status().state()).isEqualTo(State.OPEN);
    assertThat(endedIncarnations).isPositive();
  }

  @Test
  void copyIsNotWrittenWhileAnotherProcessHasTheDirectory() {
    failOnce();
    // The volume loses the lock of this node, which continues to run.
    disk.processEnds();
    assertThat(disk.lock("lock")).isPresent();
    List<String> files = disk.files();

    node.pass(20);

    assertThat(node.status().state()).isEqualTo(State.FAILED);
    assertThat(disk.files()).isEqualTo(files);
  }

  @Test
  void attemptsBackOffAndLeaveNoFiles() {
    failOnce();
    List<String> files = disk.files();
    disk.setFull(true);
    List<Integer> attempts = new ArrayList<>();

    for (int second = 0; second < 50; second++) {
      long before = disk.operations();
      node.pass(1);
      if (disk.operations() > before) {
        attempts.add(second);
      }
    }

    assertThat(attempts).containsExactly(0, 1, 3, 7, 15, 30, 45);
    assertThat(disk.files()).isEqualTo(files);
    assertThat(node.status().problem().orElseThrow()).contains("The latest attempt");
  }

  @Test
  void directoryStaysLockedBetweenAttemptsAndIsFreeAfterAStop() {
    failOnce();
    disk.setFull(true);
    node.pass(2);
    assertThat(disk.lock("lock")).isEmpty();

    CompletableFuture<Void> closed = node.journal.close();
    node.flush();

    assertThat(closed).isCompletedExceptionally();
    assertThat(disk.lock("lock")).isPresent();
  }

  @Test
  void storeThatWasSetAsideDoesNotReplaceTheJournal() {
    failOnce();
    disk.setFull(true);
    node.pass(1);
    node.store.setAside();
    node.store.discard(Fixtures.SECRET.hash());
    disk.setFull(false);

    node.open();
    node.pass(20);

    assertThat(node.values()).containsAllEntriesOf(VALUES);
    node.putDurably("later", "4");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void journalThatIsGivenUpDuringTheMaintenanceIsNotReplaced(boolean isLogShut) {
    failOnce();
    DiskWatch watch = disk.watch();
    watch.take("");
    watch.before(
        "list .", isLogShut ? node.log::shut : () -> node.journal.setAside(Fixtures.SECRET.hash()));

    node.pass(1);

    assertThat(watch.take("(create|rename|delete) .*")).isEmpty();
  }

  @Test
  void tickBetweenAttemptsKeepsTheGateOpenAndReadsNothing() {
    failOnce();
    disk.setFull(true);
    node.pass(1);
    DiskWatch watch = disk.watch();
    watch.take("");

    assertThat(node.missing()).isEmpty();
    assertThat(watch.take(".*")).isEmpty();
  }

  @Test
  void tickThatOverlapsTheHealingDoesNotReturnToTheFailedJournal() {
    failOnce();
    // The healing is now queued, and runs while the tick waits.
    node.threads.runDelayed();

    node.open();

    node.putDurably("later", "4");
    assertThat(node.status().state()).isEqualTo(State.OPEN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newSegmentDoesNotReplaceAFileThatWasNotJustChecked(boolean hasWrittenSince)
      throws IOException {
    node.close();
    JournalSetup setup = Fixtures.setup(disk, Runnable::run, 1);
    SegmentFiles files = new SegmentFiles(setup, Fixtures.WALLET, Fixtures.SECRET);
    if (hasWrittenSince) {
      files.open(1).close();
      files.create(9).close();
    }
    byte[] content = disk.content(files.name(1));

    assertThatIOException().isThrownBy(() -> files.create(1));
    assertThat(disk.content(files.name(1))).isEqualTo(content);
  }

  @Test
  void flippedBitInTheSegmentInUseIsNamedAndSetsNothingAside() {
    String name = disk.segments().get(0);
    disk.flip(name, 90);
    disk.setFull(true);
    node.pass(1);
    assertThat(node.journal.damage().orElseThrow()).contains(name);

    disk.setFull(false);
    node.pass(2);

    assertThat(node.journal.damage()).isEmpty();
    assertThat(disk.files()).noneMatch(file -> file.endsWith(name));
  }

  @Test
  void longCopyIsSplitIntoOrdinarySegments() {
    for (int i = 0; i < 30; i++) {
      node.putDurably("key " + i, "x".repeat(300));
    }
    failOnce();

    node.pass(60);

    assertThat(disk.segments())
        .allMatch(name -> disk.content(name).length <= Fixtures.SEGMENT_BYTES);
  }

  @Test
  void onlyALimitedNumberOfJournalsIsSetAside() throws IOException {
    for (int i = 0; i <= FormerFiles.MAX_JOURNALS; i++) {
      node.clock.advance(1);
      disk.delete(disk.segments().stream().filter(ThreeValues::isInUse).findFirst().get());
      node.pass(20);
    }
    assertThat(node.status().problem().orElseThrow()).contains("move the files named former-*");

    for (String name : disk.files()) {
      if (!isInUse(name)) {
        disk.delete(name);
      }
    }
    node.pass(20);

    assertThat(node.status().state()).isEqualTo(State.OPEN);
  }

  @Test
  void filesThatAnotherProgramLeftAreSetAsideAndTheCopyBeginsAnew() throws IOException {
    String first = disk.segments().get(0);
    disk.delete(first);
    List<String> foreign = disk.segments();

    node.pass(1);

    assertThat(disk.segments()).filteredOn(name -> !isInUse(name)).hasSameSizeAs(foreign);
    assertThat(disk.segments()).contains(first);
    assertThat(endedIncarnations).as("when it was noticed, and for the copy").isEqualTo(2);
    assertThat(disk.lock("lock")).isEmpty();
  }

  @Test
  void ownFilesAreHealedEvenIfNoMoreJournalsMayBeSetAside() throws IOException {
    fillWithFormerJournals();
    failOnce();

    node.pass(2);

    assertThat(node.status().state()).isEqualTo(State.OPEN);
  }

  @Test
  void stopDuringTheCopyKeepsTheLockUntilTheNewJournalIsSealed() {
    failOnce();
    AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();
    disk.watch()
        .before(
            "rename .*",
            () -> {
              closed.set(node.journal.close());
              node.flush();
            });

    node.pass(1);

    assertThat(closed.get()).isCompleted();
    assertThat(disk.lock("lock")).isPresent();
  }

  @Test
  void stopDuringACopyThatFailsReleasesTheLock() {
    failOnce();
    AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();
    disk.watch()
        .before(
            "rename .*",
            () -> {
              closed.set(node.journal.close());
              throw new IOException("Input/output error");
            });

    node.pass(1);

    assertThat(closed.get()).isCompletedExceptionally();
    assertThat(disk.lock("lock")).isPresent();
  }

  @Test
  void copyAfterARotationStillReplacesTheOlderGeneration() {
    MasterSecret rotated = TestGenerations.secret(1);
    disk = new SimulatedDisk();
    start();
    node.serve(TestGenerations.secret(0));
    node.catchUp();
    node.serve(rotated);
    failOnce();
    // The power fails before a rewrite could add the mark to the new journal.
    disk.watch().before("delete .*segment", () -> disk.powerFailsAt(1));

    assertThat(survives(() -> node.pass(1))).isFalse();

    disk.powerFails(new Random(1));
    start();
    node.tick(rotated);
    assertThat(found.journals()).singleElement().matches(FoundJournals.Found::isRewritten);
  }

  @Test
  void copyInTheFirstGenerationHasNoMarkOfARotation() {
    failOnce();
    node.pass(1);
    node.close();

    start();
    node.open();

    assertThat(found.journals()).noneMatch(FoundJournals.Found::isRewritten).hasSize(1);
  }

  @Test
  void storeThatLacksDataReadsItsDirectoryAgainOnceTheDiskWorks() {
    lacksData = true;
    failOnce();
    List<String> files = disk.files();
    disk.setFailing(1, new Random(1));
    node.pass(2);
    assertThat(node.opened).as("ticks that would close the gate").hasValue(0);

    disk.setFailing(0, new Random(1));
    node.pass(4);

    assertThat(node.opened).hasValue(1);
    assertThat(node.journal.position()).isEmpty();
    assertThat(disk.files()).isEqualTo(files);
  }

  @Test
  void storeThatLacksDataWritesNothingToADirectoryThatHasChanged() {
    lacksData = true;
    disk.removeAll();
    DiskWatch watch = disk.watch();

    node.pass(1);

    assertThat(watch.take("(create|write|rename|delete) .*")).isEmpty();
    assertThat(node.opened).hasValue(1);
  }

  @Test
  void healedJournalAsksForATickAndKeepsTheMarkOfADebt() {
    failOnce();
    debtBytes = 77;

    node.pass(1);
    node.close();

    assertThat(node.opened).hasValue(1);
    start();
    node.open();
    assertThat(found.afterDamage().get(Fixtures.WALLET).lostBytes()).isEqualTo(77);
  }

  @Test
  void failureAndItsRepeatedCauseAreLoggedOnce() {
    failOnce();
    disk.setFailing(1, new Random(1));
    node.pass(10);
    disk.setFailing(0, new Random(1));

    node.pass(20);

    assertThat(log.lines(Level.SEVERE)).hasSize(1);
    assertThat(log.lines(Level.WARNING))
        .containsExactly(
            "The latest attempt to write a new journal failed: the disk failed",
            "wrote a new journal from memory; this node takes writes again");
    assertThat(log.lines()).doesNotContain("the journal takes records again");
  }

  @ParameterizedTest
  @CsvSource({"30, false", "60, true"})
  void pausesBeginAgainOnlyAfterAMinuteWithoutAFault(int healthySeconds, boolean isRetriedAtOnce) {
    failOnce();
    disk.setFull(true);
    node.pass(15);
    disk.setFull(false);
    node.pass(1 + healthySeconds);

    failOnce();
    disk.setFull(true);
    node.pass(1);
    disk.setFull(false);
    node.pass(1);

    assertThat(node.status().state() == State.OPEN).isEqualTo(isRetriedAtOnce);
  }

  @Test
  void damagedJournalTakesRecordsUntilThereIsRoomForACopy() {
    disk.flip(disk.segments().get(0), 90);
    disk.leaveFree(Fixtures.SEGMENT_BYTES);

    node.pass(3);
    node.putDurably("later", "4");

    assertThat(node.journal.damage()).isPresent();
    assertThat(node.journal.awaitsRemedy()).isFalse();
  }
}
