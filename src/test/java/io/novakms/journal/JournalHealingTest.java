package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.JournalStatus.State;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How a journal is replaced after a failure, damage or removal, and what a crash then leaves. */
class JournalHealingTest {
  private static final Map<String, String> VALUES =
      Map.of("a", "1", "b", "2".repeat(300), "c", "3");

  private SimulatedDisk disk;
  private JournaledNode node;
  private FoundJournals found;
  private int starts;
  private int endedIncarnations;

  @BeforeEach
  void fill() {
    disk = new SimulatedDisk();
    start();
    node.open();
    List.of("a", "b", "c").forEach(key -> node.putDurably(key, VALUES.get(key)));
  }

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
      disk.delete(disk.segments().stream().filter(JournalHealingTest::isInUse).findFirst().get());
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
  void recordsThatANewWalletInheritsFromASalvageFollowTheMark() throws IOException {
    node.close();
    damageLongValue();
    start();
    openWith(DamageRemedy.SALVAGE);
    node.close();
    List<String> salvaged = disk.segments();
    JournaledNode heir = JournaledNode.started(disk, Fixtures.wallet(9), 9);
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
    node.open();

    assertThat(node.values()).isNotEmpty();
    assertThat(found.afterDamage()).containsKey(Fixtures.wallet(9));
  }

  private void start() {
    node = JournaledNode.started(disk, Fixtures.WALLET, ++starts);
    node.journal.reportTo(
        new JournalListener() {
          @Override
          public void found(SecretHash origin, FoundJournals journals) {
            found = journals;
          }

          @Override
          public void vanished() {
            endedIncarnations++;
          }

          @Override
          public long lostBytes() {
            return found.afterDamage().values().stream()
                .mapToLong(IncarnationMark::lostBytes)
                .sum();
          }
        });
  }

  private void openWith(DamageRemedy remedy) {
    node.missing();
    node.journal.apply(remedy);
    node.open();
    node.flush();
  }

  private void failOnce() {
    node.flush();
    disk.failNext("sync journal-.*segment");
    node.put("unacknowledged", "0");
    assertRefusedAs(Kind.UNAVAILABLE, node.log::awaitDurable);
  }

  private int damageLongValue() {
    String name = disk.segments().get(0);
    int offset = Forgery.framesOver(300, disk.content(name)).get(0);
    disk.flip(name, offset + 100);
    return offset;
  }

  private static boolean isInUse(String name) {
    return name.startsWith("journal-");
  }

  private static boolean survives(Runnable work) {
    try {
      work.run();
      return true;
    } catch (SimulatedDisk.PowerFailure e) {
      return false;
    }
  }
}
