package io.novakms.journal;

import io.novakms.disk.Disk;
import io.novakms.disk.Draft;
import java.io.IOException;

/**
 * The mark that a later journal has replaced that of another wallet, which is then never read
 * again. It is written before the first segment is removed, because the remaining ones may look
 * like an intact journal.
 *
 * <p>The mark is an empty file, which a full disk can take. It is named like an unfinished segment,
 * so every release removes it after the last segment, or if that wallet writes again.
 *
 * @param segment the name of any segment of the journal
 */
record ReplacedMark(Disk disk, String segment) {
  private String name() {
    return segment.substring(0, segment.lastIndexOf('-') + 1) + "replaced.segment" + Draft.SUFFIX;
  }

  boolean exists() throws IOException {
    return disk.list().contains(name());
  }

  /** Returns once the mark is on the disk. */
  void write() throws IOException {
    if (!exists()) {
      disk.create(name(), 0).close();
    }
    disk.sync();
  }

  /** Removes the mark. The removal of all segments must be on the disk. */
  void delete() throws IOException {
    disk.delete(name());
  }
}
