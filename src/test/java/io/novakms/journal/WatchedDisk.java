package io.novakms.journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records the operations on a disk, and lets a test interfere with them. An operation is a verb and
 * a file's name, such as {@code sync note}. The directory's name is a dot. Not thread-safe.
 */
final class WatchedDisk implements Disk {
  private final Disk disk;
  private final List<String> operations = new ArrayList<>();
  private final List<WatchedFile> open = new ArrayList<>();
  private String awaited = "";
  private Event event;

  /** Happens before an operation, which fails if this throws. */
  interface Event {
    void happen() throws IOException;
  }

  WatchedDisk(Disk disk) {
    this.disk = disk;
  }

  /** Runs {@code next} once, before the next operation that matches {@code pattern}. */
  void before(String pattern, Event next) {
    awaited = pattern;
    event = next;
  }

  /** Makes the next operation that matches {@code pattern} fail. */
  void fail(String pattern, IOException failure) {
    before(
        pattern,
        () -> {
          throw failure;
        });
  }

  /** Returns the operations since the last call that match {@code pattern}. */
  List<String> take(String pattern) {
    List<String> taken = operations.stream().filter(each -> each.matches(pattern)).toList();
    operations.clear();
    return taken;
  }

  List<String> openFiles() {
    return open.stream().map(file -> file.name).toList();
  }

  @Override
  public List<String> list() throws IOException {
    note("list .");
    return disk.list();
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    note("create " + name);
    return watched(name, disk.create(name, bytes));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    note("open " + name);
    return watched(name, disk.open(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    note("rename " + from);
    disk.rename(from, to);
    open.stream().filter(file -> file.name.equals(from)).forEach(file -> file.name = to);
  }

  @Override
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }

  @Override
  public void delete(String name) throws IOException {
    note("delete " + name);
    disk.delete(name);
  }

  @Override
  public void sync() throws IOException {
    note("sync .");
    disk.sync();
  }

  @Override
  public Optional<Closeable> lock(String name) throws IOException {
    return disk.lock(name);
  }

  private DiskFile watched(String name, DiskFile file) {
    WatchedFile watched = new WatchedFile(name, file);
    open.add(watched);
    return watched;
  }

  private void note(String operation) throws IOException {
    operations.add(operation);
    if (!awaited.isEmpty() && operation.matches(awaited)) {
      awaited = "";
      event.happen();
    }
  }

  private final class WatchedFile implements DiskFile {
    private final DiskFile file;
    private String name;

    WatchedFile(String name, DiskFile file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      note("read " + name);
      return file.read(position, target, offset, length);
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      note("write " + name);
      file.write(position, source, offset, length);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      note("truncate " + name);
      file.truncate(bytes);
    }

    @Override
    public void sync() throws IOException {
      note("sync " + name);
      file.sync();
    }

    @Override
    public void close() throws IOException {
      open.remove(this);
      file.close();
    }
  }
}
