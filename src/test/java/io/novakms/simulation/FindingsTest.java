package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.Finding;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node reports about itself in {@code /status} after accidents. */
@Tag("ci")
class FindingsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @AutoClose private ChangingCluster cluster;
  private Machine node;

  @Test
  void tickHasTheSecretsFilesCheckedOnceAMinute() {
    start(1, Map.of());
    int before = Keystore.of(node).repairs();

    cluster.pass(MINUTE.multipliedBy(3));

    assertThat(Keystore.of(node).repairs() - before).isBetween(2, 3);
  }

  @Test
  void lostJournalIsReportedWithItsRemedy() {
    start(1, Map.of());

    node.kill();
    node.disk().removeAll();
    node.start();
    cluster.pass(MINUTE);

    assertThat(only("journal_lost").summary()).endsWith("acknowledged values may be missing.");
    assertThat(only("journal_lost").nextStep())
        .startsWith("Mount the volume")
        .contains("'nova-kms node lost self'", "'The journal is lost'");
  }

  @Test
  void fullDiskIsReportedUntilItHasRoom() {
    start(1, Map.of());

    node.disk().setFull(true);
    for (int i = 0; i < 20 && findings().isEmpty(); i++) {
      cluster.put(node, "large", "x".repeat(500_000), false);
    }
    assertThat(only("journal_not_writing").nextStep()).contains("free some space");

    node.disk().setFull(false);
    cluster.pass(MINUTE);
    assertThat(findings()).isEmpty();
  }

  @Test
  void storeIsReportedBeforeItRefusesAWrite() {
    start(
        1,
        Map.of(
            "KMS_MAX_STORE_BYTES",
            "200000",
            "MAX_APP_STORAGE_BYTES",
            "200000",
            "MAX_KV_VALUE_SIZE_BYTES",
            "10000"));

    for (int i = 0; i < 50 && findings().isEmpty(); i++) {
      assertThat(cluster.put(node, "key-" + i, "x".repeat(8_000), false).status()).isEqualTo(200);
    }

    assertThat(only("store_nearly_full").summary()).matches("The store is 9\\d% full.");
  }

  @Test
  void writeConcernThatAMajorityCannotMeetIsReported() {
    start(3, Map.of("KMS_WRITE_CONCERN", "all"));

    cluster.machines().get(2).kill();
    cluster.pass(MINUTE);

    assertThat(only("writes_blocked").summary()).contains("KMS_WRITE_CONCERN");
  }

  private void start(int size, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());
    settings.put("KMS_DATA_DIR", "/data");
    settings.putAll(more);
    cluster = new ChangingCluster(77, size, settings);
    node = cluster.machines().get(0);
    assertThat(cluster.put(node, "wallet", "a", false).status()).isEqualTo(200);
    cluster.pass(MINUTE);
    assertThat(findings()).isEmpty();
  }

  private Finding only(String code) {
    assertThat(findings()).map(Finding::code).containsExactly(code);
    return findings().get(0);
  }

  private List<Finding> findings() {
    return cluster
        .status(node)
        .requiredAt("/node/findings")
        .valueStream()
        .map(Finding::parse)
        .toList();
  }
}
