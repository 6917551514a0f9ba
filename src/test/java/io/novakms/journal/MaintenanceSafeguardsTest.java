package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalStatus.State;
import io.novakms.secret.TestGenerations;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The background work on the journal in use. */
class MaintenanceSafeguardsTest {
  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final JournaledNode node = JournaledNode.started(disk, Fixtures.WALLET, 1);

  @Test
  void furtherTicksStartNoSecondMaintenance() {
    node.serve(OLD);
    node.serve(OLD);

    assertThat(node.threads.delayed).hasSize(1);
  }

  @Test
  void quietNodeKeepsItsRecordsAndItsIncarnationBeyondTheRetention() {
    JournaledNode quiet = JournaledNode.small();
    quiet.restart();
    DataRecord record = quiet.put("key", 0);
    long incarnation = quiet.journal.position().orElseThrow().incarnation();
    quiet.clock.advance(2 * JournaledNode.RETENTION_MS);

    quiet.pass(10);
    quiet.restart();

    assertThat(recordsOf(quiet.store).get(Fixtures.APP, "key")).contains(record);
    assertThat(quiet.journal.position().orElseThrow().incarnation()).isEqualTo(incarnation);
  }

  @Test
  void nodeThatWaitsForALostJournalRecoversFromAFullDisk() {
    node.journal.reportTo(
        new JournalListener() {
          @Override
          public boolean lacksData() {
            return true;
          }
        });
    disk.capacity(0);
    node.serve(OLD);
    disk.capacity(Long.MAX_VALUE);

    node.pass(1);

    assertThat(node.journal.status().orElseThrow().state()).isEqualTo(State.OPEN);
  }

  @Test
  void rewriteThatFoundNoSpaceLosesNeitherARecordNorTheIncarnation() {
    node.serve(OLD);
    node.catchUp();
    node.putDurably("key", "value");
    disk.capacity(0);
    node.serve(NEW);
    disk.capacity(Long.MAX_VALUE);
    node.pass(3);
    disk.processEnds();

    JournaledNode next = JournaledNode.started(disk, Fixtures.WALLET, 2);
    next.serve(NEW);

    assertThat(next.values()).containsOnlyKeys("key");
    assertThat(next.incarnations.isComplete(node.incarnations.incarnation())).isTrue();
  }

  @Test
  void rewriteRunsOnceAtATime() {
    node.serve(OLD);
    node.putDurably("key", "value");
    node.openWithoutRewrite(NEW);

    node.pass(3);

    // The incarnation, the record, the incarnation again, and the completion mark.
    assertThat(node.journal.status().orElseThrow().writtenRecords()).isEqualTo(4);
  }

  @Test
  void inheritedRecordsThatAreNotSyncedInTimeKeepTheNodeClosed() {
    node.serve(OLD);
    node.putDurably("key", "value");
    node.close();
    JournaledNode next = JournaledNode.started(disk, Fixtures.wallet(5), 2);
    next.threads.isSlow = true;

    next.tick(OLD);
    next.threads.disk.runAll();

    assertThat(next.journal.status()).isEmpty();
    next.threads.isSlow = false;
    next.serve(OLD);
  }

  @Test
  void completionMarkWaitsForTheIncarnation() {
    JournaledNode busy = new JournaledNode(disk).startAs(1);
    busy.keeper.failsToKeep = true;
    busy.open(NEW);
    assertThat(busy.journal.rewriteState()).isEqualTo(RewriteState.REWRITING);

    busy.keeper.failsToKeep = false;
    busy.pass(1);

    assertThat(busy.journal.rewriteState()).isEqualTo(RewriteState.COMPLETE);
  }

  @ParameterizedTest
  @CsvSource({"3, false", "20, true"})
  void journalWithoutWasteIsCompactedOnlyIfRestartsLeftManyFiles(
      int restarts, boolean isCompacted) {
    for (int i = 0; i < restarts; i++) {
      Fixtures.open(disk, Runnable::run, i).close();
    }
    Journal journal = Fixtures.open(disk, Runnable::run, restarts);

    journal.maintain(new HeldRecords(any -> true, 1 << 20), 1 << 16, Long.MAX_VALUE);

    assertThat(journal.status().releasedSegments() > 0).isEqualTo(isCompacted);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void fullJournalWithoutAFinishedSegmentHasNothingToCompact(int segments) {
    disk.capacity((long) segments * Fixtures.SEGMENT_BYTES);
    Journal journal = Fixtures.open(disk, Runnable::run, 1);

    journal.maintain(new HeldRecords(any -> false, 0), 1 << 16, Long.MAX_VALUE);

    assertThat(journal.status().state()).isEqualTo(State.FULL);
  }

  @Test
  void segmentWithUnwrittenRecordsIsNotCompacted() {
    List<Runnable> tasks = new ArrayList<>();
    disk.capacity(2 * Fixtures.SEGMENT_BYTES);
    Journal journal = Fixtures.open(disk, tasks::add, 1);
    tasks.remove(0).run();
    journal.append(Fixtures.APP, Fixtures.value("key", 1, "x".repeat(400)));
    journal.append(Fixtures.APP, Fixtures.value("key", 2, "x".repeat(400)));
    tasks.remove(1).run();

    journal.maintain(new HeldRecords(any -> false, 0), 1 << 16, Long.MAX_VALUE);
    disk.capacity(Long.MAX_VALUE);
    tasks.remove(1).run();

    assertThat(journal.status().problem()).isEmpty();
  }

  @Test
  void restartDoesNotKeepAReplacedValueOnTheDisk() throws IOException {
    JournaledNode quiet = JournaledNode.small();
    quiet.restart();
    DataRecord replaced = quiet.put("key", 0);
    DataRecord current = quiet.put("key", 0);
    quiet.restart();
    quiet.pass(10);
    assertThat(quiet.onDisk()).containsExactly(replaced, current);

    quiet.clock.advance(JournaledNode.RETENTION_MS);
    quiet.pass(10);

    assertThat(quiet.onDisk()).containsExactly(current);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullDiskIsCompactedOnlyIfThatFreesSpace(boolean hasWaste) {
    disk.capacity(2 * Fixtures.SEGMENT_BYTES);
    Journal journal = Fixtures.open(disk, Runnable::run, 1);
    journal.append(Fixtures.APP, Fixtures.value("key", 1, "x".repeat(400)));
    journal.append(Fixtures.APP, Fixtures.value("key", 2, "x".repeat(400)));

    journal.maintain(
        new HeldRecords(any -> false, hasWaste ? 0 : Fixtures.SEGMENT_BYTES),
        1 << 16,
        Long.MAX_VALUE);

    assertThat(journal.status().releasedSegments()).isEqualTo(hasWaste ? 1 : 0);
  }

  @Test
  void compactionThatMeetsAnotherOneDoesNothing() {
    Fixtures.open(disk, Runnable::run, 1).close();
    DiskWatch watched = disk.watch();
    Journal journal = Fixtures.open(disk, Runnable::run, 2);
    Runnable compaction = () -> journal.maintain(new HeldRecords(any -> false, 0), 1 << 16, 1);
    watched.before(
        "open .*",
        () ->
            assertThat(CompletableFuture.runAsync(compaction))
                .succeedsWithin(Duration.ofSeconds(30)));
    watched.take("");

    compaction.run();

    assertThat(watched.take("open .*01.segment")).hasSize(1);
    assertThat(journal.status().releasedSegments()).isOne();
  }
}
