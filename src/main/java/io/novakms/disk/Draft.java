package io.novakms.disk;

import io.novakms.disk.DiskWork.Action;
import java.io.Closeable;
import java.io.IOException;

/**
 * A file that gets its name only once its content is on the disk, so that a crash leaves either the
 * former file of that name or the whole new one. A draft that is closed without a commit is
 * deleted. Not thread-safe.
 */
public final class Draft implements Closeable {
  /** The end of a draft's name on a {@link Disk}. */
  public static final String SUFFIX = ".new";

  private final Content content;
  private final Place place;
  private boolean isRenamed;
  private boolean staysOpen;

  /** The operations on the directory of one draft. */
  record Place(Action rename, Action syncNames, Action delete) {}

  Draft(DiskFile file, Place place) {
    this.content = new Content(file);
    this.place = place;
  }

  /**
   * Begins the file {@code name} with {@code bytes} zeros, in place of any earlier draft.
   *
   * @throws IOException as {@link Disk#create}
   */
  public static Draft of(Disk disk, String name, long bytes) throws IOException {
    String draft = name + SUFFIX;
    Place place = new Place(() -> disk.rename(draft, name), disk::sync, () -> disk.delete(draft));
    return new Draft(disk.create(draft, bytes), place);
  }

  /** Returns the file to write to. It may be closed once it is synced. */
  public DiskFile file() {
    return content;
  }

  /** Closes the file and gives it its name. Returns once a crash can't undo that. */
  public void commit() throws IOException {
    content.requireSynced();
    content.close();
    publish();
  }

  /** Like {@link #commit}, but returns the open file, which the caller must close. */
  public DiskFile commitOpen() throws IOException {
    content.requireSynced();
    publish();
    staysOpen = true;
    return content.file;
  }

  private void publish() throws IOException {
    place.rename().run();
    isRenamed = true;
    place.syncNames().run();
  }

  @Override
  public void close() throws IOException {
    try {
      // An enclave's mount fails to close a file that was deleted.
      if (!staysOpen) {
        content.close();
      }
    } finally {
      if (!isRenamed) {
        place.delete().run();
      }
    }
  }

  /** Knows whether everything that was written is on the disk. */
  private static final class Content implements DiskFile {
    private final DiskFile file;
    private boolean isSynced;
    private boolean hasSyncFailed;
    private boolean isClosed;

    Content(DiskFile file) {
      this.file = file;
    }

    void requireSynced() throws IOException {
      if (!isSynced) {
        sync();
      }
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      return file.read(position, target, offset, length);
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      isSynced = false;
      file.write(position, source, offset, length);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      isSynced = false;
      file.truncate(bytes);
    }

    @Override
    public void sync() throws IOException {
      // The system may have discarded what it could not write, and would now report success.
      if (hasSyncFailed) {
        throw new IOException("an earlier sync of the file has failed");
      }
      isSynced = false;
      hasSyncFailed = true;
      file.sync();
      hasSyncFailed = false;
      isSynced = true;
    }

    @Override
    public void close() throws IOException {
      if (!isClosed) {
        isClosed = true;
        file.close();
      }
    }
  }
}
