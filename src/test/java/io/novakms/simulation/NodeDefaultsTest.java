package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Accidents in a cluster that has only the required settings. */
class NodeDefaultsTest {
  private static final Duration MINUTES = Duration.ofMinutes(3);

  private final TestCustodians custodians = new TestCustodians(3);
  @AutoClose private ChangingCluster cluster;
  private Machine first;
  private Machine third;

  @Test
  void writeSurvivesARestartOfItsOnlyTwoHolders() {
    start("/data");
    List<Machine> holders = cluster.machines().subList(0, 2);
    cluster.isolate(holders);
    DataCalls.ok(cluster.put(first, "second", "funded", false));

    holders.forEach(Machine::kill);
    cluster.reconnect();
    holders.forEach(Machine::start);
    cluster.pass(MINUTES);

    assertThat(cluster.get(first, "second", true).status()).isEqualTo(200);
  }

  @Test
  void clusterWithoutJournalsReportsItsLossAndNoAbsence() {
    start("none");
    CustodyFile file = first.node().custody().requireFile();

    restartAll();
    cluster.nodes().recover(first, file, custodians, 1, 2);
    cluster.pass(MINUTES);

    assertThat(cluster.machines()).allMatch(node -> node.isClosedFor(Reason.JOURNAL_LOST));
    assertThat(cluster.get(first, "wallet", false).status()).isEqualTo(503);
  }

  @Test
  void stalledProvidersHideNoRemoval() {
    start("/data");

    cluster.machines().forEach(node -> cluster.stall(node, Duration.ofHours(2)));
    cluster.nodes().chain().leave(cluster.app().tee().wallet());
    cluster.pass(MINUTES);

    assertThat(cluster.get(first, "wallet", false).status()).isEqualTo(503);
  }

  @Test
  void memberThatWasDownDuringAResetKeepsItsKeys() {
    start("/data");
    Rotator rotator = new Rotator(cluster);
    String key = rotator.derive(third, 0);
    cluster.pass(Rotator.NOTICE);

    cluster.machines().forEach(Machine::cutPower);
    cluster.nodes().chain().resetHash();
    for (Machine emptied : cluster.machines().subList(0, 2)) {
      emptied.forgetSecrets();
      emptied.disk().overwriteWith(new SimulatedDisk());
      emptied.start();
    }
    cluster.pass(MINUTES);
    third.start();

    cluster.nodes().becomes(third::isOpen);
    assertThat(rotator.derive(third, 0)).isEqualTo(key);
  }

  @Test
  void newNodeAndOneThatMissedARotationNeedNoConsent() {
    start("/data");
    Rotator rotator = new Rotator(cluster);
    third.kill();
    cluster.remove(third);
    cluster.pass(MINUTES);
    rotator.prepare(first);
    cluster.nodes().chain().resetHash();
    cluster.pass(MINUTES);
    String key = rotator.derive(first, 1);

    cluster.nodes().register(third);
    third.start();
    Machine fourth = cluster.add();
    fourth.start();

    for (Machine node : List.of(third, fourth)) {
      cluster.nodes().becomes(node::isOpen);
      assertThat(rotator.derive(node, 1)).isEqualTo(key);
    }
  }

  private void start(String dataDirectory) {
    Map<String, String> settings = new HashMap<>(custodians.asSettings());
    settings.put("KMS_DATA_DIR", dataDirectory);
    cluster = new ChangingCluster(1, 3, settings);
    first = cluster.machines().get(0);
    third = cluster.machines().get(2);
    DataCalls.ok(cluster.put(first, "wallet", "funded", false));
  }

  private void restartAll() {
    cluster.machines().forEach(Machine::kill);
    cluster.machines().forEach(Machine::start);
    cluster.pass(MINUTES);
  }
}
