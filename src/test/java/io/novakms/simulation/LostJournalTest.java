package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Journals that are removed under a running node, or are missing or old at its start. */
class LostJournalTest {
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private ChangingCluster cluster;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void removedJournalIsWrittenAnewWithinATick() {
    Machine node = withValue(1);

    node.removeJournal();
    cluster.pass(TICK);
    assertThat(cluster.put(node, "later", "b", false).status()).isEqualTo(200);
    assertThat(node.disk().files()).contains("membership");
    restart(node, () -> {});

    assertThat(read(node, "wallet")).isEqualTo(200);
    assertThat(read(node, "later")).isEqualTo(200);
  }

  @Test
  void nodeRefusesWritesWhileItCannotReplaceARemovedJournal() {
    Machine node = withValue(1);

    node.disk().setFull(true);
    node.removeJournal();
    cluster.pass(TICK);
    assertThat(cluster.put(node, "later", "b", false).status()).isIn(503, 507);

    node.disk().setFull(false);
    cluster.pass(MINUTE);
    restart(node, () -> {});
    assertThat(read(node, "wallet")).isEqualTo(200);
  }

  @Test
  void soleNodeWithoutItsJournalStaysClosedOverRestartsUntilItsOperatorConsents() {
    Machine node = withValue(1);

    restart(node, node.disk()::removeAll);
    assertThat(cluster.status(node).at("/node/reason_detail").asString())
        .contains("has had a journal", "'The journal is lost'");
    restart(node, () -> {});
    assertThat(node.isClosedFor(Reason.JOURNAL_LOST)).isTrue();

    consent(node);
    restart(node, () -> {});
    assertThat(read(node, "wallet")).isEqualTo(404);
  }

  @Test
  void volumeThatMountsLateOpensTheNodeAndItsStandInStaysRefused() {
    Machine node = withValue(1);
    SimulatedDisk volume = node.disk().copy();
    restart(node, node.disk()::removeAll);
    SimulatedDisk mountPoint = node.disk().copy();

    restart(node, () -> node.disk().overwriteWith(volume));
    assertThat(read(node, "wallet")).isEqualTo(200);

    restart(node, () -> node.disk().overwriteWith(mountPoint));
    assertThat(node.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  @Test
  void soleNodeRefusesAnOldCopyOfItsDataDirectory() {
    Machine node = withValue(1);
    SimulatedDisk old = node.disk().copy();
    assertThat(cluster.put(node, "later", "b", false).status()).isEqualTo(200);
    cluster.pass(TICK.multipliedBy(2));

    restart(node, () -> node.disk().overwriteWith(old));

    assertThat(cluster.status(node).at("/node/reason_detail").asString()).contains("an old copy");
  }

  @Test
  void soleNodeRefusesACopyThatLacksOnlyTheLastWriteBeforeAShutdown() {
    Machine node = withValue(1);
    SimulatedDisk old = node.disk().copy();
    assertThat(cluster.put(node, "later", "b", false).status()).isEqualTo(200);

    // No tick runs in between, so only the shutdown can note the journal's position.
    node.stop(() -> node.disk().overwriteWith(old));
    cluster.pass(MINUTE);
    node.start();
    cluster.pass(MINUTE);

    assertThat(cluster.status(node).at("/node/reason_detail").asString()).contains("an old copy");
  }

  @Test
  void memberReplacesItsJournalWithTheOthersData() {
    Machine node = withValue(3);

    restart(node, node.disk()::removeAll);

    assertThat(read(node, "wallet")).isEqualTo(200);
    assertThat(read(node, "other")).isEqualTo(404);
    assertThat(cluster.status(node).at("/node/data_problem").isNull()).isTrue();
  }

  @Test
  void majorityWithoutJournalsServesWhatIsLeftAndConfirmsAbsenceOnlyWithConsent() {
    Machine node = withValue(3);
    List<Machine> two = cluster.machines().subList(0, 2);

    restartEmpty(two);
    assertThat(cluster.getOwn(node, "wallet").status()).isEqualTo(200);
    assertThat(read(node, "wallet")).isEqualTo(503);
    assertThat(read(node, "other")).isEqualTo(503);
    assertThat(cluster.status(node).at("/node/data_problem").asString())
        .contains("'The journal is lost'");

    consent(node);
    cluster.awaitSettled();
    assertThat(read(node, "other")).isEqualTo(404);
  }

  @Tag("ci")
  @Test
  void membersThatAllLostTheirJournalsDoNotOpenForEachOther() {
    withValue(3);

    restartEmpty(cluster.machines());

    assertThat(cluster.machines()).allMatch(node -> node.isClosedFor(Reason.JOURNAL_LOST));
  }

  @Test
  void restoredBackupOpensASoleNode() {
    Machine node = withValue(1);
    Remedies operator = new Remedies(cluster);
    BackupCalls.Backup backup = operator.backUp(node);
    restart(node, node.disk()::removeAll);

    assertThat(operator.restore(node, backup)).isTrue();
    cluster.awaitServing(node);

    assertThat(read(node, "wallet")).isEqualTo(200);
  }

  /** Does what {@code nova-kms node lost self} does. */
  private void consent(Machine node) {
    new Remedies(cluster).lost(node, "self");
  }

  private Machine withValue(int size) {
    cluster = new ChangingCluster(77, size, Map.of("KMS_DATA_DIR", "/data"));
    Machine node = cluster.machines().get(0);
    assertThat(cluster.put(node, "wallet", "a", false).status()).isEqualTo(200);
    cluster.pass(TICK.multipliedBy(2));
    return node;
  }

  private void restart(Machine node, Runnable meanwhile) {
    node.kill();
    meanwhile.run();
    node.start();
    cluster.pass(MINUTE);
  }

  private void restartEmpty(List<Machine> nodes) {
    nodes.forEach(Machine::kill);
    nodes.forEach(node -> node.disk().removeAll());
    nodes.forEach(Machine::start);
    cluster.pass(MINUTE.multipliedBy(2));
  }

  private int read(Machine node, String key) {
    return cluster.get(node, key, false).status();
  }
}
