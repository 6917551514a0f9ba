package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.console.ConsoleResource;
import io.novakms.journal.SimulatedDisk;
import io.novakms.node.Finding;
import io.novakms.trust.LossRemedies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Of three members, one has lost its disk and one its machine. Only those two held the keys {@code
 * saved}, which is in a backup, and {@code latest}, which is not. Each remedy that the messages
 * name brings writes back, at the price that they state.
 */
@Tag("ci")
class DeadDiskAndMachineTest {
  private static final Duration TICKS = Duration.ofSeconds(20);

  /** Removed members can no longer serve after this time. */
  private static final Duration LEASE = Duration.ofSeconds(220);

  @AutoClose private ChangingCluster cluster;
  private Remedies operator;
  private Machine healthy;
  private Machine debtor;
  private Machine dead;
  private SimulatedDisk volume;
  private BackupCalls.Backup backup;

  @BeforeEach
  void start() {
    cluster = new ChangingCluster(77, 3, Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask"));
    operator = new Remedies(cluster);
    healthy = cluster.machines().get(0);
    debtor = cluster.machines().get(1);
    dead = cluster.machines().get(2);
    write(healthy, "everywhere");
  }

  @Test
  void refusalAndFindingNameTheStepForThisLoss() {
    loseBoth();
    cluster.pass(Duration.ofMinutes(1));

    for (Machine node : List.of(healthy, debtor)) {
      assertThat(cluster.put(node, "new", "a", false).toString())
          .contains(LossRemedies.LOSS_AND_ABSENCE);
      assertThat(cluster.put(node, "new", "a", true).toString())
          .contains(LossRemedies.LOSS_AND_ABSENCE);
      JsonNode page = node.node().bean(ConsoleResource.class).stateOf(false);
      Finding first = Finding.parse(page.at("/findings/0"));
      assertThat(first.code()).isEqualTo("no_majority");
      assertThat(first.consequence()).startsWith("Writes and reads fail");
      assertThat(first.nextStep())
          .startsWith(LossRemedies.LOSS_AND_ABSENCE)
          .doesNotContain("registry remove");
    }
  }

  @Test
  void pageSaysWhenADrainIsComplete() {
    new Remedies(cluster).drain(healthy);
    cluster.pass(Duration.ofSeconds(10));

    JsonNode page = healthy.node().bean(ConsoleResource.class).stateOf(false);

    assertThat(page.at("/gate/detail").asString()).startsWith("the drain is complete");
  }

  @Test
  void startingTheDeadMachineLosesNothing() {
    loseBoth();

    dead.start();

    assertWritesResumeWith(200, 200);
  }

  @Test
  void mountingTheVolumeLosesNothing() {
    loseBoth();

    debtor.kill();
    debtor.disk().overwriteWith(volume);
    debtor.start();
    cluster.pass(LEASE);

    DataCalls.ok(cluster.put(healthy, "early", "a", false));
    assertThat(cluster.get(healthy, "latest", false).status()).isEqualTo(503);
    // The debt has ended the incarnation, so the member must catch up with the dead one.
    assertThat(cluster.put(healthy, "early lock", "a", true).message())
        .contains("'nova-kms node lost " + dead.wallet());
    cluster.remove(dead);
    assertWritesResumeWith(200, 200);
  }

  @Test
  void restoringABackupLosesLaterWrites() {
    loseBoth();

    assertThat(operator.restore(healthy, backup)).isTrue();

    assertWritesResumeWith(200, 404);
  }

  @Test
  void acceptingTheLossLosesWhatTheHealthyMemberLacks() {
    loseBoth();

    operator.lost(debtor, "self");

    assertWritesResumeWith(404, 404);
  }

  @Test
  void removingBothMembersLosesWhatTheHealthyMemberLacks() {
    loseBoth();

    cluster.remove(dead);
    cluster.remove(debtor);

    assertWritesResumeWith(404, 404);
  }

  @Test
  void replacingTheDeadMachineOrDeclaringItLostDoesNotHelp() {
    loseBoth();

    operator.lost(healthy, dead.wallet().address());
    operator.lost(debtor, dead.wallet().address());
    assertWritesStillFail();
    cluster.remove(dead);
    assertWritesStillFail();
    cluster.add().start();
    assertWritesStillFail();

    operator.lost(debtor, "self");
    assertWritesResumeWith(404, 404);
  }

  @Test
  void drainOfTheHealthyMemberDoesNotCountTheDebtor() {
    loseDiskAfterWriteWithoutTheDeadMachine();
    cluster.pass(LEASE);

    assertThat(operator.drain(healthy)).isOne();

    operator.lost(debtor, "self");
    assertThat(operator.drain(healthy)).isZero();
  }

  @Test
  void drainDoesNotCountADebtorThatRestartedSinceItsLastProbe() {
    loseDiskAfterWriteWithoutTheDeadMachine();

    assertThat(operator.drain(healthy)).isOne();
  }

  @Test
  void drainOfTheDebtorDoesNotCountItsOwnCopy() {
    loseBoth();
    cluster.pass(LEASE);

    assertThat(operator.drain(debtor)).isPositive();
  }

  private void loseBoth() {
    cluster.isolate(List.of(healthy));
    write(debtor, "saved");
    backup = operator.backUp(debtor);
    write(debtor, "latest");
    dead.kill();
    restartWithoutDisk();
    cluster.reconnect();
    cluster.nodes().becomes(() -> debtor.isOpen() && operator.reportsLoss(debtor));
    cluster.pass(TICKS);
  }

  private void loseDiskAfterWriteWithoutTheDeadMachine() {
    dead.kill();
    write(healthy, "at two members");
    restartWithoutDisk();
    cluster.nodes().becomes(() -> operator.reportsLoss(debtor));
  }

  private void restartWithoutDisk() {
    debtor.kill();
    volume = debtor.disk().copy();
    debtor.disk().removeAll();
    debtor.start();
  }

  private void write(Machine node, String key) {
    DataCalls.ok(cluster.put(node, key, "a", false));
    cluster.pass(TICKS);
  }

  private void assertWritesStillFail() {
    cluster.pass(LEASE);
    assertThat(cluster.put(healthy, "new", "a", false).status()).isEqualTo(503);
  }

  private void assertWritesResumeWith(int saved, int latest) {
    cluster.pass(LEASE);
    DataCalls.ok(cluster.put(healthy, "new", "a", false));
    DataCalls.ok(cluster.put(healthy, "lock", "a", true));
    assertThat(List.of("everywhere", "saved", "latest"))
        .map(key -> cluster.get(healthy, key, true).status())
        .containsExactly(200, saved, latest);
  }
}
