package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A frame counts in its file, at its place, in its batch, and as its kind. */
class FrameCodecTest {
  private static final byte[] TEXT = {1, 2, 3};
  private static final int SIZE = Frame.sizeOf(TEXT.length);
  private static final long OFFSET = 1024;
  private static final long BATCH = 512;

  private final FrameCodec codec = codec(1);

  @Test
  void frameComesBackAsItWasWritten() throws IOException {
    byte[] bytes = written();
    assertThat(FrameCodec.sizeAt(bytes, 8, OFFSET, SIZE)).isEqualTo(SIZE);
    Frame frame = codec.read(bytes, 8, OFFSET, SIZE);
    assertThat(frame.kind()).isEqualTo(FrameKind.RELEASED);
    assertThat(frame.batchStart()).isEqualTo(BATCH);
    assertThat(frame.end()).isEqualTo(OFFSET + SIZE);
    assertThat(codec.open(frame)).isEqualTo(TEXT);
  }

  /** Of a later release: cut like a torn tail, it would be lost. */
  @Test
  void unknownKindWithARightChecksumIsToldAsLater() {
    byte[] bytes = written();
    ByteBuffer frame = ByteBuffer.wrap(bytes, 8, SIZE).slice();
    frame.putShort(6, (short) 99);
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(16).putLong(1).putLong(OFFSET).flip());
    crc.update(bytes, 12, SIZE - 4);
    frame.putInt(0, (int) crc.getValue());

    assertThat(FrameCodec.sizeAt(bytes, 8, OFFSET, SIZE)).isEqualTo(SIZE);
    assertThatExceptionOfType(LaterFormatException.class)
        .isThrownBy(() -> codec.read(bytes, 8, OFFSET, SIZE))
        .satisfies(
            e ->
                assertThat(JournalException.of(e))
                    .hasMessageContaining("by a later release (a file at byte 1024"));
  }

  @Test
  void frameIsNoneElsewhere() throws IOException {
    byte[] bytes = written();
    assertThat(codec.read(bytes, 8, OFFSET + 8, SIZE)).isNull();
    assertThat(codec(2).read(bytes, 8, OFFSET, SIZE)).isNull();
    assertThat(FrameCodec.sizeAt(bytes, 8, OFFSET, SIZE - 1)).isEqualTo(-1);
    assertThat(FrameCodec.sizeAt(bytes, 8, BATCH, SIZE)).isEqualTo(-1);
  }

  @Test
  void everyFlippedByteIsNoticed() throws IOException {
    byte[] whole = written();
    for (int i = 8; i < 8 + SIZE; i++) {
      byte[] bytes = whole.clone();
      bytes[i] ^= (byte) (1 << i % 8);
      int size = FrameCodec.sizeAt(bytes, 8, OFFSET, SIZE);
      assertThat(size < 0 || codec.read(bytes, 8, OFFSET, size) == null).isTrue();
    }
  }

  @Test
  void alteredPlaceOrKindIsNotOpened() throws IOException {
    Frame frame = codec.read(written(), 8, OFFSET, SIZE);
    assertRefused(new Frame(FrameKind.ENTRY, OFFSET, BATCH, frame.sealed()));
    assertRefused(new Frame(frame.kind(), OFFSET + 8, BATCH + 8, frame.sealed()));
    assertRefused(new Frame(frame.kind(), OFFSET, BATCH + 8, frame.sealed()));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 15, Frame.MAX_SEALED_BYTES + 1})
  void impossibleLengthIsNoFrameEvenInAHugeFile(int length) {
    byte[] bytes = ByteBuffer.wrap(written()).putInt(16, length).array();

    assertThat(FrameCodec.sizeAt(bytes, 8, OFFSET, Long.MAX_VALUE)).isEqualTo(-1);
  }

  private void assertRefused(Frame frame) {
    assertThatExceptionOfType(DamagedException.class)
        .isThrownBy(() -> codec.open(frame))
        .withMessageContaining("a file");
  }

  private byte[] written() {
    byte[] bytes = new byte[8 + SIZE];
    codec.write(FrameKind.RELEASED, OFFSET, BATCH, TEXT, bytes, 8);
    return bytes;
  }

  private static FrameCodec codec(long number) {
    byte[] header = new byte[SegmentHeader.BYTES];
    return new FrameCodec("a file", number, Fixtures.SECRET.keys().journalKey().cipher(header));
  }
}
