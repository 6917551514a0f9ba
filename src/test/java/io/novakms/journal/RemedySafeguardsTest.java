package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.HeapShares;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.Reason;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start does with a journal that it can't read. */
class RemedySafeguardsTest extends ThreeValues {
  @Test
  void remedyDoesNotSetTheFilesOfAnotherMemberAside() {
    node.close();
    damageLongValue();
    SimulatedDisk membersDisk = new SimulatedDisk();
    JournaledNode member = JournaledNode.started(membersDisk, JournaledNode.PEER, 9);
    member.open();
    member.putDurably("of the member", "1");
    member.close();
    disk.addFilesOf(membersDisk, "journal-");

    start();
    node.members.add(JournaledNode.PEER);
    openWith(DamageRemedy.SALVAGE);

    assertThat(disk.files()).containsAll(membersDisk.segments());
  }

  @Test
  void journalThatCouldNotBeReadIsTriedAgainAfterAPause() {
    disk.processEnds();
    disk.failNext("read journal-.*");
    start();
    assertThat(node.missing()).isPresent();
    assertThat(node.missing()).isPresent();

    node.clock.advance(15_000);

    assertThat(node.missing()).isEmpty();
  }

  @Test
  void damageIsReportedAtTheDamagedFrame() {
    node.close();
    int offset = damageLongValue();

    start();
    node.missing();

    assertThat(node.journal.damage().orElseThrow())
        .endsWith("at byte " + offset + ": a record is damaged, but later ones are intact");
  }

