package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If a member needs one that is down, errors and verdicts name a command that ends the wait. */
@Tag("ci")
@Tag("mutation")
class NamedRemedyTest {
  private enum Restart {
    WITH_A_NEW_WALLET,
    WITHOUT_A_JOURNAL,
    WITH_AN_EMPTY_DISK,
    LONG_AFTER_A_CRASH
  }

  @AutoClose private ChangingCluster cluster;

  @ParameterizedTest
  @EnumSource
  void namedCommandEndsTheWait(Restart restart) {
    String directory = restart == Restart.WITHOUT_A_JOURNAL ? "none" : "/data";
    cluster =
        new ChangingCluster(
            16, 3, Map.of("KMS_DATA_DIR", directory, "TOMBSTONE_RETENTION_MS", "240000"));
    Machine healthy = cluster.machines().get(0);
    Machine restarted = cluster.machines().get(1);
    Machine dead = cluster.machines().get(2);
    ok(cluster.put(healthy, "old", "v", false));
    dead.kill();
    restarted.kill();
    switch (restart) {
      case WITH_A_NEW_WALLET -> cluster.renewWallet(restarted);
      case WITH_AN_EMPTY_DISK -> restarted.disk().removeAll();
      case LONG_AFTER_A_CRASH -> cluster.pass(Duration.ofMinutes(5));
      case WITHOUT_A_JOURNAL -> {}
    }
    restarted.start();
    cluster.pass(Duration.ofMinutes(4));
    boolean isLoss = restart == Restart.WITH_AN_EMPTY_DISK;
    String lost = isLoss ? "self" : dead.wallet().toString();
    String command = "'nova-kms node lost " + lost + (isLoss ? "'" : " --node " + restarted.url());

    List.of(healthy, restarted).forEach(node -> assertNamed(node, command));
    new Remedies(cluster).lost(restarted, lost);
    cluster.pass(Duration.ofSeconds(30));

    for (Machine node : List.of(healthy, restarted)) {
      ok(cluster.get(node, "old", false));
      ok(cluster.put(node, "at-" + node.name(), "v", true));
    }
  }

  @Test
  void namedCommandsEndTheWaitAfterARotationThatWasInterrupted() {
    cluster = new ChangingCluster(16, 3, Map.of());
    Machine healthy = cluster.machines().get(0);
    Machine restarted = cluster.machines().get(1);
    Machine dead = cluster.machines().get(2);
    Rotator rotator = new Rotator(cluster);
    rotator.prepare(healthy);
    restarted.kill();
    rotator.reset();
    cluster.pass(Rotator.NOTICE);
    dead.kill();
    restarted.start();
    cluster.pass(Duration.ofMinutes(1));

    assertNamed(healthy, "'nova-kms node read-older-journal --node " + restarted.url());
    new Remedies(cluster).readOlderJournal(restarted);
    cluster.pass(Duration.ofMinutes(1));
    assertNamed(healthy, "'nova-kms node lost " + dead.wallet() + " --node " + restarted.url());
    new Remedies(cluster).lost(restarted, dead.wallet().toString());
    cluster.pass(Duration.ofSeconds(30));

    ok(cluster.put(healthy, "claimed", "v", true));
  }

  @Test
  void namedCommandEndsTheWaitOfClaimsAfterAVoteOnAFullDisk() {
    cluster = new ChangingCluster(3, 3, DurableClaimsTest.SOON_COMPACTED);
    Machine healthy = cluster.machines().get(0);
    Machine restarted = cluster.machines().get(1);
    Machine dead = cluster.machines().get(2);
    cluster.pass(Duration.ofSeconds(30));
    ok(cluster.put(healthy, "old", "v", false));
    dead.kill();
    DurableClaimsTest.fillDisk(cluster, restarted);
    assertThat(cluster.put(healthy, "old", "w", true).status()).isEqualTo(409);
    restarted.kill();
    restarted.disk().setFull(false);
    restarted.start();
    cluster.pass(Duration.ofMinutes(1));

    ok(cluster.get(healthy, "old", false));
    ok(cluster.put(healthy, "plain", "v", false));
    String command = "'nova-kms node lost " + dead.wallet() + " --node " + restarted.url();
    assertThat(cluster.put(healthy, "claimed", "v", true).message()).contains(command);
    assertThat(cluster.status(healthy).at("/node/verdict/payments").toString()).contains(command);
    new Remedies(cluster).lost(restarted, dead.wallet().toString());
    cluster.pass(Duration.ofSeconds(30));

    ok(cluster.put(healthy, "again", "v", true));
  }

  private void assertNamed(Machine node, String command) {
    assertThat(cluster.get(node, "old", false).message()).contains(command);
    assertThat(cluster.put(node, "claimed", "v", true).message()).contains(command);
    assertThat(cluster.status(node).at("/node/verdict/reads").toString()).contains(command);
  }
}
