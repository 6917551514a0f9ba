package io.novakms.journal;

import static io.novakms.journal.Fixtures.APP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.HeapShares;
import io.novakms.secret.TestGenerations;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a process leaves for the next one, and the memory and time that the next start may take. */
class RestartSafeguardsTest {
  private static final IncarnationMark MARK = new IncarnationMark(7, true, Map.of(), 1);

  private final SimulatedDisk disk = new SimulatedDisk();

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2"})
  void segmentsKeepTheFirstReleasesFormatUntilARotation(int generation, short format) {
    Journal.open(
        Fixtures.setup(disk, Runnable::run, 1),
        Fixtures.WALLET,
        TestGenerations.secret(generation),
        any -> {});

    assertThat(ByteBuffer.wrap(disk.content(segment(0))).getShort(Long.BYTES)).isEqualTo(format);
  }

  @Test
  void closeGivesBackTheUnusedPartOfTheSegment() {
    open(1).close();

    assertThat(disk.content(segment(0))).hasSize(SegmentHeader.BYTES + 2 * Frame.MARK_BYTES);
  }

  @Test
  void refusedJournalDoesNotKeepTheDirectoryLocked() {
    open(1).close();
    byte[] intact = disk.content(segment(0)).clone();
    disk.flip(segment(0), 0);
    assertThatThrownBy(() -> open(2)).hasMessageContaining("damaged");

    disk.content(segment(0), intact);

    assertThat(open(3).isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void earlierCutDoesNotHideALaterOne(boolean isCutAgain) {
    crash(0, true);
    crash(1, isCutAgain);

    assertThat(open(2).isWhole()).isNotEqualTo(isCutAgain);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredValuesMakeRoomInTheHeapOnlyIfNoMemberMayNeedThem(boolean isAlone) {
    JournaledNode node = JournaledNode.small();
    node.logsForgetting = false;
    node.isAlone = isAlone;
    node.restart();
    for (int i = 0; i < 10; i++) {
      node.put(APP, "session " + i, 8, 1);
      node.clock.advance(10);
    }
    node.heap = new HeapShares(4_000);

    assertThat(node.tryRestart().isEmpty()).isEqualTo(isAlone);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the last record fills the queue, 1, 1048576, 1310720",
    "a record follows a full queue, 2, 1048576, 2359296",
    "the next segment is never created, 4, 400, 1024"
  })
  void inheritingStopsAtAStalledDiskAndKeepsTheNodeClosed(
      String stall, int records, int valueBytes, int segmentBytes) {
    JournalSetup setup = Fixtures.setup(disk, Runnable::run, 1, segmentBytes);
    Journal former = Journal.open(setup, Fixtures.wallet(5), Fixtures.SECRET, any -> {});
    for (int i = 0; i < records; i++) {
      former.append(APP, Fixtures.value("key " + i, 1, "x".repeat(valueBytes)));
    }
    former.close();
    JournaledNode node = new JournaledNode(disk);
    node.segmentBytes = segmentBytes;
    node.startAs(1);
    node.store.switchTo(Fixtures.SECRET.hash());
    node.threads.isSlow = true;

    node.journal.missing(Fixtures.SECRET, Optional::empty);
    node.threads.disk.runAll();

    assertThat(node.journal.status()).isEmpty();
    assertThat(open(2).status().loadedRecords()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {JournalSetup.MIN_SEGMENT_BYTES - 8, JournalSetup.MIN_SEGMENT_BYTES + 1})
  void shortOrUnalignedSegmentsAreRefused(int bytes) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fixtures.setup(disk, Runnable::run, 1, bytes));
  }

  @Test
  void segmentsGrowWithTheLargestValue() {
    int valueBytes = JournalSetup.SEGMENT_BYTES + 1;

    JournalSetup setup =
        Fixtures.setup(disk, Runnable::run, 1, JournalSetup.segmentBytesFor(valueBytes));

    assertThat(setup.segmentBytes()).isGreaterThan(2 * valueBytes);
  }

  /** Runs a process that begins an incarnation and writes a record into segment {@code index}. */
  private void crash(int index, boolean tearsTheRecord) {
    Journal journal = open(index);
    journal.append(MARK);
    journal.append(APP, Fixtures.tombstone("key", 1));
    disk.processEnds();
    if (tearsTheRecord) {
      disk.flip(segment(index), Fixtures.endOf(disk.content(segment(index))) - 1);
    }
  }

  private Journal open(int seed) {
    return Fixtures.open(disk, Runnable::run, seed);
  }

  private String segment(int index) {
    return disk.segments().get(index);
  }
}
