package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalStatus.State;
import io.novakms.secret.TestGenerations;
import io.novakms.store.DataRecord;
import org.junit.jupiter.api.Test;

/** The background work on the journal in use. */
class MaintenanceSafeguardsTest {
  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final RotatingNode node = new RotatingNode(disk, Fixtures.WALLET, 1);

  @Test
  void furtherTicksStartNoSecondMaintenance() {
    node.open(OLD);
    node.open(OLD);

    assertThat(node.threads.delayed).hasSize(1);
  }

  @Test
  void quietNodeKeepsItsRecordsAndItsIncarnationBeyondTheRetention() {
    AgeingNode quiet = new AgeingNode();
    quiet.restart();
    DataRecord record = quiet.put("key", 0);
    long incarnation = quiet.journal.position().orElseThrow().incarnation();
    quiet.clock.advance(2 * AgeingNode.RETENTION_MS);

    quiet.maintain();
    quiet.restart();

    assertThat(quiet.store.get(Fixtures.APP, "key")).contains(record);
    assertThat(quiet.journal.position().orElseThrow().incarnation()).isEqualTo(incarnation);
  }

  @Test
  void nodeThatWaitsForALostJournalRecoversFromAFullDisk() {
    node.journal.reportTo(
        new JournalListener() {
          @Override
          public boolean isLost() {
            return true;
          }
        });
    disk.capacity(0);
    node.open(OLD);
    disk.capacity(Long.MAX_VALUE);

    node.pass(1);

    assertThat(node.journal.status().orElseThrow().state()).isEqualTo(State.OPEN);
  }

  @Test
  void rewriteThatFoundNoSpaceLosesNeitherARecordNorTheIncarnation() {
    node.open(OLD);
    node.catchUp();
    node.put("key", "value");
    disk.capacity(0);
    node.open(NEW);
    disk.capacity(Long.MAX_VALUE);
    node.pass(3);
    disk.processEnds();

    RotatingNode next = new RotatingNode(disk, Fixtures.WALLET, 2);
    next.open(NEW);

    assertThat(next.values()).containsOnlyKeys("key");
    assertThat(next.incarnations.isComplete(node.incarnations.incarnation())).isTrue();
  }

  @Test
  void rewriteRunsOnceAtATime() {
    node.open(OLD);
    node.put("key", "value");
    node.openWithoutRewrite(NEW);

    node.pass(3);

    // The incarnation, the record, the incarnation again, and the completion mark.
    assertThat(node.journal.status().orElseThrow().writtenRecords()).isEqualTo(4);
  }

  @Test
  void inheritedRecordsThatAreNotSyncedInTimeKeepTheNodeClosed() {
    node.open(OLD);
    node.put("key", "value");
    node.close();
    RotatingNode next = new RotatingNode(disk, Fixtures.wallet(5), 2);
    next.threads.isSlow = true;

    next.tick(OLD);
    next.threads.disk.runAll();

    assertThat(next.journal.status()).isEmpty();
    next.threads.isSlow = false;
    next.open(OLD);
  }
}
