package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A node whose TEE makes new keys at each start, and the directory that it keeps. */
class InheritedJournalsTest {
  private static final AppId APP = Fixtures.APP;
  private static final int UNTIL_GONE = 150;
  private static final long LONG_AFTER = 3 * JournaledNode.RETENTION.toMillis();

  private SimulatedDisk disk = new SimulatedDisk();
  private int wallets = 10;

  @Test
  void whatAFormerWalletWroteIsThereUnderANewOneAndNothingOfItsIncarnation() {
    JournaledNode former = writes("key", "value");
    TestStores.delete(former.store, APP, "gone");
    former.log.awaitDurable();
    disk.powerFails(new Random(1));

    JournaledNode node = opened();

    assertThat(node.value("key")).contains("value");
    assertThat(node.value("gone")).isEmpty();
    assertThat(node.keeper.begun).containsExactly("0 whole");
  }

  @Test
  void journalOfAFormerWalletGoesOnceItsRecordsAreInThePresentOne() {
    writes("key", "value").close();
    writes("other", "later").close();
    assertThat(owners()).hasSize(2);

    JournaledNode node = opened();
    assertThat(owners()).hasSize(3);
    pass(node, UNTIL_GONE);

    assertThat(owners()).hasSize(1);
    disk.powerFails(new Random(1));
    JournaledNode next = opened();
    assertThat(next.value("key")).contains("value");
    assertThat(next.value("other")).contains("later");
  }

  /** At each operation of a start, and of the cleaning after it. */
  @Test
  void powerFailureWhileAJournalIsTakenOverLosesNothing() {
    JournaledNode former = writes("key", "value");
    for (int i = 0; i < 12; i++) {
      former.putDurably("filler " + i, "x".repeat(300));
    }
    TestStores.delete(former.store, APP, "filler 0");
    former.close();
    SimulatedDisk before = disk.copy();

    boolean hasEnded = false;
    for (long at = 1; !hasEnded; at++) {
      disk = before.copy();
      JournaledNode node = newNode(Fixtures.NOW_MS);
      disk.powerFailsAt(at);
      hasEnded = takesOver(node);
      disk.powerFails(new Random(at));

      JournaledNode next = opened();
      assertThat(next.value("key")).as("at operation %d", at).contains("value");
      assertThat(next.value("filler 0")).as("at operation %d", at).isEmpty();
      assertThat(recordsOf(next.store).keys(APP)).as("at operation %d", at).hasSize(13);
    }
    assertThat(owners()).hasSize(2);
  }

  private static boolean takesOver(JournaledNode node) {
    try {
      boolean isOpen = node.missing().isEmpty();
      pass(node, UNTIL_GONE);
      return isOpen;
    } catch (SimulatedDisk.PowerFailure e) {
      return false;
    }
  }

  @Test
  void journalOfAMemberIsReadAndStaysUntilItIsNoneAnyMore() {
    writes("key", "value").close();
    Wallet member = Fixtures.wallet(wallets);
    List<String> files = disk.files();

    JournaledNode node = newNode(Fixtures.NOW_MS);
    node.members.add(member);
    node.open();
    pass(node, UNTIL_GONE);
    assertThat(node.value("key")).contains("value");
    assertThat(disk.files()).containsAll(files);

    node.members.clear();
    pass(node, UNTIL_GONE);
    assertThat(owners()).hasSize(1);
  }

  /** Where locks don't reach from one machine to another, as on the mounts of an enclave. */
  @Test
  void journalToWhichAnotherNodeWritesStaysWhateverTheRegistrySays() {
    JournaledNode living = writes("key", "value");
    disk.letLocksGo();

    JournaledNode node = opened();
    living.putDurably("key", "later");
    pass(node, UNTIL_GONE);
    node.close();

    assertThat(owners()).hasSize(2);
    assertThat(opened().value("key")).contains("later");
  }

