package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.OPENS_EMPTY;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.simulation.BackupCalls.Backup;
import io.novakms.testing.Payments;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Clusters in which most or all members have lost their data, and the ways back. */
@Tag("ci")
class LostClusterTest {
  private static final Duration TICKS = Duration.ofSeconds(25);

  private final TestCustodians custodians = new TestCustodians(3);
  private ChangingCluster cluster;
  private Remedies operator;
  private List<Machine> all;
  private Machine first;
  private Backup good;
  private CustodyFile custody;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void clusterWithoutJournalsStaysClosedUntilOneNodeGetsACompleteBackup() {
    start(3, NO_JOURNAL);
    loseEverything();
    giveShares();

    assertThat(all).allMatch(node -> node.isClosedFor(Reason.JOURNAL_LOST));
    Backup nightly = operator.backUp(first);
    assertThat(nightly.missing()).isPresent();
    assertThat(operator.restore(first, nightly)).isFalse();
    cluster.pass(TICKS);
    assertThat(all).noneMatch(Machine::isOpen);

    assertThat(operator.restore(all.get(2), good)).isTrue();
    assertRecovered();
  }

  @Test
  void consentAtOneNodeOpensAClusterThatStartedEmpty() {
    start(3, NO_JOURNAL);
    loseEverything();
    giveShares();

    operator.lost(all.get(1), "self");

    cluster.awaitSettled();
    assertThat(read(first, "wallet")).isEqualTo(404);
  }

  @Test
  void earlierSettingsOpenEmptyButNoBackupIsCompleteBefore() {
    start(3, and(NO_JOURNAL, OPENS_EMPTY));
    loseEverything();
    all.forEach(operator::drain);
    giveShares();

    assertThat(all).allMatch(node -> operator.backUp(node).missing().isPresent());

    assertThat(all).allMatch(operator::resume);
    cluster.awaitSettled();
    assertThat(operator.backUp(first).missing()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"accept, true", "ask, false"})
  void drainedClusterCatchesUpOnlyIfItMayOpenEmpty(String emptyStart, boolean catchesUp) {
    start(3, and(NO_JOURNAL, Map.of("KMS_EMPTY_START", emptyStart)));
    loseEverything();
    all.forEach(operator::drain);
    giveShares();

    assertThat(all)
        .extracting(node -> node.node().catchUp().status().isCaughtUp())
        .containsOnly(catchesUp);
  }

  @Test
  void nodeThatOpensEmptyConfirmsAnAbsenceWhileTheOthersStayDrained() {
    start(5, and(NO_JOURNAL, OPENS_EMPTY));
    loseEverything();
    all.forEach(operator::drain);
    giveShares();

    assertThat(operator.resume(first)).isTrue();
    cluster.pass(TICKS);

    assertThat(read(first, "wallet")).isEqualTo(404);
  }

  @Test
  void drainedNodesThatMayOpenEmptyDoNotMakeUpForALostJournal() {
    start(3, OPENS_EMPTY);
    all.subList(1, 3).forEach(Machine::forgetSecrets);
    all.forEach(Machine::kill);
    all.forEach(node -> node.disk().removeAll());
    all.forEach(Machine::start);
    all.forEach(operator::drain);
    cluster.pass(TICKS.multipliedBy(4));

    assertThat(first.node().trust().isLost()).isTrue();
    assertThat(all).noneMatch(node -> node.node().catchUp().status().isCaughtUp());
  }

  @Test
  void oneSurvivorSparesTheOthersAnyConsent() {
    start(3, NO_JOURNAL);
    List<Machine> two = all.subList(0, 2);

    two.forEach(Machine::kill);
    two.forEach(Machine::start);

    assertRecovered();
  }

  @ParameterizedTest
  @CsvSource({"/data, ask", "/data, accept", "none, ask", "none, accept"})
  void releasedStepsWithADrainStillRecoverTheCluster(String directory, String emptyStart) {
    start(3, Map.of("KMS_DATA_DIR", directory, "KMS_EMPTY_START", emptyStart));
    all.stream().filter(Machine::keepsJournal).forEach(node -> Keystore.of(node).loseSecrets());
    restart(all, node -> node.disk().removeAll());
    all.forEach(operator::drain);
    giveShares();
    assertThat(all).allMatch(node -> node.isClosedFor(Reason.DRAINED));

    assertThat(operator.restore(first, good)).isTrue();

    assertThat(all).allMatch(operator::resume);
    assertRecovered();
  }

  @Test
  void restoreFailsUntilAMajorityHasIt() {
    start(2, Map.of());
    restart(all, node -> node.disk().removeAll());
    all.get(1).kill();

    assertThat(operator.restore(first, good)).isFalse();

    all.get(1).start();
    cluster.pass(TICKS);
    assertThat(operator.restore(first, good)).isTrue();
    assertRecovered();
  }

