package io.novakms.disk;

import io.novakms.disk.DiskWork.Action;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A directory whose operations a {@link DiskMonitor} times. They run on the calling thread. */
final class MeasuredDisk implements Disk {
  private static final String DIRECTORY = "KMS_DATA_DIR";

  private final Disk disk;
  private final DiskMonitor monitor;
  private final Action beforeChange;
  private final AtomicLong transfers = new AtomicLong();

  /** The open files that were created as drafts, so that messages can follow their new names. */
  private final Map<String, MeasuredFile> created = new ConcurrentHashMap<>();

  /** Wraps {@code disk}; {@code beforeChange} may delay or refuse each change of a file. */
  MeasuredDisk(Disk disk, DiskMonitor monitor, Action beforeChange) {
    this.disk = disk;
    this.monitor = monitor;
    this.beforeChange = beforeChange;
  }

  /** Returns how many reads and writes of a file's content have begun. */
  long transfers() {
    return transfers.get();
  }

  @Override
  public List<String> list() throws IOException {
    return monitor.measure(DiskOperation.READ, DIRECTORY, disk::list);
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    beforeChange.run();
    DiskFile made =
        monitor.measure(DiskOperation.WRITE, name, bytes, () -> disk.create(name, bytes));
    MeasuredFile file = new MeasuredFile(name, made);
    file.unsyncedBytes.set(bytes);
    created.put(name, file);
    return file;
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new MeasuredFile(name, monitor.measure(DiskOperation.READ, name, () -> disk.open(name)));
  }

  @Override
  public DiskFile openForReading(String name) throws IOException {
    return new MeasuredFile(
        name, monitor.measure(DiskOperation.READ, name, () -> disk.openForReading(name)));
  }

  @Override
  public Optional<Object> identity(String name) throws IOException {
    return monitor.measure(DiskOperation.READ, name, () -> disk.identity(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    change(from, 0, () -> disk.rename(from, to));
    Optional.ofNullable(created.remove(from)).ifPresent(file -> file.name = to);
  }

  @Override
  public long freeBytes() throws IOException {
    return monitor.measure(DiskOperation.READ, DIRECTORY, disk::freeBytes);
  }

  @Override
  public void delete(String name) throws IOException {
    change(name, 0, () -> disk.delete(name));
  }

  @Override
  public void sync() throws IOException {
    monitor.measure(DiskOperation.SYNC, DIRECTORY, 0, DiskWork.of(disk::sync));
  }

  @Override
  public Optional<Closeable> lock(String name) throws IOException {
    return monitor.measure(DiskOperation.WRITE, name, () -> disk.lock(name));
  }

  private void change(String name, long bytes, Action action) throws IOException {
    beforeChange.run();
    monitor.measure(DiskOperation.WRITE, name, bytes, DiskWork.of(action));
  }

  private final class MeasuredFile implements DiskFile {
    private final DiskFile file;
    private final AtomicLong unsyncedBytes = new AtomicLong();
    private volatile String name;

    MeasuredFile(String name, DiskFile file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return monitor.measure(DiskOperation.READ, name, file::size);
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      transfers.incrementAndGet();
      return monitor.measure(
          DiskOperation.READ, name, length, () -> file.read(position, target, offset, length));
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      transfers.incrementAndGet();
      change(name, length, () -> file.write(position, source, offset, length));
      unsyncedBytes.addAndGet(length);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      change(name, 0, () -> file.truncate(bytes));
    }

    @Override
    public void sync() throws IOException {
      monitor.measure(
          DiskOperation.SYNC, name, unsyncedBytes.getAndSet(0), DiskWork.of(file::sync));
    }

    @Override
    public void close() throws IOException {
      created.remove(name, this);
      // A network file system writes back when a file is closed.
      monitor.measure(
          DiskOperation.WRITE, name, unsyncedBytes.getAndSet(0), DiskWork.of(file::close));
    }
  }
}
