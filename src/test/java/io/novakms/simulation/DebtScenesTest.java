package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.disk.SmallFile;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import io.novakms.tee.SealedSecrets.Note;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lost data beside changes of the members, rotations, new wallets and other nodes' files. */
@Tag("ci")
class DebtScenesTest {
  private static final Duration TICKS = Duration.ofSeconds(20);

  /** Removed members can no longer serve after this time. */
  private static final Duration LEASE = Duration.ofSeconds(100);

  private ChangingCluster cluster;
  private Remedies operator;
  private List<Machine> all;
  private Machine first;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void formerMemberThatIsRegisteredAgainEndsNoLoss() {
    start(2);
    Machine former = all.get(1);
    cluster.remove(former);
    cluster.awaitSettled();
    former.kill();
    write(first, "later");
    first.kill();
    first.disk().removeAll();
    cluster.nodes().register(former);
    cluster.pass(TICKS);

    all.forEach(Machine::start);
    cluster.pass(TICKS);
    restart(all, node -> {});

    assertUndecided("later");
    assertThat(operator.reportsLoss(first)).isTrue();
    operator.lost(first, "self");
    assertRecovered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newNodeDoesNotVouchForTwoDeadDisks(boolean replacesOne) {
    start(3);
    List<Machine> two = all.subList(0, 2);
    writeOnlyAt(two, "later");
    restart(two, node -> node.disk().removeAll());

    if (replacesOne) {
      cluster.remove(all.get(1));
      all.get(1).kill();
    }
    cluster.add().start();
    cluster.pass(LEASE);
    assertUndecided("later");
    restart(cluster.members(), node -> {});
    cluster.pass(LEASE);

    assertUndecided("later");
    operator.lost(first, "self");
    assertRecovered();
  }

  @Test
  void oneDeadDiskHealsBesideANewNode() {
    start(3);
    cluster.add().start();

    restart(List.of(first), node -> node.disk().removeAll());

    assertRecovered();
  }

  @Test
  void oldDirectoryOfOneNodeCoversNoOtherNodesNote() {
    start(3);
    SimulatedDisk old = first.disk().copy();
    write(first, "later");

    restart(all, node -> node.disk().overwriteWith(old));

    assertThat(all).allMatch(node -> node.isClosedFor(Reason.JOURNAL_LOST));
  }

  @Test
  void consentToReadAnOlderJournalIsNotConsentToALoss() {
    start(1);
    SimulatedDisk old = first.disk().copy();
    new Rotator(cluster).rotate(first);
    write(first, "later");
    SimulatedDisk volume = first.disk().copy();
    restart(all, node -> node.disk().overwriteWith(old));

    operator.readOlderJournal(first);
    cluster.pass(TICKS);

    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
    restart(all, node -> node.disk().overwriteWith(volume));
    assertRecovered();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void volumesThatAreMountedOneByOneUnderTrafficNeedNoConsent(int count) {
    start(3);
    DataCalls.ok(cluster.put(first, "just before", "a", false));
    Map<Machine, SimulatedDisk> volumes = unmount(all.subList(0, count));

    for (Machine node : all.subList(0, count)) {
      all.forEach(any -> cluster.put(any, "meanwhile", "a", false));
      restart(List.of(node), any -> node.disk().overwriteWith(volumes.get(node)));
    }

    assertRecovered();
    DataCalls.ok(cluster.put(first, "lock", "a", true));
  }

  @Test
  void oldMachinesTakeBackThePositionsThatTheyAnnouncedBeforeTheyKnew() {
    start(3);
    List<Machine> two = all.subList(0, 2);
    List<Machine> old = List.of(first.copy(4), all.get(1).copy(5));
    write(first, "later");
    List<Machine> real = List.of(first.copy(6), all.get(1).copy(7));
    restart(two, node -> node.restoreFrom(old.get(two.indexOf(node))));
    assertThat(two).allMatch(operator::reportsLoss);

    restart(two, node -> node.restoreFrom(real.get(two.indexOf(node))));

    assertRecovered();
  }

  @Test
  void writesAreRefusedWithTheRemedyWhileNoMajorityIsFreeOfDebt() {
    start(3);
    unmount(all.subList(0, 2));
    cluster.pass(TICKS);
    assertThat(all).noneMatch(node -> cluster.snapshot(node).takesWrites());
    assertThat(all).allMatch(node -> cluster.snapshot(node).majority().reachable() == 1);

    for (Machine node : all) {
      for (boolean isConditional : List.of(false, true)) {
        AppClient.Reply refusal = cluster.put(node, "meanwhile", "a", isConditional);
        assertThat(refusal.status()).isEqualTo(503);
        assertThat(refusal.toString()).contains("Mount the volumes", "'The journal is lost'");
      }
      assertThat(read(node, "wallet")).isEqualTo(503);
      assertThat(cluster.getOwn(node, "wallet").status()).isEqualTo(200);
    }

    operator.lost(first, "self");
    DataCalls.ok(cluster.put(all.get(2), "meanwhile", "a", false));
    assertThat(cluster.snapshot(all.get(2)).takesWrites()).isTrue();
  }

  @Test
  void laggingMemberEndsNoDebtOfNodesThatKeptOnlyTheirKeys() {
    start(3);
    List<Machine> two = all.subList(0, 2);
    writeOnlyAt(two, "later");
    restart(
        two,
        node -> {
          node.disk().removeAll();
          node.forgetSecrets();
        });
    cluster.put(first, "meanwhile", "a", false);
    cluster.pass(TICKS);

    restart(List.of(first), Machine::forgetSecrets);

    assertUndecided("later");
  }

  @Test
  void inheritedJournalProvesNothingUntilItsOldestSegmentIsBack() throws IOException {
    start(1);
    restart(all, node -> {});
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());
    first.kill();
    SimulatedDisk oldest = takeOldestSegment(first.disk());

    restartWithNewWallet(secret, disk -> {});
    // By now, a node without debt would have deleted the inherited journal.
    cluster.pass(Duration.ofMinutes(3));
    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
    assertThat(operator.backUp(first).missing()).isPresent();

    restartWithNewWallet(secret, disk -> disk.addFilesOf(oldest, "journal-"));
    assertRecovered();
  }

  @Test
  void inheritedJournalWithOnlyItsSpareSegmentIsNotTakenForAnOldOne() throws IOException {
    start(1);
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());
    List<String> older = first.disk().segments();
    restartWithNewWallet(secret, disk -> {});
    write(first, "later");
    first.kill();
    SimulatedDisk volume = first.disk().copy();
    List<String> newer = volume.segments().stream().filter(name -> !older.contains(name)).toList();
    assertThat(newer).hasSize(2);
    first.disk().delete(newer.get(0));

    for (int start = 0; start < 2; start++) {
      restartWithNewWallet(secret, disk -> {});
      assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
      assertThat(operator.backUp(first).missing()).isPresent();
    }

    restartWithNewWallet(secret, disk -> disk.addFilesOf(volume, newer.get(0)));
    assertRecovered();
    assertThat(read(first, "later")).isEqualTo(200);
  }

