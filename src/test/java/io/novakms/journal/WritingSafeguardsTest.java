package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.DiskFullException;
import io.novakms.disk.FileDisk;
import io.novakms.journal.JournalStatus.State;
import io.novakms.testing.EncryptionStrength;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Appending, compacting and closing while the disk is slow, full, failing or overwritten. */
class WritingSafeguardsTest {
  private static final CurrentRecords ALL = new HeldRecords(any -> true, 1 << 20);
  private static final CurrentRecords NONE = new HeldRecords(any -> false, 0);
  private static final IncarnationMark MARK = new IncarnationMark(7, true, Map.of(), 1);

  /** A maximum age that every segment exceeds. */
  private static final long NO_AGE = -1;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskWatch watched = disk.watch();
  private final List<Runnable> tasks = new ArrayList<>();
  private Journal journal;
  private int counter;

  @BeforeEach
  void open() {
    journal = Fixtures.open(disk, tasks::add, ++counter);
    runTasks();
  }

  @Test
  void segmentsOfTheSameNameHaveDifferentKeys() {
    SimulatedDisk other = new SimulatedDisk();
    Fixtures.open(other, Runnable::run, 99);

    EncryptionStrength strength = new EncryptionStrength();
    strength.assertFresh(Fixtures.saltOf(disk.content(segment(0))), 32);
    strength.assertFresh(Fixtures.saltOf(other.content(segment(0))), 32);
  }

  @Test
  void closeLeavesNoFileOpenAndSealsOnce() {
    fill(3);
    close();
    open();
    fill(3);
    journal.maintain(NONE, 1, Long.MAX_VALUE);

    assertThat(close()).isCompleted();
    assertThat(watched.openFiles()).isEmpty();
    journal.close();
    journal.maintain(NONE, 1, NO_AGE);
    assertThat(tasks).isEmpty();
    assertThat(watched.openFiles()).isEmpty();
  }

  @Test
  void closeWaitsForTheSegmentThatIsBeingCreated() {
    fill(1);
    append();
    tasks.remove(0).run();
    Runnable creation = tasks.remove(0);

    assertThat(close()).isNotDone();
    creation.run();
    assertThat(close()).isCompleted();
  }

  @Test
  void closeWaitsForTheBatchThatIsBeingWritten() {
    watched.before("sync .*", () -> assertThat(close()).isNotDone());
    fill(1);

    assertThat(close()).isCompleted();
  }

  @Test
  void failedWriteFailsTheRecordsBehindItAndWritesNothingMore() {
    append();
    CompletableFuture<Void> behind = append();
    watched.fail("write .*segment", new IOException());
    watched.take("");

    assertThat(close()).isCompletedExceptionally();
    assertThat(behind).isCompletedExceptionally();
    assertThat(watched.take("write .*segment")).hasSize(1);
  }

  @Test
  void failedDirectorySyncEndsTheJournalAndFailsWhatWaits() {
    journal.append(MARK);
    runTasks();
    append();
    CompletableFuture<Void> waiting = append();
    watched.fail("sync .", new IOException());

    tasks.remove(1).run();

    assertThat(waiting).isCompletedExceptionally();
    assertThat(tasks).hasSize(1);
    assertThat(close()).isCompletedExceptionally();
  }

  @Test
  void segmentThatCannotBeSyncedIsDiscardedAndRetriedOnce() {
    watched.fail("sync .*new", new IOException());
    fill(2);
    assertThat(journal.status().state()).isEqualTo(State.NO_SEGMENT);
    assertThat(disk.files()).isEqualTo(disk.segments());

    journal.maintain(ALL, 0, Long.MAX_VALUE);
    journal.maintain(ALL, 0, Long.MAX_VALUE);

    assertThat(tasks).hasSize(1);
    assertThat(close()).isCompleted();
    assertThat(watched.openFiles()).isEmpty();
  }

