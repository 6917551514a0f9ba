package io.novakms.journal;

import io.novakms.disk.DiskFile;
import java.util.Arrays;

/**
 * The end of a file that is being streamed. It grows only at its end, and forgets the bytes that
 * have been consumed, so its memory does not depend on the file's length. Not thread-safe.
 */
final class FileWindow implements DiskFile {
  private byte[] bytes = new byte[0];
  private long start;

  @Override
  public long size() {
    return start + bytes.length;
  }

  /** Returns the offset of the first byte that has not been forgotten. */
  long start() {
    return start;
  }

  /** Forgets the bytes before {@code offset}, which must lie within the window. */
  void forgetBefore(long offset) {
    bytes = Arrays.copyOfRange(bytes, Math.toIntExact(offset - start), bytes.length);
    start = offset;
  }

  /** Returns the first bytes of the window. */
  byte[] first(int maxBytes) {
    return Arrays.copyOf(bytes, Math.min(maxBytes, bytes.length));
  }

  @Override
  public int read(long position, byte[] target, int offset, int length) {
    int count = (int) Math.min(length, size() - position);
    System.arraycopy(bytes, Math.toIntExact(position - start), target, offset, count);
    return count;
  }

  @Override
  public void write(long position, byte[] source, int offset, int length) {
    if (position != size()) {
      throw new IllegalArgumentException("a streamed file can only be written at its end");
    }
    int before = bytes.length;
    bytes = Arrays.copyOf(bytes, before + length);
    System.arraycopy(source, offset, bytes, before, length);
  }

  @Override
  public void truncate(long length) {
    throw new UnsupportedOperationException("a streamed file cannot be truncated");
  }

  @Override
  public void sync() {
    // The receiver of the stream makes it durable.
  }

  @Override
  public void close() {
    // Holds no resource.
  }
}
