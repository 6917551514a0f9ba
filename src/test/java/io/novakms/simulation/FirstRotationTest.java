package io.novakms.simulation;

import static io.novakms.simulation.LockCalls.keyRecords;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.AuditLines;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The record of the last app that may use generation 0 without naming it, at one node. */
class FirstRotationTest {
  @AutoClose private final ChangingCluster cluster = new ChangingCluster(163, 1, Map.of());
  @AutoClose private final AuditLines audit = new AuditLines();
  private final Machine node = cluster.machines().get(0);

  @Test
  void lastAppIsRecordedAndAuditedOnceAtTheFirstRotation() {
    cluster.pass(Rotator.NOTICE);
    assertThat(keyRecords(node)).doesNotContain("rotation/0");

    new Rotator(cluster).rotate(node);
    cluster.pass(Rotator.NOTICE);
    new Rotator(cluster).rotate(node);
    cluster.pass(Rotator.NOTICE);

    assertThat(keyRecords(node)).contains("rotation/0");
    assertThat(audit.lines()).filteredOn(line -> line.contains("rotation.last_app")).hasSize(1);
  }
}