  @Test
  void closedJournalCreatesNoSegment() {
    disk.capacity(0);
    fill(2);
    close();

    journal.maintain(ALL, 0, Long.MAX_VALUE);

    assertThat(tasks).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closeTriesOnceMoreWhatFoundNoSpace(boolean hasSpace) {
    disk.copiesOnWrite();
    disk.capacity(0);
    CompletableFuture<Void> waiting = append();
    runTasks();
    assertThat(journal.status().problem().orElseThrow()).contains("full");
    disk.capacity(hasSpace ? Long.MAX_VALUE : 0);

    assertThat(close()).isDone();
    assertThat(waiting).isDone();
    assertThat(waiting.isCompletedExceptionally()).isNotEqualTo(hasSpace);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reopeningMarkThatFindsNoSpaceIsRetriedWithoutLeakingAFile(boolean retries) {
    close();
    watched.before(
        "create .*",
        () -> watched.fail("write " + segment(0), new DiskFullException("full", null)));
    open();
    assertThat(journal.status().state()).isEqualTo(State.FULL);
    if (retries) {
      journal.maintain(ALL, 0, Long.MAX_VALUE);
      runTasks();
      fill(1);
      assertThat(watched.openFiles()).doesNotContain(segment(0));
    }

    assertThat(close()).isCompleted();
    assertThat(watched.openFiles()).isEmpty();
  }

  @Test
  void positionFollowsWhatIsOnTheDiskAndSurvivesARestart() {
    fill(1);
    assertThat(journal.position()).isEmpty();
    journal.append(MARK);
    runTasks();
    JournalPosition before = journal.position().orElseThrow();
    append();
    assertThat(journal.position()).contains(before);
    close();
    JournalPosition after = journal.position().orElseThrow();

    open();

    assertThat(before.isBefore(after)).isTrue();
    assertThat(journal.position()).contains(after);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void compactionKeepsTheIncarnationUnlessItsTailWasCut(boolean restarts, boolean isTorn) {
    journal.append(MARK);
    fill(2);
    if (isTorn) {
      disk.flip(segment(1), SegmentHeader.BYTES + 20);
    }
    if (restarts) {
      disk.processEnds();
      open();
    }
    String oldest = segment(0);
    compact(NONE, NO_AGE);
    close();

    open();

    assertThat(disk.files()).doesNotContain(oldest);
    assertThat(journal.formerIncarnation())
        .isEqualTo(isTorn ? Optional.empty() : Optional.of(MARK));
  }

  @Test
  void earlierReleaseInAnOlderSegmentDoesNotUndoALaterOne() {
    fill(3);
    for (int released = 1; released <= 2; released++) {
      // Each step reads one frame: a record, or the end of its segment.
      for (int step = 0; step < 3 && journal.status().releasedSegments() < released; step++) {
        journal.maintain(NONE, 1, NO_AGE);
        runTasks();
      }
      fill(1);
    }

    assertReopensWith(3);
  }

  @Test
  void segmentWhoseReleaseFailedStays() {
    fill(2);
    String oldest = segment(0);
    journal.maintain(ALL, Long.MAX_VALUE, NO_AGE);
    watched.fail("write .*segment", new IOException());

    compact(ALL, NO_AGE);

    assertThat(disk.files()).contains(oldest);
  }

  @Test
  void releasedSegmentIsNotTakenForAVanishedOne() {
    fill(2);
    String oldest = segment(0);
    watched.fail("sync .", new IOException());

    compact(NONE, NO_AGE);

    assertThat(disk.files()).doesNotContain(oldest);
    assertThat(journal.status().state()).isEqualTo(State.FAILED);
    assertThat(journal.hasVanished()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void smallJournalIsCompactedOnlyIfTheDiskIsFull(boolean isFull) {
    disk.capacity(isFull ? 2 * Fixtures.SEGMENT_BYTES : Long.MAX_VALUE);
    fill(2);

    compact(NONE, Long.MAX_VALUE);

    assertThat(journal.status().releasedSegments()).isEqualTo(isFull ? 1 : 0);
    assertThat(journal.status().state()).isEqualTo(State.OPEN);
  }

  @Test
  void agedSegmentInUseIsEndedWithoutReleasingItsRecords() {
    fill(1);

    journal.maintain(ALL, Long.MAX_VALUE, NO_AGE);
    tasks.remove(1).run();
    journal.maintain(ALL, Long.MAX_VALUE, NO_AGE);

    assertThat(journal.status().queuedRecords()).isEqualTo(1);
    assertReopensWith(1);
  }

  @Test
  void agedSegmentStaysInUseWhileABatchWaitsForSpace() {
    watched.fail("write .*", new DiskFullException("full", null));
    append();
    runTasks();

    journal.maintain(ALL, Long.MAX_VALUE, NO_AGE);

    assertReopensWith(1);
  }

  @Test
  void agedSegmentStaysInUseWhileThereIsNoSpareOne() {
    disk.capacity(0);
    fill(2);

    compact(NONE, NO_AGE);

    assertThat(journal.append(MARK)).isNotCompletedExceptionally();
    assertReopensWith(1);
  }

  @Test
  void batchIsLimitedToAboutOneMebibyte(@TempDir Path directory) throws IOException {
    journal =
        Fixtures.open(Fixtures.setup(new FileDisk(directory), tasks::add, 1, 5 << 18), any -> {});
    journal.append(Fixtures.APP, Fixtures.value("large", 1, "x".repeat(1 << 20)));
    append();

    close();

    assertThat(journal.status().syncs()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"header", "length", "last write"})
  void overwrittenSegmentIsNoticedAndLeftAsItIs(String difference) {
    byte[] earlier = disk.content(segment(0)).clone();
    fill(1);
    assertThat(journal.hasVanished()).isFalse();
    byte[] own = disk.content(segment(0));
    byte[] copy =
        switch (difference) {
          case "header" -> Forgery.withHeaderBytes(own, 84, 32, 1);
          case "length" -> Arrays.copyOf(own, own.length - 8);
          default -> earlier;
        };

    disk.content(segment(0), copy);

    assertThat(journal.hasVanished()).isTrue();
    assertThat(close()).isCompletedExceptionally();
    assertThat(disk.content(segment(0))).isEqualTo(copy);
  }

  @Test
  void segmentThatIsOverwrittenWhileItIsSealedIsNotTruncated() {
    byte[] copy = disk.content(segment(0)).clone();
    watched.before("sync .*", () -> disk.content(segment(0), copy));

    assertThat(close()).isCompletedExceptionally();
    assertThat(disk.content(segment(0))).isEqualTo(copy);
  }

  @Test
  void newSegmentDoesNotReplaceACopiedFile() throws IOException {
    String next = segment(0).replace("01.segment", "03.segment");
    disk.create(next, 1).sync();

    fill(2);

    assertThat(journal.status().state()).isEqualTo(State.FAILED);
    assertThat(disk.content(next)).hasSize(1);
  }

  @Test
  void anotherThreadCanCloseTheJournal() {
    fill(1);
    journal.maintain(ALL, 1, Long.MAX_VALUE);

    assertThat(CompletableFuture.supplyAsync(this::close).thenCompose(closed -> closed))
        .succeedsWithin(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void compactionNeitherLosesNorInventsACompletionMark(boolean hasMark) {
    if (hasMark) {
      journal.markRewritten();
    }
    fill(1);
    compact(NONE, NO_AGE);
    close();

    open();

    assertThat(journal.isRewritten()).isEqualTo(hasMark);
  }

  private void assertReopensWith(int records) {
    assertThat(close()).isCompleted();
    open();
    assertThat(journal.status().loadedRecords()).isEqualTo(records);
  }

  private void compact(CurrentRecords held, long maxAgeMs) {
    for (int i = 0; i < 5; i++) {
      journal.maintain(held, 1 << 16, maxAgeMs);
      runTasks();
    }
  }

  /** Appends a record of which only one fits into a segment. */
  private CompletableFuture<Void> append() {
    return journal.append(Fixtures.APP, Fixtures.value("key", ++counter, "x".repeat(400)));
  }

  private void fill(int segments) {
    for (int i = 0; i < segments; i++) {
      CompletableFuture<Void> durable = append();
      runTasks();
      assertThat(durable).isCompleted();
    }
  }

  private CompletableFuture<Void> close() {
    CompletableFuture<Void> closed = journal.close();
    runTasks();
    return closed;
  }

  private void runTasks() {
    for (int i = 0; !tasks.isEmpty(); i++) {
      assertThat(i).isLessThan(100);
      tasks.remove(0).run();
    }
  }

  private String segment(int index) {
    return disk.segments().get(index);
  }
}
