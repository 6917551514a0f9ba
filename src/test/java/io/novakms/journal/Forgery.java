package io.novakms.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** Alters a segment or a backup as its host can: without a key, but with correct checksums. */
public final class Forgery {
  private static final int NUMBER_AT = 16;
  private static final int KIND_AT = 6;

  private Forgery() {}

  /** Returns the offsets of all frames in {@code file}. */
  static List<Integer> frames(byte[] file) {
    List<Integer> offsets = new ArrayList<>();
    int at = SegmentHeader.BYTES;
    while (at + Frame.HEAD_BYTES <= file.length && sizeAt(file, at) > 0) {
      offsets.add(at);
      at += sizeAt(file, at);
    }
    return offsets;
  }

  /** Returns the offsets of the frames in {@code file} that have more than {@code bytes}. */
  public static List<Integer> framesOver(int bytes, byte[] file) {
    return frames(file).stream().filter(offset -> sizeAt(file, offset) > bytes).toList();
  }

  /** Returns a copy in which the frame at {@code offset} has the kind with that code. */
  static byte[] withKind(byte[] file, int offset, int code) {
    ByteBuffer copy = ByteBuffer.wrap(file.clone()).putShort(offset + KIND_AT, (short) code);
    CRC32C crc = new CRC32C();
    crc.update(file, NUMBER_AT, Long.BYTES);
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(offset).flip());
    crc.update(copy.array(), offset + Integer.BYTES, sizeAt(file, offset) - Integer.BYTES);
    return copy.putInt(offset, (int) crc.getValue()).array();
  }

  /** Returns a copy whose header has {@code value} in {@code count} bytes from {@code offset}. */
  static byte[] withHeaderBytes(byte[] file, int offset, int count, int value) {
    byte[] copy = file.clone();
    Arrays.fill(copy, offset, offset + count, (byte) value);
    int end = SegmentHeader.BYTES - Integer.BYTES;
    CRC32C crc = new CRC32C();
    crc.update(copy, 0, end);
    return ByteBuffer.wrap(copy).putInt(end, (int) crc.getValue()).array();
  }

  private static int sizeAt(byte[] file, int offset) {
    return FrameCodec.sizeAt(file, offset, offset, file.length - offset);
  }
}
