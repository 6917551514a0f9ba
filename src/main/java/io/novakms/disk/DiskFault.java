package io.novakms.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Says what the operating system means by a failure. Java has no exception of its own for a full
 * disk, and none that names the owner of what a process may not use.
 *
 * <p>Java reports no error numbers, only the C library's text, so the start scripts ask for English
 * with {@code LANGUAGE=C}. A text in another language matches no pattern here. A failed write or
 * sync then counts as a fault of the disk, which is never ignored, unless the volume has no space.
 */
public final class DiskFault {
  private static final Pattern FULL = Pattern.compile("(?i)no space left|quota exceeded");
  private static final Pattern UNSUPPORTED =
      Pattern.compile("(?i)invalid argument|not supported|not implemented");
  private static final Pattern IO_ERROR = Pattern.compile("^Input/output error$");
  private static final Path THIS_PROCESS = Path.of("/proc/self");

  private DiskFault() {}

  /** Returns the system's reason for {@code failure}, without the names of files. */
  public static String reason(IOException failure) {
    String reason =
        switch (failure) {
          case AccessDeniedException _ -> "Permission denied";
          case NoSuchFileException _ -> "No such file or directory";
          case FileAlreadyExistsException _ -> "File exists";
          case FileSystemException named -> named.getReason();
          default -> failure.getMessage();
        };
    return reason == null ? "the system gave no reason" : reason;
  }

  private static boolean says(IOException failure, Pattern english) {
    return english.matcher(reason(failure)).find();
  }

  /** Returns {@code failure} with the name of the operation in its message. */
  static IOException of(String operation, IOException failure) {
    return new IOException(operation + " failed (" + reason(failure) + ")", failure);
  }

  /**
   * Returns the failure of an operation that a node needs. Unless it is an I/O error, the volume
   * does not offer that operation.
   */
  static IOException refused(String operation, IOException failure) {
    if (says(failure, IO_ERROR)) {
      return of(operation, failure);
    }
    return new DiskAccessException(
        "the volume refuses %s (%s). A node needs a volume that supports this, such as a local disk"
            .formatted(operation, reason(failure)),
        failure);
  }

  /**
   * Returns whether an fsync failed because the file system has none, and not because of a fault.
   */
  static boolean isUnsupportedSync(IOException failure) {
    return says(failure, UNSUPPORTED);
  }

  /**
   * Does {@code work} in {@code directory}.
   *
   * @throws DiskAccessException where this process may not, or nobody may write there
   * @throws IOException where it fails otherwise
   */
  static <T> T named(Path directory, DiskWork<T> work) throws IOException {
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
    boolean isFull = says(failure, FULL) || Files.getFileStore(directory).getUsableSpace() < bytes;
    return isFull ? new DiskFullException(reason(failure), failure) : failure;
  }

  /**
   * Checks that a write has grown {@code file} to {@code bytes}. An enclave's full mount reports
   * every write and sync as done, and only the file's length shows that data is missing.
   */
  static void requireLength(FileChannel file, long bytes) throws IOException {
    long length = file.size();
    if (length < bytes) {
      throw new DiskFullException(
          "the volume kept only " + length + " of " + bytes + " bytes, and is probably full", null);
    }
  }

  private static String words(Path directory, Path denied) {
    Path found = Files.exists(denied, LinkOption.NOFOLLOW_LINKS) ? denied : directory;
    String what = found.equals(directory) ? "KMS_DATA_DIR" : found.getFileName() + " in it";
    String user = owner(THIS_PROCESS, System.getProperty("user.name", "(unknown)"));
    return words(what, owner(found, "(unknown)"), user);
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

  private static String owner(Path path, String otherwise) {
    try {
      return Files.getOwner(path).getName();
    } catch (IOException | UnsupportedOperationException e) {
      return otherwise;
    }
  }
}
