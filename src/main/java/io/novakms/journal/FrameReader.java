package io.novakms.journal;

import io.novakms.disk.DiskFile;
import java.io.IOException;
import java.util.Arrays;

/** Reads the frames of one file through a window, which is as long as the longest frame. */
final class FrameReader {
  private static final int WINDOW_BYTES = 1 << 18;

  /** The smallest unit that a disk writes completely or not at all. */
  private static final int SECTOR_BYTES = 512;

  private final DiskFile file;
  private final FrameCodec codec;
  private final long limit;
  private byte[] window;
  private long start;
  private int filled;

  /**
   * A reader of {@code file}.
   *
   * @param limit the length of the file
   */
  FrameReader(DiskFile file, FrameCodec codec, long limit) {
    this.file = file;
    this.codec = codec;
    this.limit = limit;
    this.window = new byte[(int) Math.min(WINDOW_BYTES, limit)];
  }

  /** The frame that begins at {@code offset}; null where there is none with a right checksum. */
  Frame at(long offset) throws IOException {
    if (limit - offset < Frame.HEAD_BYTES) {
      return null;
    }
    load(offset, Frame.HEAD_BYTES);
    int size = FrameCodec.sizeAt(window, index(offset), offset, limit - offset);
    if (size < 0) {
      return null;
    }
    load(offset, size);
    return codec.read(window, index(offset), offset, size);
  }

  /** The end of the last byte from {@code offset} on that is not zero; that where all are. */
  long endOfBytes(long offset) throws IOException {
    long end = offset;
    int length;
    for (long at = offset; at < limit; at += length) {
      length = (int) Math.min(WINDOW_BYTES, limit - at);
      load(at, length);
      if (isZero(index(at), length)) {
        continue;
      }
      for (int i = 0; i < length; i++) {
        if (window[index(at) + i] != 0) {
          end = at + i + 1;
        }
      }
    }
    return end;
  }

  /** The first frame that begins behind {@code offset} and before {@code end}, null if none. */
  Frame next(long offset, long end) throws IOException {
    for (long at = offset + Frame.ALIGNMENT; at < end; at += Frame.ALIGNMENT) {
      Frame frame = at(at);
      if (frame != null) {
        return frame;
      }
    }
    return null;
  }

  /**
   * Returns whether the bad frame at {@code offset} was never written in full: it is undamaged as
   * far as can be seen, up to a sector that still has the zeros with which the file was filled.
   */
  boolean isUnfinished(long offset) throws IOException {
    if (limit - offset < Frame.MARK_BYTES) {
      return false;
    }
    load(offset, Frame.HEAD_BYTES);
    int size = FrameCodec.sizeAt(window, index(offset), offset, limit - offset);
    load(offset, Math.max(size, Frame.MARK_BYTES));
    int written = codec.bytesBeforeZeros(window, index(offset), offset, size);
    long hole = offset + written;
    if (written < 0 || written > 0 && hole % SECTOR_BYTES != 0) {
      return false;
    }
    int rest = (int) Math.min(SECTOR_BYTES - hole % SECTOR_BYTES, limit - hole);
    load(hole, rest);
    return isZero(index(hole), rest);
  }

  /** Whether the first byte is zero, and each equals the next: the JVM compares many at once. */
  private boolean isZero(int from, int length) {
    int to = from + length;
    return window[from] == 0 && Arrays.equals(window, from, to - 1, window, from + 1, to);
  }

  private int index(long offset) {
    return (int) (offset - start);
  }

  /** Makes sure that {@code length} bytes from {@code offset} on are in the window. */
  private void load(long offset, int length) throws IOException {
    if (offset >= start && offset + length <= start + filled) {
      return;
    }
    if (window.length < length) {
      window = new byte[length];
    }
    start = offset;
    filled = file.read(offset, window, 0, (int) Math.min(window.length, limit - offset));
    if (filled < length) {
      throw new IOException("the file became shorter while it was read");
    }
  }
}
