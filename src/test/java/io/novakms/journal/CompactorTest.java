package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.store.DataRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CompactorTest {
  private static final int RECORDS = 60;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final QueuedExecutor executor = new QueuedExecutor(new Random(1));
  private final List<DataRecord> held = new ArrayList<>();
  private final CurrentRecords current = new HeldRecords(this::isHeld, 400);
  private int asked;
  private Journal journal;

  /** The first record is held, and of the others the last one. */
  @BeforeEach
  void write() {
    journal = Fixtures.open(disk, executor, 1);
    held.add(append("first", 1));
    DataRecord last = null;
    for (int i = 2; i <= RECORDS; i++) {
      last = append("other", i);
    }
    held.add(last);
  }

  @Test
  void oldestSegmentGoesAndWhatCountsInItIsKept() {
    String oldest = disk.segments().get(0);
    clean(1000);
    assertThat(disk.segments()).doesNotContain(oldest);
    assertThat(journal.status().releasedSegments()).isPositive();
    assertThat(journal.status().problem()).isEmpty();
    List<DataRecord> loaded = reopen();
    assertThat(loaded).contains(held.get(0), held.get(1));
    assertThat(loaded).hasSizeLessThan(RECORDS);
  }

  @Test
  void callLooksAtNoMoreThanItMay() {
    journal.maintain(current, 0, Long.MAX_VALUE);
    assertThat(asked).isZero();
    journal.maintain(current, 1, Long.MAX_VALUE);
    assertThat(asked).isEqualTo(1);
  }

  @Test
  void segmentStaysUntilItsReleaseIsOnTheDisk() {
    String oldest = disk.segments().get(0);
    for (int i = 0; i < 20; i++) {
      journal.maintain(current, 1000, Long.MAX_VALUE);
    }
    assertThat(disk.segments()).contains(oldest);
  }

  @Test
  void damagedSegmentStaysAndIsReported() {
    String oldest = disk.segments().get(0);
    disk.flip(oldest, SegmentHeader.BYTES + 30);
    clean(1000);
    assertThat(disk.segments()).contains(oldest);
    assertThat(journal.status().problem().orElseThrow()).contains(oldest);
    assertThat(journal.append(Fixtures.APP, Fixtures.value("key", 99, "text"))).isNotNull();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ENTRY")
  void recordThatIsDisguisedAsAnotherKindOfFrameIsNotDropped(FrameKind kind) {
    String oldest = disk.segments().get(0);
    disk.content(
        oldest, Forgery.withKind(disk.content(oldest), SegmentHeader.BYTES, kind.ordinal()));

    clean(1000);

    assertThatThrownBy(this::reopen).hasMessageContainingAll("damaged", oldest);
    assertThat(journal.status().problem().orElseThrow()).contains(oldest);
  }

  @Test
  void directoryThatCannotBeSyncedEndsTheJournal() {
    for (int i = 0; i < 3; i++) {
      journal.maintain(current, 1000, Long.MAX_VALUE);
    }
    executor.runAll();
    disk.failsAt(2, new Random(1));
    journal.maintain(current, 1000, Long.MAX_VALUE);
    assertThat(journal.status().state()).isEqualTo(JournalStatus.State.FAILED);
  }

  /** A journal that lacks a file can't be salvaged, and this file can't be put back. */
  @Test
  void damageInALastWriteThatReleasedASegmentIsNotTakenForAMissingFile() {
    crashAfterARelease();
    String last = lastWrittenSegment();
    int release = Forgery.frames(disk.content(last)).getLast();
    disk.flip(last, release + Frame.HEAD_BYTES);

    assertThatThrownBy(() -> Fixtures.open(disk, executor, 2))
        .cause()
        .isExactlyInstanceOf(DamagedException.class)
        .hasMessageContaining(last + " at byte " + release);
  }

  @Test
  void oldestSegmentThatIsMissingBesideAnIntactLastWriteIsReportedAsMissing() throws IOException {
    crashAfterARelease();
    String oldest = disk.segments().getFirst();
    disk.delete(oldest);

    assertThatThrownBy(() -> Fixtures.open(disk, executor, 2))
        .cause()
        .isInstanceOf(MissingSegmentException.class)
        .hasMessageContaining(oldest);
  }

  @Test
  void damagedLastWriteExplainsOnlyTheSegmentAfterTheLastRelease() throws IOException {
    releaseOldestSegment();
    crashAfterARelease();
    String last = lastWrittenSegment();
    disk.flip(last, Forgery.frames(disk.content(last)).getLast() + Frame.HEAD_BYTES);
    assertThatThrownBy(() -> Fixtures.open(disk, executor, 2))
        .hasCauseExactlyInstanceOf(DamagedException.class);

    disk.delete(disk.segments().getFirst());

    assertThatThrownBy(() -> Fixtures.open(disk, executor, 2))
        .hasCauseInstanceOf(MissingSegmentException.class);
  }

  private void crashAfterARelease() {
    releaseOldestSegment();
    disk.processEnds();
  }

  private void releaseOldestSegment() {
    String oldest = disk.segments().getFirst();
    for (int i = 0; i < RECORDS && disk.segments().contains(oldest); i++) {
      executor.runAll();
      journal.maintain(current, 1, Long.MAX_VALUE);
    }
    assertThat(disk.segments()).doesNotContain(oldest);
  }

  private String lastWrittenSegment() {
    return disk.segments().stream()
        .filter(name -> !Forgery.frames(disk.content(name)).isEmpty())
        .toList()
        .getLast();
  }

  private void clean(long bytes) {
    for (int i = 0; i < 40; i++) {
      journal.maintain(current, bytes, Long.MAX_VALUE);
      executor.runAll();
    }
  }

  private DataRecord append(String key, int counter) {
    DataRecord record = Fixtures.value(key, counter, "some text");
    journal.append(Fixtures.APP, record);
    executor.runAll();
    return record;
  }

  private List<DataRecord> reopen() {
    journal.close();
    executor.runAll();
    List<DataRecord> loaded = new ArrayList<>();
    Fixtures.open(Fixtures.setup(disk, executor, 2), loaded::add);
    return loaded;
  }

  private boolean isHeld(DataRecord record) {
    asked++;
    return held.contains(record);
  }
}