  @Test
  void deletedValueDoesNotComeBackFromAnOldJournalThatALaterOneReplaced() throws IOException {
    writes("deleted", "old").close();
    List<String> old = disk.files();
    // As a release did that read no journal of another wallet.
    for (String name : old) {
      disk.rename(name, "hidden-" + name);
    }
    JournaledNode later = newNode(Fixtures.NOW_MS + LONG_AFTER);
    later.open();
    later.putDurably("key", "value");
    later.close();
    disk.processEnds();
    for (String name : old) {
      disk.rename("hidden-" + name, name);
    }

    JournaledNode node = newNode(Fixtures.NOW_MS + LONG_AFTER);
    node.open();
    assertThat(node.value("key")).contains("value");
    assertThat(node.value("deleted")).isEmpty();

    pass(node, UNTIL_GONE);
    assertThat(owners()).hasSize(1);
    assertThat(disk.files()).anyMatch(name -> name.startsWith("former-"));
  }

  @Test
  void oldJournalIsReadWhereNoLaterOneHadEverything() {
    writes("key", "value").close();

    JournaledNode node = newNode(Fixtures.NOW_MS + LONG_AFTER);
    node.open();

    assertThat(node.value("key")).contains("value");
  }

  @Test
  void damagedJournalOfAFormerWalletIsToldAndStays() {
    writes("key", "value").close();
    String name = damaged();

    NotReady notReady = newNode(Fixtures.NOW_MS).missing().orElseThrow();

    assertThat(notReady.reason()).isEqualTo(Reason.JOURNAL_UNUSABLE);
    assertThat(notReady.detail()).contains(name);
    assertThat(disk.files()).contains(name);
  }

  @Test
  void damagedJournalOfAMemberKeepsItsNameWhenItIsReplaced() {
    writes("key", "value").close();
    String name = damaged();

    JournaledNode node = newNode(Fixtures.NOW_MS);
    node.members.add(Fixtures.wallet(wallets - 1));
    assertThat(node.missing()).isPresent();
    node.journal.apply(DamageRemedy.REPLACE);
    node.open();
    pass(node, UNTIL_GONE);

    assertThat(disk.files()).contains(name);
  }

  private String damaged() {
    String name = disk.segments().get(0);
    disk.flip(name, 200);
    return name;
  }

  @Test
  void fullDiskDelaysTheStartAndLosesNothing() {
    writes("key", "value").close();
    disk.capacity(0);
    JournaledNode node = newNode(Fixtures.NOW_MS);

    assertThat(node.missing().orElseThrow().detail()).contains("free some space");
    disk.capacity(1 << 20);
    node.open();

    assertThat(node.value("key")).contains("value");
  }

  @Test
  void journalUnderAnotherSecretWaitsForIt() {
    JournaledNode former = newNode(Fixtures.NOW_MS);
    former.open(TestSecrets.secret(2));
    former.putDurably("key", "value");
    former.close();

    JournaledNode node = opened();
    pass(node, UNTIL_GONE);
    assertThat(node.value("key")).isEmpty();
    node.open(TestSecrets.secret(2));
    assertThat(node.value("key")).contains("value");
  }

  @Test
  void whatIsSetAsideOfAFormerWalletIsNotReadAgain() {
    writes("key", "value").close();
    JournaledNode node = newNode(Fixtures.NOW_MS);
    node.journal.setAside(Fixtures.SECRET.hash());
    node.open();
    node.close();

    assertThat(opened().value("key")).isEmpty();
    assertThat(disk.files()).anyMatch(name -> name.startsWith("former-"));
  }

  /** A node with a new wallet, which wrote something. */
  private JournaledNode writes(String key, String value) {
    JournaledNode node = opened();
    node.put(key, value);
    node.putDurably("gone", "soon");
    return node;
  }

  private JournaledNode opened() {
    JournaledNode node = newNode(Fixtures.NOW_MS);
    node.open();
    return node;
  }

  private JournaledNode newNode(long nowMs) {
    return new JournaledNode(disk, Fixtures.wallet(++wallets), nowMs).startAs(nowMs + wallets);
  }

  private static void pass(JournaledNode node, int seconds) {
    for (int i = 0; i < seconds; i++) {
      node.pass(1);
    }
  }

  /** The wallets of which there are segments, as in their names. */
  private List<String> owners() {
    return disk.files().stream()
        .filter(name -> name.startsWith("journal-"))
        .map(name -> name.substring(0, 24))
        .distinct()
        .toList();
  }
}
