package io.novakms.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file of the real disk. */
final class ChannelFile implements DiskFile {
  private final FileChannel channel;
  private final Path directory;
  private volatile boolean lengthChanged;

  /** A file of {@code directory} that is open for reading and writing. */
  ChannelFile(FileChannel channel, Path directory) {
    this.channel = channel;
    this.directory = directory;
  }

  /** Returns a new file, which the caller may also write through {@code channel} until its sync. */
  static ChannelFile ofNew(FileChannel channel, Path directory) {
    ChannelFile file = new ChannelFile(channel, directory);
    file.lengthChanged = true;
    return file;
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public int read(long position, byte[] target, int offset, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(target, offset, length);
    int read = 0;
    while (buffer.hasRemaining() && read >= 0) {
      read = channel.read(buffer, position + buffer.position() - offset);
    }
    return buffer.position() - offset;
  }

  @Override
  public void write(long position, byte[] source, int offset, int length) throws IOException {
    boolean grows = position + length > channel.size();
    lengthChanged |= grows;
    ByteBuffer buffer = ByteBuffer.wrap(source, offset, length);
    try {
      while (buffer.hasRemaining()) {
        channel.write(buffer, position + buffer.position() - offset);
      }
    } catch (IOException e) {
      throw DiskFault.ofWrite(e, directory, length);
    }
    if (grows) {
      DiskFault.requireLength(channel, position + length);
    }
  }

  @Override
  public void truncate(long bytes) throws IOException {
    lengthChanged = true;
    channel.truncate(bytes);
  }

  /** Asks for the file's length and times only where the length changed: that costs a write. */
  @Override
  public void sync() throws IOException {
    try {
      channel.force(lengthChanged);
    } catch (IOException e) {
      throw DiskFault.ofWrite(e, directory, 0);
    }
    lengthChanged = false;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
