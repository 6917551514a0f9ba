package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFullException;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.store.Change;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which journal a tick opens, what it reports, and when the store may write to it. */
class OpeningSafeguardsTest {
  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);
  private static final MasterSecret UNRELATED = TestSecrets.secret(9);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskWatch watched = disk.watch();
  private final Listener listener = new Listener();
  private JournaledNode node;
  private int starts;

  @BeforeEach
  void startWithARecord() {
    restart();
    node.serve(OLD);
    node.catchUp();
    node.putDurably("key", "value");
  }

  @Test
  void listenerLearnsOfThePositionAtTheStart() {
    JournalPosition position = node.journal.position().orElseThrow();
    node.close();
    assertThat(node.journal.position()).contains(position);
    restart();

    node.serve(OLD);

    assertThat(listener.found)
        .isEqualTo(
            new FoundJournals(
                Reading.COMPLETE,
                0,
                List.of(new FoundJournals.Found(Fixtures.WALLET, position, false)),
                Map.of()));
    assertThat(node.journal.base()).contains(position);
    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.COMPLETE);
  }

  @Test
  void olderJournalIsReportedAndRecordsAreTakenOnlyAfterTheConsent() {
    JournalPosition position = node.journal.position().orElseThrow();
    restart();
    node.tick(NEW);
    assertThat(listener.found)
        .isEqualTo(new FoundJournals(Reading.WITHOUT_OLDER, 1, List.of(), Map.of()));
    assertRefusesWrites();

    node.journal.readOlderJournal();
    node.serve(NEW);

    assertThat(listener.found.journals())
        .extracting(FoundJournals.Found::position)
        .containsExactly(position);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void journalIsUnlockedAndUnusedIfTheListenerFailsOrTheStoreChanges(boolean fails) {
    restart();
    listener.next =
        fails
            ? () -> {
              throw new DiskFullException("full", null);
            }
            : () -> node.store.switchTo(UNRELATED.hash());

    assertThat(node.tick(OLD)).contains(Reason.JOURNAL_UNUSABLE);
    assertRefusesWrites();
    node.serve(OLD);
    assertThat(node.values()).containsOnlyKeys("key");
  }

  @Test
  void unexpectedFailureIsReportedWithoutItsTextAndRetried() {
    restart();
    watched.before(
        "list .",
        () -> {
          throw new IllegalStateException("foreign text");
        });

    NotReady refusal = node.journal.missing(OLD, Optional::empty).orElseThrow();

    assertThat(refusal.reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    assertThat(refusal.detail()).doesNotContain("foreign text");
    node.serve(OLD);
  }

  @Test
  void damagedJournalIsReadOnlyOnce() {
    disk.flip(disk.segments().get(0), 0);
    restart();
    node.tick(OLD);
    watched.take("");

    assertThat(node.tick(OLD)).contains(Reason.JOURNAL_UNUSABLE);
    assertThat(watched.take(".*")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "set aside", "replaced"})
  void journalThatIsGivenUpWhileItIsReadIsNotUsed(String fate) {
    restart();
    node.threads.isSlow = true;
    node.tick(OLD);
    if (fate.equals("closed")) {
      node.journal.close();
    } else {
      node.journal.setAside(OLD.hash());
    }
    if (fate.equals("replaced")) {
      node.tick(OLD);
    }

    node.threads.disk.runOne();

    assertThat(node.values()).containsOnlyKeys("key");
    assertThat(node.incarnations.reported()).isEmpty();
    assertRefusesWrites();
  }

  @Test
  void closeRefusesWritesAtOnceAndEndsTheMaintenance() {
    node.journal.close();

    assertRefusesWrites();
    node.pass(1);
    assertThat(node.threads.delayed).isEmpty();
    restart();
    assertThat(node.journal.close()).isCompleted();
  }

  @Test
  void journalThatIsBeingSetAsideTakesNoWrite() {
    node.journal.setAside(OLD.hash());
    node.threads.isSlow = true;
    node.tick(OLD);

    assertRefusesWrites();
  }

  @Test
  void journalIsSetAsideOnceAndOnlyUnderItsOwnSecret() {
    node.journal.setAside(OLD.hash());
    node.serve(UNRELATED);
    assertThat(listener.found.reading()).isEqualTo(Reading.COMPLETE);
    node.serve(OLD);
    assertThat(listener.found.reading()).isEqualTo(Reading.SET_ASIDE);

    node.serve(UNRELATED);
    node.serve(OLD);

    assertThat(listener.found.reading()).isEqualTo(Reading.COMPLETE);
  }

  @Test
  void vanishedJournalRefusesWritesUntilItIsWrittenAgainFromMemory() throws IOException {
    disk.delete(disk.segments().get(0));

    disk.setFull(true);
    node.pass(1);

    assertRefusesWrites();
    assertThat(listener.events).containsExactly("vanished");
    disk.setFull(false);
    node.pass(2);
    node.putDurably("key", "healed");
    restart();
    node.serve(OLD);
    assertThat(node.values()).containsOnlyKeys("key");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void storeThatLacksDataSetsNoJournalAsideWhenFilesVanish(boolean isLost) throws IOException {
    MasterSecret secret = isLost ? OLD : NEW;
    restart();
    listener.isLost = isLost;
    node.areOthersCaughtUp = true;
    node.serve(secret);
    disk.delete(Collections.max(files(secret)));

    node.pass(1);
    node.serve(secret);

    assertThat(listener.events).contains("vanished");
    assertThat(disk.files()).noneMatch(name -> name.startsWith("former-"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void filesThatVanishFromAJournalThatWasJustLeftAreIgnored(boolean isClosed) throws IOException {
    disk.delete(disk.segments().get(1));
    watched.before("list .", isClosed ? node::close : () -> node.serve(UNRELATED));

    node.pass(1);

    assertThat(listener.events).doesNotContain("vanished");
  }

  @Test
  void unreadJournalNeedsOtherMembersUntilTheNodeHasCaughtUp() {
    restart();
    node.areOthersCaughtUp = true;
    node.serve(NEW);
    node.areOthersCaughtUp = false;
    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);

    node.catchUp();

    assertThat(node.tick(NEW)).isEmpty();
  }

  @Test
  void incarnationThatCaughtUpEarlierDoesNotReplaceAnUnreadJournal() {
    long incarnation = node.incarnations.incarnation();
    // The failed reopening leaves no journal that could be handed over at the rotation.
    node.journal.setAside(UNRELATED.hash());
    watched.fail("list .", new IOException());
    node.tick(OLD);
    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    node.areOthersCaughtUp = true;

    node.serve(NEW);

    assertThat(node.incarnations.incarnation()).isGreaterThan(incarnation);
    assertThat(node.incarnations.hasCaughtUp()).isFalse();
    assertThat(files(OLD)).isNotEmpty();
  }

  @Test
  void emptiedStoreDoesNotReplaceTheOlderJournalOrEndItsIncarnation() {
    node.store.setAside();
    node.store.discard(OLD.hash());

    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    restart();
    node.serve(OLD);
    assertThat(node.incarnations.hasCaughtUp()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void reopeningUnderTheSameSecretIsNotARotation(int generation) {
    MasterSecret secret = TestGenerations.secret(generation);
    node.serve(secret);
    node.journal.setAside(secret.hash());

    assertThat(recordsOnDiskBeforeUse(secret)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsAreCopiedBeforeTheGateOpensUnlessTheHandoverIsClean(boolean sealFails) {
    if (sealFails) {
      watched.fail("write .*", new IOException());
    } else {
      disk.letLocksGo();
      Journal.open(Fixtures.setup(disk, Runnable::run, 9), Fixtures.WALLET, NEW, any -> {}).close();
    }

    assertThat(recordsOnDiskBeforeUse(NEW)).hasSize(1);
  }

  @Test
  void consentIsUsedOnlyOnce() throws IOException {
    restart();
    node.tick(NEW);
    node.journal.readOlderJournal();
    node.serve(NEW);
    node.serve(UNRELATED);
    for (String name : files(NEW)) {
      disk.delete(name);
    }
    plantOlderJournal();

    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    assertThat(node.values()).doesNotContainKey("planted");
  }

  @Test
  void consentDoesNotCoverALaterGeneration() {
    restart();
    node.tick(NEW);

    node.journal.readOlderJournal();

    assertThat(node.tick(TestGenerations.secret(2))).contains(Reason.JOURNAL_NEEDS_CONSENT);
    assertThat(node.values()).isEmpty();
  }

  @Test
  void storeThatIsEmptiedAfterARotationDoesNotReplaceTheOlderJournal() {
    node.openWithoutRewrite(NEW);
    node.store.setAside();
    node.store.discard(NEW.hash());
    node.serve(UNRELATED);

    assertThat(node.tick(NEW)).contains(Reason.JOURNAL_NEEDS_CONSENT);
    assertThat(files(OLD)).isNotEmpty();
  }

  @Test
  void tickThatWasOvertakenDoesNotReturnToItsClosedJournal() {
    restart();
    node.tick(NEW);

    node.journal.missing(
        NEW,
        () -> {
          node.journal.readOlderJournal();
          node.serve(NEW);
          return Optional.empty();
        });

    node.putDurably("later", "value");
    assertThat(node.status().state()).isEqualTo(JournalStatus.State.OPEN);
  }

  @Test
  void tickAfterTheEndOpensNothing() {
    node.close();
    node.journal.setAside(OLD.hash());
    watched.take("");

    assertThat(node.tick(OLD)).contains(Reason.STOPPING);
    assertThat(watched.take(".*")).isEmpty();
    assertThat(node.journal.status()).isPresent();
    assertRefusesWrites();
  }

  @Test
  void consentLapsesIfTheRewriteCompletesFirst() {
    restart();
    node.areOthersCaughtUp = true;
    node.serve(NEW);
    node.journal.readOlderJournal();
    node.catchUp();
    node.pass(1);
    plantOlderJournal();

    node.serve(NEW);

    assertThat(node.values()).isEmpty();
  }

  @Test
  void storeThatIsSetAsideDuringTheRewriteDoesNotCompleteIt() {
    node.openWithoutRewrite(NEW);
    node.store.setAside();

    node.pass(1);

    assertThat(node.journal.rewriteState()).isEqualTo(RewriteState.REWRITING);
    assertThat(files(OLD)).isNotEmpty();
  }

  @Test
  void olderJournalIsDeletedDurablyFromItsOldestSegmentOn() throws IOException {
    List<String> old = files(OLD);
    String draft = old.get(0) + ".new";
    disk.create(draft, 1);

    node.serve(NEW);

    assertThat(watched.take("delete .*|sync ."))
        .containsSequence(
            "delete " + old.get(0),
            "sync .",
            "delete " + old.get(1),
            "sync .",
            "delete " + draft,
            "sync .");
  }

  @Test
  void requestToSetAsideSurvivesTheEndOfAnEarlierOne() {
    node.threads.isSlow = true;
    node.journal.setAside(OLD.hash());
    node.tick(OLD);
    node.tick(UNRELATED);
    node.journal.setAside(UNRELATED.hash());
    node.threads.isSlow = false;
    node.threads.disk.runAll();

    node.serve(UNRELATED);

    assertThat(listener.found.reading()).isEqualTo(Reading.SET_ASIDE);
  }

  private List<Change> recordsOnDiskBeforeUse(MasterSecret secret) {
    List<Change> records = new ArrayList<>();
    listener.next =
        () ->
            Journal.open(
                Fixtures.setup(disk.copy(), Runnable::run, 9),
                Fixtures.WALLET,
                secret,
                records::add);
    node.serve(secret);
    return records;
  }

  private void plantOlderJournal() {
    disk.letLocksGo();
    Journal forged =
        Journal.open(Fixtures.setup(disk, Runnable::run, 9), Fixtures.WALLET, OLD, any -> {});
    forged.append(Fixtures.APP, Fixtures.value("planted", 1, "value"));
    forged.close();
  }

  private void assertRefusesWrites() {
    assertRefusedAs(
        Kind.UNAVAILABLE,
        () -> TestStores.put(node.store, Fixtures.APP, "refused", new byte[1], 0));
  }

  private void restart() {
    disk.processEnds();
    node = JournaledNode.started(disk, Fixtures.WALLET, ++starts);
    node.journal.reportTo(listener);
  }

  private List<String> files(MasterSecret secret) {
    String prefix = new JournalIdentity(Fixtures.WALLET, secret.hash()).filePrefix();
    return disk.files().stream().filter(name -> name.startsWith(prefix)).toList();
  }

  private static final class Listener implements JournalListener {
    final List<String> events = new ArrayList<>();
    FoundJournals found;
    DiskWatch.Event next = () -> {};
    boolean isLost;

    @Override
    public void found(SecretHash origin, FoundJournals journals) throws IOException {
      found = journals;
      DiskWatch.Event due = next;
      next = () -> {};
      due.happen();
    }

    @Override
    public void vanished() {
      events.add("vanished");
    }

    @Override
    public boolean lacksData() {
      return isLost;
    }
  }
}
