package io.novakms.simulation;

import io.novakms.disk.Disk;
import io.novakms.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A machine's data directory as one process sees it: each operation may take time. */
record DelayedDisk(Disk disk, DiskDelays delays, Process process) implements Disk {
  @Override
  public List<String> list() throws IOException {
    delays.before(process, "list", ".");
    return disk.list();
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    delays.before(process, "create", name);
    return new DelayedFile(name, disk.create(name, bytes));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    delays.before(process, "open", name);
    return new DelayedFile(name, disk.open(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    delays.before(process, "rename", from);
    disk.rename(from, to);
  }

  @Override
  public long freeBytes() throws IOException {
    delays.before(process, "stat", ".");
    return disk.freeBytes();
  }

  @Override
  public void delete(String name) throws IOException {
    delays.before(process, "delete", name);
    disk.delete(name);
  }

  @Override
  public void sync() throws IOException {
    delays.before(process, "sync", ".");
    disk.sync();
  }

  @Override
  public Optional<Closeable> lock(String name) throws IOException {
    delays.before(process, "open", name);
    return disk.lock(name);
  }

  private final class DelayedFile implements DiskFile {
    private final String name;
    private final DiskFile file;

    DelayedFile(String name, DiskFile file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      delays.before(process, "stat", name);
      return file.size();
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      delays.before(process, "read", name);
      return file.read(position, target, offset, length);
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      delays.before(process, "write", name);
      file.write(position, source, offset, length);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      delays.before(process, "truncate", name);
      file.truncate(bytes);
    }

    @Override
    public void sync() throws IOException {
      delays.before(process, "sync", name);
      file.sync();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
