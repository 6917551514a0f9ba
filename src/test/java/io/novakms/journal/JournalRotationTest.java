package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.secret.TestGenerations;
import io.novakms.store.TestStores;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's journal when the master secret is rotated. */
class JournalRotationTest {

  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);
  private static final MasterSecret NEWEST = TestGenerations.secret(2);
  private static final Wallet NEXT_WALLET = Fixtures.wallet(5);

  private final Map<String, String> acknowledged = new TreeMap<>();
  private SimulatedDisk disk;
  private JournaledNode node;
  private int starts;

  @BeforeEach
  void startWithRecords() {
    acknowledged.clear();
    disk = new SimulatedDisk();
    node = JournaledNode.started(disk, Fixtures.WALLET, ++starts);
    node.serve(OLD);
    node.catchUp();
    for (int i = 0; i < 12; i++) {
      put("key " + i);
    }
    TestStores.delete(node.store, Fixtures.APP, "key 3");
    node.log.awaitDurable();
    acknowledged.remove("key 3");
  }

  @Test
  void opensBeforeAnyRecordIsCopiedAndKeepsTheIncarnation() {
    long incarnation = node.incarnations.incarnation();

    node.openWithoutRewrite(NEW);

    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.REWRITING);
    JournalStatus status = node.journal.status().orElseThrow();
    assertThat(status.writtenRecords() + status.queuedRecords()).isEqualTo(1);
    assertThat(status.others()).isEmpty();
    assertThat(node.incarnations.isComplete(incarnation)).isTrue();
    assertThat(files(OLD)).isNotEmpty();
  }

  @Test
  void completeRewriteReplacesTheOldJournalAndARestartContinuesTheIncarnation() {
    long incarnation = node.incarnations.incarnation();
    node.openWithoutRewrite(NEW);
    put("key 1");
    put("after");
    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.COMPLETE);
    assertThat(files(OLD)).isEmpty();

    restart();
    node.serve(NEW);

    assertThat(node.values()).isEqualTo(acknowledged);
    assertThat(node.store.totals().tombstones()).isEqualTo(1);
    assertThat(node.incarnations.isComplete(incarnation)).isTrue();
  }

  @Test
  void rewritesAStoreOfSeveralSlicesAndTwoRotationsInARow() {
    for (int i = 0; i < 1_100; i++) {
      put("many " + i);
    }
    node.openWithoutRewrite(NEW);
    node.serve(NEWEST);

    restart();
    node.serve(NEWEST);

    assertThat(node.values()).isEqualTo(acknowledged);
    assertThat(disk.segments()).isEqualTo(files(NEWEST));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void powerFailureAtAnyStepLosesNothingThatWasAcknowledged(boolean hasNewWallet) {
    Set<RewriteState> seen = EnumSet.noneOf(RewriteState.class);
    boolean hasFailed = true;
    for (int step = 1; hasFailed; step++) {
      startWithRecords();
      long incarnation = node.incarnations.incarnation();
      disk.powerFailsAt(step);
      hasFailed = failsWhileRotating();
      disk.powerFails(new Random(step));
      node = JournaledNode.started(disk, hasNewWallet ? NEXT_WALLET : Fixtures.WALLET, ++starts);

      boolean isClosed = node.tick(NEW).isPresent();
      seen.add(node.journal.rewriteState());
      if (isClosed) {
        assertThat(node.incarnations.reported()).isEmpty();
        node.journal.readOlderJournal();
        node.serve(NEW);
        assertThat(node.incarnations.incarnation()).isGreaterThan(incarnation);
        assertThat(node.incarnations.hasCaughtUp()).isFalse();
      }
      node.pass(InheritedJournals.GONE);

      assertThat(node.values()).as("step %d", step).containsAllEntriesOf(acknowledged);
      assertThat(node.values()).doesNotContainKey("key 3");
      assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.COMPLETE);
      assertThat(files(OLD)).as("step %d", step).isEmpty();
    }
    assertThat(seen).contains(RewriteState.UNREAD, RewriteState.COMPLETE);
  }

  @Test
  void powerFailureAtAnyStepAfterTheConsentLosesNothing() {
    node.close();
    SimulatedDisk before = disk;
    boolean hasFailed = true;
    for (int step = 1; hasFailed; step++) {
      disk = before.copy();
      restart();
      node.tick(NEW);
      node.journal.readOlderJournal();
      disk.powerFailsAt(step);
      try {
        node.tick(NEW);
        node.pass(1);
        disk.files();
        hasFailed = false;
      } catch (SimulatedDisk.PowerFailure e) {
        disk.powerFails(new Random(step));
      }

      restart();
      if (node.tick(NEW).isPresent()) {
        node.journal.readOlderJournal();
        node.serve(NEW);
      }

      assertThat(node.values()).as("step %d", step).isEqualTo(acknowledged);
      assertThat(node.incarnations.hasCaughtUp()).isFalse();
    }
  }

  @Test
  void fullDiskPausesTheRewriteAndKeepsTheOldJournal() {
    node.openWithoutRewrite(NEW);
    disk.capacity(0);
    node.pass(3);
    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.REWRITING);
    assertThat(files(OLD)).isNotEmpty();

    disk.capacity(Long.MAX_VALUE);
    node.pass(3);

    restart();
    node.serve(NEW);
    assertThat(node.values()).isEqualTo(acknowledged);
    assertThat(files(OLD)).isEmpty();
  }

  @Test
  void compactionKeepsTheCompletionMark() {
    node.serve(NEW);
    long segments = node.journal.status().orElseThrow().segments();
    for (int i = 0; node.journal.status().orElseThrow().releasedSegments() < 2 * segments; i++) {
      assertThat(i).isLessThan(1_000);
      put("busy");
      node.pass(1);
    }
    long incarnation = node.incarnations.incarnation();

    restart();
    node.serve(NEW);

    assertThat(node.incarnations.isComplete(incarnation)).isTrue();
  }

  @Test
  void nodeThatWasDownStaysClosedAndStoresNothingUntilTheOperatorConsents() {
    restart();

    assertThat(node.tick(NEWEST)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    node.pass(5);
    assertThat(node.values()).isEmpty();
    assertRefusedAs(Kind.UNAVAILABLE, () -> put("refused"));

    node.journal.readOlderJournal();
    node.serve(NEWEST);
    assertThat(node.values()).isEqualTo(acknowledged);
    assertThat(disk.segments()).isEqualTo(files(NEWEST));
  }

  @Test
  void unreadJournalStaysUntilTheNodeHasCaughtUpWithOtherMembers() {
    restart();
    node.areOthersCaughtUp = true;
    node.serve(NEW);
    node.pass(5);
    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.UNREAD);
    assertThat(files(OLD)).isNotEmpty();

    node.catchUp();
    node.pass(1);

    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.COMPLETE);
    assertThat(files(OLD)).isEmpty();
    assertThat(node.values()).isEmpty();
  }

  @Test
  void closesAgainIfTheOtherMembersFailBeforeItHasCaughtUp() {
    restart();
    node.areOthersCaughtUp = true;
    node.serve(NEW);
    put("meanwhile");
    node.areOthersCaughtUp = false;

    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);

    node.journal.readOlderJournal();
    node.serve(NEW);
    assertThat(node.values()).isEqualTo(acknowledged);
  }

  @Test
  void secondRotationDoesNotDeleteAnUnreadJournal() {
    restart();
    node.areOthersCaughtUp = true;
    node.serve(NEW);

    node.serve(NEWEST);
    node.pass(5);

    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.UNREAD);
    assertThat(files(OLD)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 6})
  void journalThatIsPlantedAfterTheRewriteIsNeverRead(int forgedWallet) {
    node.serve(NEW);
    node.close();
    plant(Fixtures.wallet(forgedWallet));

    restart();
    node.serve(NEW);

    assertThat(node.values()).isEqualTo(acknowledged);
    assertRefusedAs(Kind.CONFLICT, node.journal::readOlderJournal);
  }

  @Test
  void journalThatIsPlantedInPlaceOfTheNewOneIsNotRead() {
    disk = new SimulatedDisk();
    plant(Fixtures.WALLET);

    restart();

    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    assertThat(node.values()).isEmpty();
  }

  @Test
  void consentDoesNotReachBehindACompleteJournal() {
    node.serve(NEW);
    node.close();
    plant(Fixtures.WALLET);
    restart();
    node.tick(NEWEST);

    node.journal.readOlderJournal();
    node.serve(NEWEST);

    assertThat(node.values()).isEqualTo(acknowledged);
  }

  @Test
  void oldJournalOfAMemberIsKept() {
    node.close();
    node = JournaledNode.started(disk, NEXT_WALLET, ++starts);
    node.members.add(Fixtures.WALLET);
    node.serve(OLD);
    node.serve(NEW);

    node.pass(2 * InheritedJournals.GONE);
    assertThat(files(OLD)).isNotEmpty().allMatch(name -> name.startsWith("journal-00000001"));

    node.members.clear();
    node.pass(InheritedJournals.GONE);
    assertThat(files(OLD)).isEmpty();
  }

  @Test
  void nodeThatIsShownTheOldHashAfterARestartHasNotCaughtUp() {
    node.openWithoutRewrite(NEW);

    restart();
    node.serve(OLD);

    assertThat(node.incarnations.hasCaughtUp()).isFalse();
  }

  @Test
  void settingStaleDataAsideIncludesTheOlderJournal() {
    restart();
    node.journal.setAside(NEW.hash());

    node.serve(NEW);

    assertThat(node.values()).isEmpty();
    assertThat(files(OLD)).isNotEmpty().allMatch(name -> name.startsWith("former-"));
  }

  private boolean failsWhileRotating() {
    try {
      node.threads.isSlow = true;
      node.tick(NEW);
      node.threads.isSlow = false;
      // The disk runs the write and the rewrite in an order that the seed chooses.
      while (node.journal.rewriteState() == RewriteState.UNKNOWN) {
        node.threads.disk.runOne();
        disk.files();
      }
      writeBetweenTheCopies();
      node.pass(1);
      disk.files();
      return false;
    } catch (SimulatedDisk.PowerFailure | KmsException e) {
      return true;
    }
  }

  /** Unlike {@link #put}, this records a write that is acknowledged while the copying goes on. */
  private void writeBetweenTheCopies() {
    TestStores.put(node.store, Fixtures.APP, "during", new byte[] {'x'}, 0);
    node.log.durable().thenRun(() -> acknowledged.put("during", "x"));
    node.threads.disk.runAll();
  }

  /** Writes a journal with nothing but the old generation. */
  private void plant(Wallet wallet) {
    Journal forged = Journal.open(Fixtures.setup(disk, Runnable::run, 9), wallet, OLD, any -> {});
    forged.append(new IncarnationMark(Long.MAX_VALUE / 2, true, Map.of(), Fixtures.NOW_MS));
    forged.append(Fixtures.APP, Fixtures.value("planted", 1, "by a thief"));
    forged.markRewritten();
    forged.close();
  }

  private void put(String key) {
    String value = "value " + disk.operations();
    node.putDurably(key, value);
    acknowledged.put(key, value);
  }

  private void restart() {
    disk.processEnds();
    node = JournaledNode.started(disk, Fixtures.WALLET, ++starts);
  }

  private List<String> files(MasterSecret secret) {
    String digits = secret.hash().hex().substring(0, 16);
    return disk.segments().stream().filter(name -> name.contains(digits)).toList();
  }
}