  @ParameterizedTest
  @EnumSource
  void powerFailureAtAnyStepOfARemedyKeepsTheEvidenceAndTheDamagedFile(DamageRemedy remedy) {
    node.close();
    damageLongValue();
    SimulatedDisk damaged = disk;
    String name = damaged.segments().get(0);
    boolean isDone = false;
    for (int at = 1; !isDone; at++) {
      for (int outcome = 0; outcome < 5; outcome++) {
        disk = damaged.copy();
        start();
        node.missing();
        node.journal.apply(remedy);
        disk.powerFailsAt(at);
        isDone = survives(node::missing) && node.journal.status().isPresent();
        disk.powerFails(new Random(outcome));

        start();
        openWith(remedy);

        assertThat(found.afterDamage()).as("at operation %d", at).isNotEmpty();
        assertThat(node.values().keySet())
            .containsExactlyElementsOf(
                remedy == DamageRemedy.SALVAGE ? List.of("a", "c") : List.of());
        assertThat(disk.files())
            .filteredOn(file -> file.endsWith(name))
            .singleElement()
            .satisfies(file -> assertThat(disk.content(file)).isEqualTo(damaged.content(name)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void salvageBeginsWithoutATickUnlessAReplacementWasChosen(boolean isReplaced) {
    node.close();
    damageLongValue();
    start();
    assertWithheld();
    if (isReplaced) {
      node.journal.apply(DamageRemedy.REPLACE);
    }

    node.journal.beginSalvage();
    node.flush();

    assertThat(node.values().keySet()).hasSize(isReplaced ? 0 : 2);
  }

  @Test
  void salvageCountsTheUnreadableBytes() {
    node.close();
    int offset = damageLongValue();
    List<Integer> frames = Forgery.frames(disk.content(disk.segments().get(0)));

    start();
    openWith(DamageRemedy.SALVAGE);

    assertThat(found.afterDamage().get(Fixtures.WALLET).lostBytes())
        .isEqualTo(frames.get(frames.indexOf(offset) + 1) - offset);
  }

  @Test
  void salvageBringsNoValueBackWhoseTombstoneIsUnreadableAndWasForgotten() {
    node.close();
    disk = new SimulatedDisk();
    start();
    node.open();
    node.putDurably("erased", "secret");
    node.clock.advance(1);
    TestStores.delete(node.store, Fixtures.APP, "erased");
    node.flush();
    String name = disk.segments().get(0);
    List<Integer> frames = Forgery.frames(disk.content(name));
    node.sweepAfter(2 * JournaledNode.RETENTION_MS);
    node.putDurably("kept", "1");
    node.close();
    disk.flip(name, frames.get(frames.size() - 1) + Frame.HEAD_BYTES);

    start();
    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("kept");
  }

  @Test
  void journalThatLacksAFileIsNotSalvaged() throws IOException {
    node.putDurably("next segment", "x".repeat(600));
    node.close();
    disk.delete(disk.segments().get(0));
    List<String> files = disk.files();
    start();
    node.missing();

    node.journal.apply(DamageRemedy.SALVAGE);

    assertThat(node.missing().orElseThrow().reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    assertThat(disk.files()).isEqualTo(files);
  }

  @Test
  void journalThatLacksAFileCanBeReplaced() throws IOException {
    node.putDurably("next segment", "x".repeat(600));
    node.close();
    disk.delete(disk.segments().get(0));
    start();

    openWith(DamageRemedy.REPLACE);

    assertThat(node.values()).isEmpty();
  }

  @Test
  void remedyIsNotAppliedToAJournalThatOnlyCouldNotBeRead() {
    chooseDiscardAndRestoreTheJournal();
    List<String> files = disk.files();

    disk.failNext("read journal-.*");

    assertThat(node.missing()).isPresent();
    assertThat(disk.files()).isEqualTo(files);
  }

  /** The replacement would hold these records without the mark of a salvage. */
  @Test
  void remedyIsNotAppliedOnceRecordsHaveReachedTheStore() {
    node.putDurably("next segment", "x".repeat(600));
    chooseDiscardAndRestoreTheJournal();

    damageDuringTheReplay(disk.segments().get(1));

    assertThat(node.missing()).isPresent();
    assertThat(node.journal.damage()).isPresent();
    assertThat(disk.files()).noneMatch(name -> name.startsWith("former-"));
  }

  @Test
  void damagedFilesAreReportedAfterARestartUntilAnOperatorDeletesThem() throws IOException {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    start();
    openWith(DamageRemedy.REPLACE);
    node.close();
    disk.create("former-1-" + damaged.get(0), 0).close();

    start();
    node.open();
    node.pass(1);
    assertThat(node.journal.damagedFiles()).isEqualTo(damaged.size());

    for (String name : disk.segments()) {
      if (!isInUse(name)) {
        disk.delete(name);
      }
    }
    node.pass(1);
    assertThat(node.journal.damagedFiles()).isZero();
  }

  @Test
  void recordsThatANewWalletInheritsFromASalvageFollowTheMark() throws IOException {
    node.close();
    damageLongValue();
    start();
    openWith(DamageRemedy.SALVAGE);
    node.close();
    List<String> salvaged = disk.segments();
    JournaledNode heir = JournaledNode.started(disk, Fixtures.wallet(9), 9);
    heir.missing();
    heir.journal.apply(DamageRemedy.SALVAGE);
    heir.open();
    heir.flush();
    disk.processEnds();

    // The host keeps only the new journal, and cuts it off after its first record.
    for (String name : salvaged) {
      disk.delete(name);
    }
    String name = disk.segments().get(0);
    byte[] content = disk.content(name);
    Arrays.fill(content, Forgery.frames(content).get(2), content.length, (byte) 0);
    disk.content(name, content);
    start();

    assertWithheld();
  }

  @Test
  void remedyLeavesAJournalWithoutDamageAlone() {
    List<String> files = disk.files();

    openWith(DamageRemedy.REPLACE);

    assertThat(disk.files()).isEqualTo(files);
    assertThat(found.afterDamage()).isEmpty();
  }

  @Test
  void remedyDoesNotApplyToTheJournalOfAnotherSecret() {
    node.close();
    damageLongValue();
    start();
    node.missing();

    node.journal.apply(DamageRemedy.REPLACE);
    node.open(TestSecrets.secret(2));

    assertThat(found.afterDamage()).isEmpty();
  }

  @Test
  void salvageThatDoesNotFitTheHeapChangesNoFile() {
    node.close();
    damageLongValue();
    List<String> files = disk.files();
    node = new JournaledNode(disk);
    node.heap = new HeapShares(1);
    node.startAs(2).missing();

    node.journal.apply(DamageRemedy.SALVAGE);

    assertThat(node.missing().orElseThrow().toString()).contains("heap");
    assertThat(disk.files()).isEqualTo(files);
  }

  @Test
  void salvageSkipsAForgedFrameWhoseChecksumIsRight() {
    node.close();
    String name = disk.segments().get(0);
    int offset = Forgery.framesOver(300, disk.content(name)).get(0);
    disk.content(name, Forgery.withKind(disk.content(name), offset, FrameKind.RELEASED.ordinal()));
    start();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("a", "c");
  }

  @Test
  void salvageIgnoresAReleasedSegmentThatCameBack() {
    SimulatedDisk earlier = disk.copy();
    TestStores.delete(node.store, Fixtures.APP, "a");
    node.sweepAfter(2 * JournaledNode.RETENTION_MS);
    node.cleanAll();
    node.putDurably("damaged", "x".repeat(600));
    node.close();
    for (String name : disk.segments()) {
      Forgery.framesOver(600, disk.content(name)).forEach(offset -> disk.flip(name, offset + 100));
    }
    disk.addFilesOf(earlier, earlier.segments().get(0));
    start();

    openWith(DamageRemedy.SALVAGE);

    assertThat(found.afterDamage()).isNotEmpty();
    assertThat(node.values()).containsKeys("b", "c").doesNotContainKey("a");
  }

  @Test
  void damageInTheOwnJournalIsFoundBeforeInheritedRecordsReachTheStore() {
    node.close();
    List<String> inherited = disk.segments();
    start(Fixtures.wallet(9));
    node.open();
    node.close();
    String own =
        disk.segments().stream()
            .filter(name -> !inherited.contains(name))
            .findFirst()
            .orElseThrow();
    disk.flip(own, Forgery.framesOver(300, disk.content(own)).get(0) + 100);
    start(Fixtures.wallet(9));

    node.missing();

    assertThat(node.journal.awaitsRemedy()).isTrue();
    assertThat(node.values()).isEmpty();
  }

  @Test
  void inheritedJournalStaysWhileTheStoreLacksData() {
    node.close();
    List<String> inherited = disk.segments();
    lacksData = true;
    start(Fixtures.wallet(9));
    node.open();

    node.pass(2 * InheritedJournals.GONE);
    assertThat(disk.files()).containsAll(inherited);

    lacksData = false;
    node.pass(2 * InheritedJournals.GONE);
    assertThat(disk.files()).doesNotContainAnyElementsOf(inherited);
  }

  @Test
  void journalThatAnotherProcessHasAwaitsNoRemedy() {
    start();

    assertThat(node.missing()).isPresent();
    assertThat(node.journal.awaitsRemedy()).isFalse();
  }

  @Test
  void flippedBitInAHeaderCostsNoRecord() {
    node.close();
    disk.flip(disk.segments().get(0), 20);
    start();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).isEqualTo(VALUES);
    assertThat(found.afterDamage()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void segmentWithoutItsOwnHeaderCountsAsLost(boolean isCopyOfTheNext) {
    node.putDurably("next segment", "x".repeat(600));
    node.close();
    List<String> names = disk.segments();
    byte[] content = disk.content(names.get(1));
    if (!isCopyOfTheNext) {
      Arrays.fill(content, (byte) 1);
    }
    disk.content(names.get(0), content);
    start();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("next segment");
    assertThat(found.afterDamage().get(Fixtures.WALLET).lostBytes()).isEqualTo(content.length);
  }

  @Test
  void discardedRecordsCountAsLost() {
    node.putDurably("intact", "x".repeat(600));
    node.close();
    damageLongValue();
    start();

    openWith(DamageRemedy.REPLACE);

    assertThat(found.afterDamage().get(Fixtures.WALLET).lostBytes()).isGreaterThan(300 + 600);
  }

  @ParameterizedTest
  @CsvSource({"SALVAGE, uses the intact records", "REPLACE, uses none of them"})
  void logNamesTheRemedyAndTheFiles(DamageRemedy remedy, String words) {
    node.close();
    damageLongValue();
    start();

    openWith(remedy);

    assertThat(log.lines(Level.WARNING))
        .singleElement()
        .asString()
        .contains(words)
        .contains(disk.segments().stream().filter(name -> !isInUse(name)).toList())
        .contains("former-");
  }

  @Test
  void newWalletSalvagesTheJournalOfTheFormerOne() {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    start(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("a", "c");
    assertThat(disk.files()).doesNotContainAnyElementsOf(damaged);
  }

  @Test
  void newWalletLearnsOfTheSalvageOfTheFormerOneAndNotOfAnIntactJournal() {
    node.close();
    SimulatedDisk intact = disk.copy();
    damageLongValue();
    start();
    openWith(DamageRemedy.SALVAGE);
    node.close();

    start(Fixtures.wallet(9));
    openWith(DamageRemedy.SALVAGE);
    assertThat(found.afterDamage()).containsOnlyKeys(Fixtures.WALLET);

    disk = intact;
    start(Fixtures.wallet(9));
    node.open();
    assertThat(found.afterDamage()).isEmpty();
  }

  @Test
  void olderGenerationThatIsReadWithConsentKeepsTheMarkOfItsDebt() {
    MasterSecret rotated = TestGenerations.secret(1);
    disk = new SimulatedDisk();
    debtBytes = 77;
    start();
    node.serve(TestGenerations.secret(0));
    node.close();
    debtBytes = 0;
    start();
    assertThat(node.tick(rotated)).isPresent();

    node.journal.readOlderJournal();
    node.serve(rotated);

    assertThat(found.afterDamage().get(Fixtures.WALLET).lostBytes()).isEqualTo(77);
  }

  @Test
  void remedyChangesNothingIfNoMoreJournalsMayBeSetAside() throws IOException {
    node.close();
    damageLongValue();
    fillWithFormerJournals();
    List<String> files = disk.files();
    start();
    node.missing();

    node.journal.apply(DamageRemedy.SALVAGE);

    assertThat(node.missing().orElseThrow().toString()).contains("move the files named former-*");
    assertThat(disk.files()).isEqualTo(files);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tickThatDidNotWaitIsRepeatedWhenTheReadingEnds(boolean isDamaged) {
    node.close();
    if (isDamaged) {
      damageLongValue();
    }
    start();
    node.threads.isSlow = true;
    assertThat(node.tick(Fixtures.SECRET)).contains(Reason.JOURNAL_LOADING);

    node.flush();

    assertThat(node.opened).hasValue(1);
  }

  @Test
  void tornWriteIsLoggedAndACleanStartIsNot() {
    disk.processEnds();
    SimulatedDisk torn = disk.copy();
    start();
    node.open();
    assertThat(log.lines()).noneMatch(line -> line.matches(".*(crash|other master secrets).*"));

    disk = torn;
    String name = disk.segments().get(0);
    List<Integer> frames = Forgery.frames(disk.content(name));
    byte[] content = disk.content(name);
    Arrays.fill(
        content, frames.get(frames.size() - 1) + Frame.HEAD_BYTES + 1, content.length, (byte) 0);
    disk.content(name, content);
    start();
    node.open();

    assertThat(log.lines(Level.WARNING)).singleElement().asString().contains("crash interrupted");
  }

  @Test
  void journalOfAnotherSecretIsCountedInTheLog() {
    node.close();
    int files = disk.segments().size();
    start();

    node.open(TestSecrets.secret(2));

    assertThat(log.lines()).anyMatch(line -> line.startsWith(files + " files in KMS_DATA_DIR"));
  }

  private void chooseDiscardAndRestoreTheJournal() {
    node.close();
    String name = disk.segments().get(0);
    byte[] intact = disk.content(name);
    damageLongValue();
    start();
    assertWithheld();
    node.journal.apply(DamageRemedy.REPLACE);
    disk.content(name, intact);
  }

  private void damageDuringTheReplay(String name) {
    disk.watch()
        .before(
            "open " + name,
            () -> {
              if (node.values().isEmpty()) {
                damageDuringTheReplay(name);
              } else {
                disk.flip(name, 20);
              }
            });
  }
}
