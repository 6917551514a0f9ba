package io.novakms.disk;

import java.io.IOException;
import java.util.Optional;

/**
 * A file of a few bytes on a {@link Disk}: it has one content or the next, whatever happens.
 *
 * @param name the name of the file, which need not exist
 */
public record SmallFile(Disk disk, String name) {

  /** Puts {@code content} in the place of what is there; returns once a crash can't undo it. */
  public void write(byte[] content) throws IOException {
    try (Draft draft = Draft.of(disk, name, content.length)) {
      draft.file().write(0, content, 0, content.length);
      draft.commit();
    }
  }

  /** Deletes the file, if there is one. */
  public void delete() throws IOException {
    if (disk.list().contains(name)) {
      disk.delete(name);
      disk.sync();
    }
  }

  /** Returns whether the file is known to be missing; false if the disk can't tell. */
  public boolean isMissing() {
    try {
      return !disk.list().contains(name);
    } catch (IOException e) {
      return false;
    }
  }

  /** What it has, up to {@code most} bytes; empty where there is none. */
  public Optional<byte[]> read(int most) throws IOException {
    if (!disk.list().contains(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      byte[] content = new byte[(int) Math.min(most, file.size())];
      file.read(0, content, 0, content.length);
      return Optional.of(content);
    }
  }
}