  @Test
  void deletionOfAnOldJournalThatAnEarlierReleaseDidNotFinishIsNoLoss() throws IOException {
    start(1);
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());
    String used = first.disk().segments().get(0);
    restartWithNewWallet(secret, disk -> {});
    first.kill();
    // Releases up to 1.7.0 delete the oldest segment first, and leave no mark.
    first.disk().delete(used);

    for (int start = 0; start < 2; start++) {
      restartWithNewWallet(secret, disk -> {});
      assertRecovered();
    }
  }

  @Test
  void journalThatIsCopiedOverATemporaryOneNeedsItsFirstSegment() throws IOException {
    start(1);
    restart(all, node -> {});
    SimulatedDisk volume = unmount(all).get(first);
    SimulatedDisk oldest = takeOldestSegment(volume);
    // This start seals the temporary first segment.
    restart(all, node -> {});

    restart(all, node -> node.disk().addFilesOf(volume, "journal-"));
    assertThat(first.isClosedFor(Reason.JOURNAL_UNUSABLE)).isTrue();

    restart(all, node -> node.disk().addFilesOf(oldest, "journal-"));
    assertRecovered();
  }

  @Test
  void journalFilesEndAnEmptyStartUnderANewWalletUnlessTheyWereWrittenInDebt() {
    start(1);
    SimulatedDisk real = first.disk().copy();
    byte[] secret = InsecureSecretAccess.bytes(first.offeredSecret().orElseThrow().secret());
    restartWithNewWallet(secret, SimulatedDisk::removeAll);
    SimulatedDisk temporary = first.disk().copy();

    restartWithNewWallet(
        secret,
        disk -> {
          disk.removeAll();
          disk.addFilesOf(temporary, "journal-");
        });
    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
    assertThat(first.disk().files()).contains("started-empty");

    restartWithNewWallet(secret, disk -> disk.addFilesOf(real, "journal-"));
    assertRecovered();
    assertThat(first.disk().files()).noneMatch(name -> name.matches("started-empty|.*\\.debt"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeThatWaitedUnderTheFormerReleaseStillWaits(boolean startedEmpty) throws IOException {
    start(1);
    first.kill();
    if (startedEmpty) {
      Keystore.of(first).keepNote(Note.JOURNAL, "1 none");
    }
    SimulatedDisk volume = unmount(all).get(first);
    first.kill();
    Keystore.of(first).loseTrustNote();
    for (String name : first.disk().files()) {
      if (name.endsWith(".debt")) {
        first.disk().delete(name);
      }
    }

    restart(all, node -> {});
    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();

    restart(all, node -> node.disk().overwriteWith(volume));
    assertRecovered();
  }

  @Test
  void lossThatWasAcceptedUnderTheFormerReleaseStaysAccepted() {
    start(1);
    unmount(all);
    Keystore files = Keystore.of(first);
    String position = first.node().journal().orElseThrow().position().orElseThrow().toString();
    String accepted =
        files.note(Note.JOURNAL).orElseThrow().replaceAll("\\S+ lost", position + " present");

    restart(all, node -> files.keepNote(Note.JOURNAL, accepted));

    assertThat(read(first, "other")).isEqualTo(404);
  }

  @Test
  void falseReportsAboutAMajorityBlockAbsencesOnlyUntilTheOperatorConsents() throws IOException {
    start(3);
    first.kill();
    SmallFile positions = new SmallFile(first.disk(), "positions");
    String heard = new String(positions.read(1 << 12).orElseThrow(), StandardCharsets.US_ASCII);
    String forged =
        heard
            .replaceAll("crc .*\n", "")
            .replaceAll(" [0-9a-f]{32} [0-9/]+", " " + "0".repeat(32) + " 999999999999999/0/1/128");
    positions.write(forged.getBytes(StandardCharsets.US_ASCII));

    restart(List.of(first), node -> {});
    assertThat(all).allMatch(node -> cluster.getOwn(node, "wallet").isOk());
    assertUndecided("other");

    operator.lost(all.get(1), "self");
    assertRecovered();
    cluster.pass(TICKS);
    restart(all, node -> {});
    assertRecovered();
  }

  private void start(int size) {
    cluster =
        new ChangingCluster(77, size, Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask"));
    operator = new Remedies(cluster);
    all = cluster.machines();
    first = all.get(0);
    write(first, "wallet");
  }

  private Map<Machine, SimulatedDisk> unmount(List<Machine> nodes) {
    Map<Machine, SimulatedDisk> volumes = new HashMap<>();
    restart(
        nodes,
        node -> {
          volumes.put(node, node.disk().copy());
          node.disk().removeAll();
        });
    return volumes;
  }

  /** Moves the first segment of {@code disk} to a disk of its own. */
  private static SimulatedDisk takeOldestSegment(SimulatedDisk disk) throws IOException {
    SimulatedDisk taken = disk.copy();
    for (String name : disk.files()) {
      (name.endsWith("-000000000001.segment") ? disk : taken).delete(name);
    }
    return taken;
  }

  private void restart(List<Machine> nodes, Consumer<Machine> meanwhile) {
    nodes.stream().filter(Machine::isRunning).forEach(Machine::kill);
    nodes.forEach(meanwhile);
    cluster.reconnect();
    nodes.forEach(Machine::start);
    cluster.pass(TICKS);
  }

  private void restartWithNewWallet(byte[] secret, Consumer<SimulatedDisk> meanwhile) {
    restart(
        all,
        node -> {
          cluster.renewWallet(node);
          meanwhile.accept(node.disk());
        });
    MasterSecret again = MasterSecret.of(secret.clone());
    first.node().secret().recovered(again, again.hash());
    cluster.pass(TICKS);
  }

  private void writeOnlyAt(List<Machine> holders, String key) {
    cluster.isolate(holders);
    write(holders.get(0), key);
  }

  private void write(Machine node, String key) {
    DataCalls.ok(cluster.put(node, key, "a", false));
    cluster.pass(TICKS);
  }

  private int read(Machine node, String key) {
    return cluster.get(node, key, false).status();
  }

  private void assertUndecided(String key) {
    for (Machine node : cluster.members()) {
      assertThat(read(node, key)).as("a read at " + node.name()).isEqualTo(503);
      assertThat(cluster.put(node, key, "b", true).status())
          .as("a claim at " + node.name())
          .isEqualTo(503);
    }
  }

  private void assertRecovered() {
    cluster.awaitSettled();
    assertThat(cluster.members())
        .noneMatch(operator::reportsLoss)
        .allMatch(node -> read(node, "wallet") == 200 && read(node, "never") == 404);
  }
}
