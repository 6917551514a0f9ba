package io.novakms.journal;

import static io.novakms.journal.JournaledNode.RETENTION_MS;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.store.DataRecord;
import io.novakms.store.TestStores;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A journal that never grows enough to need compaction is compacted by age. */
class QuietJournalTest {
  private final JournaledNode node = JournaledNode.small();

  @BeforeEach
  void start() {
    node.restart();
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 20, 21, 22, 100})
  void oldValuesLeaveTheDiskWithinTwoRetentionPeriods(int hoursBetweenRestarts) throws IOException {
    DataRecord replaced = node.put("credential", 0);
    DataRecord deleted = node.put("token", 0);
    DataRecord current = node.put("credential", 0);
    TestStores.delete(node.store, Fixtures.APP, "token");
    assertThat(node.onDisk()).contains(replaced, deleted);

    for (int hour = 1; hour < 48; hour++) {
      node.sweepAfter(RETENTION_MS / 24);
      if (hour % hoursBetweenRestarts == 0) {
        node.restart();
      }
      node.pass(10);
    }

    assertThat(node.onDisk()).contains(current).doesNotContain(replaced, deleted);
  }

  @Test
  void journalIsRewrittenOnlyOnceInARetentionPeriod() {
    node.put("key", 0);
    for (int hour = 0; hour < 24; hour++) {
      node.sweepAfter(RETENTION_MS / 24);
      node.pass(10);
    }
    assertThat(node.journal.status().orElseThrow().releasedSegments()).isEqualTo(1);
    assertThat(node.disk.segments()).hasSize(2);
  }

  @Test
  void clockThatWasAheadDoesNotKeepOldValues() throws IOException {
    node.put("credential", 0);
    DataRecord current = node.put("credential", 0);
    node.clock.advance(-365 * RETENTION_MS);
    node.pass(10);
    assertThat(node.onDisk()).containsExactly(current);
  }

  @Test
  void nodeThatWaitsForItsLostJournalReleasesNoSegment() {
    node.journal.reportTo(
        new JournalListener() {
          @Override
          public boolean lacksData() {
            return true;
          }
        });
    node.sweepAfter(0);
    List<String> segments = node.disk.segments();
    node.sweepAfter(2 * RETENTION_MS);
    node.pass(10);
    assertThat(node.disk.segments()).isEqualTo(segments);
  }

  @Test
  void diskFailureAndPowerCutAtAnyStepOfTheCompactionLoseNothing() {
    boolean hasFailed = true;
    for (int step = 1; hasFailed; step++) {
      JournaledNode failing = JournaledNode.small();
      failing.restart();
      failing.put("key", 0);
      DataRecord current = failing.put("key", 0);
      failing.clock.advance(RETENTION_MS);
      long before = failing.disk.operations();
      failing.disk.failsAt(step, new Random(step));
      failing.pass(10);
      hasFailed = failing.disk.operations() >= before + step;
      failing.disk.powerFails(new Random(step));

      failing.restart();
      assertThat(recordsOf(failing.store).get(Fixtures.APP, "key")).contains(current);
    }
  }
}
