package io.novakms.journal;

import io.novakms.disk.DiskFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * The file of a segment that this process has created. It refuses every change once another program
 * has overwritten it in place, as {@code cp} does, because those bytes may be the only copy of a
 * lost journal.
 *
 * <p>Another segment differs in the salt of its header, an earlier copy of this one lacks the last
 * synced write, and a copy in progress is too short. One thread at a time may write, while any
 * thread may call {@link #isOverwritten}.
 */
final class GuardedFile implements DiskFile {
  /** Another program changes about half of the bits of a sample, and decay only a few. */
  private static final int MAX_DECAYED_BITS = 8;

  private final String name;
  private final DiskFile file;
  private final long length;
  private final Sample header;
  private Sample written;
  private volatile Sample synced;
  private volatile boolean isFinished;
  private volatile boolean isOverwritten;
  private volatile DamagedException decay;

  /** Guards {@code file}, which holds only {@code header} so far. */
  GuardedFile(String name, DiskFile file, SegmentHeader header) {
    this.name = name;
    this.file = file;
    this.length = header.bytes();
    this.header = new Sample(0, header.encoded());
    this.written = this.header;
    this.synced = this.header;
  }

  /** Returns whether the file was overwritten before this process finished writing it. */
  boolean isOverwritten() throws IOException {
    if (!isFinished && (file.size() != length || !has(header) || !has(synced))) {
      isOverwritten = true;
    }
    return isOverwritten;
  }

  /** Returns the flipped bits that {@link #isOverwritten} has found, if any. */
  Optional<DamagedException> decay() {
    return Optional.ofNullable(decay);
  }

  private boolean has(Sample sample) throws IOException {
    int bits = sample.bitsChangedIn(file);
    if (bits > 0 && bits <= MAX_DECAYED_BITS) {
      decay =
          new DamagedException(name, sample.position(), "bits have changed since it was written");
    }
    return bits <= MAX_DECAYED_BITS;
  }

  /** Returns the failure for a file that another program has written. */
  static IOException overwritten(String name) {
    return new IOException(
        "another program wrote " + name + " while this node ran, so the node leaves it as it is");
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public int read(long position, byte[] target, int offset, int count) throws IOException {
    return file.read(position, target, offset, count);
  }

  @Override
  public void write(long position, byte[] source, int offset, int count) throws IOException {
    requireOwnBytes();
    file.write(position, source, offset, count);
    // The last bytes of a frame include its authentication tag.
    int start = Math.max(0, count - Frame.MARK_BYTES);
    written =
        new Sample(position + start, Arrays.copyOfRange(source, offset + start, offset + count));
  }

  @Override
  public void truncate(long bytes) throws IOException {
    requireOwnBytes();
    isFinished = true;
    file.truncate(bytes);
  }

  @Override
  public void sync() throws IOException {
    file.sync();
    synced = written;
  }

  @Override
  public void close() throws IOException {
    isFinished = true;
    file.close();
  }

  private void requireOwnBytes() throws IOException {
    if (isOverwritten()) {
      throw overwritten(name);
    }
  }

  /** Bytes that this process wrote at a position. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Sample(long position, byte[] bytes) {
    int bitsChangedIn(DiskFile file) throws IOException {
      byte[] found = new byte[bytes.length];
      if (file.read(position, found, 0, found.length) < found.length) {
        return Integer.MAX_VALUE;
      }
      int bits = 0;
      for (int i = 0; i < found.length; i++) {
        bits += Integer.bitCount(Byte.toUnsignedInt(found[i]) ^ Byte.toUnsignedInt(bytes[i]));
      }
      return bits;
    }
  }
}
