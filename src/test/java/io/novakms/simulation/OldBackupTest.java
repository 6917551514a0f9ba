package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.admin.AppRestore;
import io.novakms.admin.RemoteAdmin;
import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupReport;
import io.novakms.journal.BackupUse;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.AppId;
import io.novakms.wiring.NodeGraph;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A backup brings back nothing that was deleted or erased, unless a loss justifies that. */
@Tag("ci")
class OldBackupTest {
  private static final String KEY = "nova-kms/erasable/customer";
  private static final Duration FORGOTTEN = Duration.ofMinutes(25);

  private final ChangingCluster cluster =
      new ChangingCluster(
          1,
          3,
          Map.of(
              "KMS_DATA_DIR",
              "/data",
              "KMS_EMPTY_START",
              "ask",
              "TOMBSTONE_RETENTION_MS",
              "600000"));
  private final Remedies operator = new Remedies(cluster);
  private final List<Machine> all = cluster.machines();
  private final Machine first = all.get(0);
  private BackupCalls.Backup backup;

  @BeforeEach
  void backUpAKey() {
    DataCalls.ok(cluster.put(first, KEY, "seed", false));
    backup = operator.backUp(first);
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void restoreIntoAHealthyClusterUndoesNoDeletion() {
    AppClient app = cluster.app();
    DataCalls.ok(
        cluster
            .nodes()
            .within(
                app.process(), () -> app.call(first, "DELETE", "/kms/data", DataCalls.key(KEY))));
    assertThat(operator.restore(first, backup)).as("a restore of a recent backup").isTrue();
    cluster.pass(FORGOTTEN);

    assertThatThrownBy(() -> operator.restore(first, backup))
        .hasMessageContaining("--as")
        .hasMessageContaining("--revive-deleted");

    assertThat(cluster.get(first, KEY, true).status()).isEqualTo(404);
  }

  @Test
  void oldBackupIsRestoredAtAHealthyNodeIfOtherMembersLostTheirData() {
    loseJournals(all.subList(1, 3));

    assertThat(operator.reportsLoss(first)).isFalse();
    assertThat(operator.restore(first, backup)).isTrue();
  }

  @Test
  void oldBackupIsRestoredAtANodeThatLostItsDataAndReachesNoMember() {
    loseJournals(all);
    all.subList(1, 3).forEach(Machine::kill);
    first.kill();
    first.start();
    cluster.pass(Duration.ofMinutes(1));

    operator.restore(first, backup);

    assertThat(operator.reportsLoss(first)).isFalse();
  }

  @Test
  void nodeThatMissedAnErasureDoesNotCopyTheKey() {
    cluster.isolate(List.of(first));
    DataCalls.ok(cluster.put(all.get(1), KEY, "\0", false));
    cluster.reconnect();

    JsonNode result = cluster.nodes().within(first.process(), this::copyValues);

    assertThat(result.path("erased").asInt()).isOne();
    assertThat(cluster.get(first, "nova-kms/restored/a/" + KEY, true).status()).isEqualTo(404);
  }

  private JsonNode copyValues() {
    NodeGraph node = first.node();
    MasterSecret secret = node.backupPreparation().lastVerifiedSecret().secret();
    AppId app =
        backup.records().keySet().stream()
            .map(key -> AppId.parse(key.split("/")[0]))
            .filter(id -> !id.equals(AppId.CLUSTER))
            .findFirst()
            .orElseThrow();
    AppRestore request = new AppRestore(app, "a", "", false, false);
    BackupUse use = request.use(false);
    String transfer = node.transfers().beginUpload(secret, use);
    BackupReport report = node.transfers().upload(secret, transfer, use, 0, backup.file(), true);
    return node.bean(RemoteAdmin.class).copy(request, report, summary -> {});
  }

  private void loseJournals(List<Machine> nodes) {
    cluster.pass(FORGOTTEN);
    nodes.forEach(Machine::kill);
    nodes.forEach(node -> node.disk().overwriteWith(new SimulatedDisk()));
    nodes.forEach(Machine::start);
    cluster.pass(Duration.ofMinutes(3));
  }
}