  @Test
  void restoreDoesNotEndTheLossOfAMemberThatRefusesARecord() {
    Map<String, String> settings = new HashMap<>();
    cluster = new ChangingCluster(77, 2, settings);
    settings.put("MAX_KV_VALUE_SIZE_BYTES", "1024");
    Machine refusing = cluster.add();
    refusing.start();
    cluster.awaitSettled();
    operator = new Remedies(cluster);
    all = cluster.machines();
    DataCalls.ok(cluster.put(all.get(0), "large", "x".repeat(4096), false));
    good = operator.backUp(all.get(0));
    restart(all, node -> node.disk().removeAll());

    assertThat(operator.restore(all.get(0), good)).isFalse();

    assertThat(all).filteredOn(operator::reportsLoss).containsExactly(refusing);
  }

  @Test
  void journalThatWasBegunEmptyProvesNothingUntilTheRealOneIsBack() {
    start(1, Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask"));
    SimulatedDisk volume = first.disk().copy();
    loseEverything();
    giveShares();

    restart(all, node -> {});
    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();

    restart(all, node -> node.disk().overwriteWith(volume));
    assertRecovered();
  }

  @Test
  void declaringTheAwaitedMembersLostDoesNotAcceptTheNodesOwnLoss() {
    start(1, Map.of());
    restart(all, node -> node.disk().removeAll());

    assertThatThrownBy(() -> operator.lost(first, "awaited")).hasMessageContaining("lost self");

    cluster.pass(TICKS);
    assertThat(first.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  @Test
  void twoOldMachinesConfirmNoAbsenceAndSpendNoBudgetUntilTheOperatorConsents() {
    start(3, Map.of());
    Machine second = all.get(1);
    Map<Machine, Machine> snapshots =
        Map.of(second, second.copy(4), all.get(2), all.get(2).copy(5));
    write(first, "later");
    first.kill();
    write(second, "last");
    assertThat(pay(second, 1)).isEqualTo(200);

    List<Machine> two = all.subList(1, 3);
    two.forEach(Machine::kill);
    two.forEach(node -> node.restoreFrom(snapshots.get(node)));
    first.start();
    cluster.pass(TICKS);
    two.forEach(Machine::start);
    cluster.pass(TICKS);
    restart(two, node -> {});

    assertThat(all).allMatch(node -> read(node, "last") == 503 && pay(node, 2) == 503);
    assertThat(all).allMatch(node -> cluster.getOwn(node, "later").isOk());
    operator.lost(second, "self");
    assertRecovered();
  }

  @Test
  void oldMachineLearnsOfItsLossBeforeItsServerListens() {
    start(3, Map.of());
    Machine snapshot = first.copy(4);
    write(first, "later");
    all.get(2).kill();
    first.kill();
    first.restoreFrom(snapshot);
    all.forEach(
        node ->
            cluster
                .nodes()
                .network()
                .alias(new Network.Link(node.name(), first.name()), snapshot.name()));

    first.start();
    cluster.nodes().becomes(first::isOpen);

    assertThat(first.node().catchUp().status().isCaughtUp()).isFalse();
    assertThat(first.node().trust().problem().orElseThrow()).contains("an old copy");
  }

  @Test
  void oneOldMachineHealsByItself() {
    start(3, Map.of());
    Machine snapshot = first.copy(4);
    write(first, "later");

    restart(List.of(first), node -> node.restoreFrom(snapshot));

    assertRecovered();
    assertThat(read(first, "later")).isEqualTo(200);
  }

  private void start(int size, Map<String, String> settings) {
    Map<String, String> withCustodians = new HashMap<>(custodians.asSettings());
    withCustodians.putAll(settings);
    cluster = new ChangingCluster(77, size, withCustodians);
    operator = new Remedies(cluster);
    all = cluster.machines();
    first = all.get(0);
    write(first, "wallet");
    good = operator.backUp(first);
    custody = first.node().custody().requireFile();
  }

  private void loseEverything() {
    all.forEach(Machine::forgetSecrets);
    restart(all, node -> node.disk().removeAll());
  }

  private void restart(List<Machine> nodes, Consumer<Machine> meanwhile) {
    nodes.forEach(Machine::kill);
    nodes.forEach(meanwhile);
    nodes.forEach(Machine::start);
    cluster.pass(TICKS);
  }

  private void giveShares() {
    cluster.nodes().recover(first, custody, custodians, 1, 2);
    cluster.pass(TICKS.multipliedBy(2));
  }

  private void assertRecovered() {
    cluster.awaitSettled();
    cluster.nodes().becomes(() -> all.stream().noneMatch(node -> node.node().trust().isLost()));
    assertThat(all).allMatch(node -> read(node, "wallet") == 200 && read(node, "other") == 404);
  }

  private void write(Machine node, String key) {
    DataCalls.ok(cluster.put(node, key, "a", false));
    cluster.pass(TICKS);
  }

  private int read(Machine node, String key) {
    return cluster.get(node, key, false).status();
  }

  private int pay(Machine node, int nonce) {
    AppClient app = cluster.app();
    ObjectNode body = new Payments("payer", 100, 86_400).pay(nonce, 100);
    return cluster
        .nodes()
        .within(app.process(), () -> app.call(node, "POST", "/kms/sign", body))
        .status();
  }
}
