package io.novakms.journal;

import static io.novakms.journal.Inode.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A start tells a write that never reached the disk in full from one that was damaged later. */
class UnfinishedWriteTest {
  private static final int LENGTH_AT = 8;
  private static final IncarnationMark MARK = new IncarnationMark(7, true, Map.of(), 9);

  private SimulatedDisk disk;
  private String name;
  private int lastBatch;

  @ParameterizedTest(name = "the batch begins at {0}")
  @ValueSource(ints = {400, 480, 488, 496, 504, 512})
  void everyCombinationOfUnwrittenSectorsLeavesTheJournalWhole(int begin) {
    write(begin, 1100, 1700);
    int sectors = 4;
    for (int unwritten = 1; unwritten < 1 << sectors; unwritten++) {
      int lost = unwritten;
      SimulatedDisk after =
          changed(
              bytes -> {
                for (int sector = 0; sector < sectors; sector++) {
                  if ((lost >> sector & 1) == 1) {
                    unwrite(bytes, sector);
                  }
                }
              });

      Journal first = open(after);
      assertThat(first.isWhole()).as("sectors %s", Integer.toBinaryString(lost)).isTrue();
      assertThat(first.status().loadedRecords()).isPositive();
      after.processEnds();
      assertThat(open(after).isWhole()).as("at the next start").isTrue();
    }
  }

  /** The position is what the node compares with its note, and members with what they heard. */
  @Test
  void positionEndsBeforeTheUnfinishedWrite() {
    write(400, 1100);

    Journal journal = open(changed(bytes -> unwrite(bytes, 1)));

    assertThat(journal.loadedPosition()).contains(new JournalPosition(7, 0, 1, 400));
    assertThat(journal.status().tornBytes()).isPositive();
  }

  @ParameterizedTest(name = "the frame ends at {0}")
  @ValueSource(ints = {505, 512, 513, 516, 600})
  void noFlippedBitLooksUnfinished(int end) {
    write(400, end);
    for (int bit = lastBatch * Byte.SIZE; bit < end * Byte.SIZE; bit++) {
      int flipped = bit;

      assertThat(isWhole(bytes -> bytes[flipped / 8] ^= (byte) (1 << flipped % 8)))
          .as("bit %d", bit)
          .isFalse();
    }
  }

  @Test
  void damagedLengthDoesNotBorrowTheUnwrittenSectorOfTheNextFrame() {
    write(400, 504, 1700);

    assertThat(
            isWhole(
                bytes -> {
                  ByteBuffer.wrap(bytes).putInt(lastBatch + LENGTH_AT, 1000);
                  unwrite(bytes, 2);
                }))
        .isFalse();
  }

  @Test
  void damagedFrameBeforeAnUnfinishedOneCountsAsCut() {
    write(400, 504, 1700);

    assertThat(
            isWhole(
                bytes -> {
                  bytes[450] ^= 1;
                  unwrite(bytes, 1);
                }))
        .isFalse();
  }

  @ParameterizedTest(name = "zeros from {0} to {1}")
  @CsvSource({"400, 504", "408, 1024", "512, 1016", "520, 1536", "1600, 1700"})
  void zerosThatAreNoUnwrittenSectorCountAsCut(int from, int to) {
    write(400, 1700);

    assertThat(isWhole(bytes -> Arrays.fill(bytes, from, to, (byte) 0))).isFalse();
  }

  @ParameterizedTest(name = "{0} bytes")
  @CsvSource({"1, false", "3, false", "4, true"})
  void lastSectorProvesNothingIfTheFrameHasSoFewBytesInItThatTheyMayBeZero(
      int count, boolean isWhole) {
    write(400, SECTOR_BYTES + count);

    assertThat(isWhole(bytes -> unwrite(bytes, 1))).isEqualTo(isWhole);
  }

  @Test
  void garbageBeforeAnUnwrittenSectorCountsAsCut() {
    write(504, 1100);

    assertThat(
            isWhole(
                bytes -> {
                  Arrays.fill(bytes, 504, 512, (byte) 1);
                  unwrite(bytes, 1);
                }))
        .isFalse();
  }

  /** Writes a batch that ends at {@code begin}, and a last one whose frames end at {@code ends}. */
  private void write(int begin, int... ends) {
    disk = new SimulatedDisk();
    Journal journal = open(disk);
    journal.append(MARK);
    append(journal, (int) journal.position().orElseThrow().offset(), begin);
    journal.gather(
        () -> {
          int from = begin;
          for (int end : ends) {
            append(journal, from, end);
            from = Math.ceilDiv(end, Frame.ALIGNMENT) * Frame.ALIGNMENT;
          }
        });
    disk.processEnds();
    name = disk.segments().getFirst();
    lastBatch = begin;
    assertThat(Forgery.frames(disk.content(name))).contains(begin).hasSize(2 + ends.length);
  }

  private static void append(Journal journal, int from, int end) {
    int empty =
        Frame.MARK_BYTES + EntryCodec.encode(Fixtures.APP, Fixtures.value("k", 1, "")).length;
    journal.append(Fixtures.APP, Fixtures.value("k", 1, "v".repeat(end - from - empty)));
  }

  private void unwrite(byte[] bytes, int sector) {
    int end = (sector + 1) * SECTOR_BYTES;
    Arrays.fill(bytes, Math.clamp(lastBatch, end - SECTOR_BYTES, end), end, (byte) 0);
  }

  private boolean isWhole(Consumer<byte[]> change) {
    return open(changed(change)).isWhole();
  }

  private SimulatedDisk changed(Consumer<byte[]> change) {
    byte[] bytes = disk.content(name);
    change.accept(bytes);
    SimulatedDisk after = disk.copy();
    after.content(name, bytes);
    return after;
  }

  private static Journal open(SimulatedDisk disk) {
    return Fixtures.open(Fixtures.setup(disk, Runnable::run, 1, 8 * SECTOR_BYTES), _ -> {});
  }
}
