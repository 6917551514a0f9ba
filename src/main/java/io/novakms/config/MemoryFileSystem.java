package io.novakms.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Recognizes the file systems that lose their files when the machine or container stops. */
public final class MemoryFileSystem {
  private static final Set<String> TYPES = Set.of("tmpfs", "ramfs", "devtmpfs");

  private MemoryFileSystem() {}

  /**
   * Returns whether {@code path} is in memory, or would be once it is created. Returns false if the
   * system does not list the path's mount, as in a chroot.
   */
  public static boolean holds(Path path) {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      return TYPES.contains(Files.getFileStore(existing).type());
    } catch (IOException e) {
      return false;
    }
  }
}
