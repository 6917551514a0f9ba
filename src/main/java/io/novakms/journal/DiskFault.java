package io.novakms.journal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Says what the operating system means by a failure. Java has no exception of its own for a full
 * disk, and none that names the owner of what a process may not use.
 */
final class DiskFault {
  private static final Pattern FULL = Pattern.compile("(?i)no space left|quota exceeded");
  private static final Path THIS_PROCESS = Path.of("/proc/self");

  private DiskFault() {}

  /** What is done with files. */
  @FunctionalInterface
  interface Work<T> {
    T run() throws IOException;
  }

  /**
   * Does {@code work} in {@code directory}.
   *
   * @throws DiskAccessException where this process may not, or nobody may write there
   * @throws IOException where it fails otherwise
   */
  static <T> T named(Path directory, Work<T> work) throws IOException {
    try {
      return work.run();
    } catch (AccessDeniedException e) {
      throw new DiskAccessException(words(directory, Path.of(e.getFile())), e);
    } catch (FileSystemException e) {
      throw Files.getFileStore(directory).isReadOnly()
          ? new DiskAccessException("KMS_DATA_DIR is mounted read-only: mount it for writing", e)
          : e;
    }
  }

  /** {@code failure} of writing {@code bytes} bytes, as one of a full disk where it is one. */
  static IOException ofWrite(IOException failure, Path directory, long bytes) throws IOException {
    boolean isFull =
        failure.getMessage() != null && FULL.matcher(failure.getMessage()).find()
            || Files.getFileStore(directory).getUsableSpace() < bytes;
    return isFull ? new DiskFullException("no space for " + bytes + " bytes", failure) : failure;
  }

  private static String words(Path directory, Path denied) {
    Path found = Files.exists(denied, LinkOption.NOFOLLOW_LINKS) ? denied : directory;
    String what = found.equals(directory) ? "KMS_DATA_DIR" : found.getFileName() + " in it";
    return words(what, owner(found, "(unknown)"), owner(THIS_PROCESS, userName()));
  }

  /** Why a process of {@code user} may not use {@code what}, and what to do. */
  static String words(String what, String owner, String user) {
    return owner.equals(user)
        ? ("this node runs as user %s, who owns %s but lacks permission to use it: chmod"
                + " -R u+rwX")
            .formatted(user, what)
        : "%s belongs to user %s, and this node runs as user %s: run it as %s, or chown -R %s all"
            .formatted(what, owner, user, owner, user);
  }

  private static String userName() {
    return System.getProperty("user.name", "(unknown)");
  }

  private static String owner(Path path, String otherwise) {
    try {
      return Files.getOwner(path).getName();
    } catch (IOException | UnsupportedOperationException e) {
      return otherwise;
    }
  }
}
