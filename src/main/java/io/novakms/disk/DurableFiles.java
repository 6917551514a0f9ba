package io.novakms.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;

/**
 * Writes whole files so that a crash or a loss of power leaves either the old state or the new one.
 * Each method returns only when the content and the name are on the disk. Only the owner can access
 * the files, if the file system has POSIX permissions.
 *
 * <p>Some network shares can't sync a directory. The methods that are named {@code ...OnAnyVolume}
 * accept that, and are meant for a command's output. The others fail, as a node's state requires.
 *
 * <p>Files in a node's data directory go through {@link Disk} instead, so that the simulation can
 * interrupt each step.
 */
public final class DurableFiles {
  private static final String DRAFT_PREFIX = "nova-kms";
  private static final String DRAFT_SUFFIX = ".part";

  private enum Naming {
    CREATE,
    REPLACE
  }

  private enum Volume {
    OF_NODE,
    ANY
  }

  private DurableFiles() {}

  /**
   * Returns whether the file is known not to exist. That is not so for a link to a missing volume,
   * or in a directory that cannot be entered.
   */
  public static boolean isAbsent(Path file) {
    return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
  }

  /** Writes a file's content without closing the stream, and returns a result. */
  public interface Content<T> {
    T writeTo(OutputStream file) throws IOException;
  }

  /** Creates or replaces {@code target}, whose directory must exist. */
  public static void replace(Path target, byte[] content) throws IOException {
    store(target, contentOf(content), Naming.REPLACE, Volume.OF_NODE);
  }

  /** Like {@link #replace}, but the name is synced only if the volume can do that. */
  public static void replaceOnAnyVolume(Path target, byte[] content) throws IOException {
    store(target, contentOf(content), Naming.REPLACE, Volume.ANY);
  }

  /**
   * Creates {@code target} with the default permissions, or writes into the existing file, which
   * keeps its owner, permissions and links. Unlike the other methods, this one is not atomic.
   */
  public static void overwriteOnAnyVolume(Path target, byte[] content) throws IOException {
    try (FileChannel file =
        FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      Channels.newOutputStream(file).write(content);
      DiskFault.requireLength(file, content.length);
      file.truncate(content.length);
      sync(() -> file.force(true));
    }
    syncNameIfPossible(target);
  }

  /**
   * Creates {@code target}, whose directory must exist.
   *
   * @throws FileAlreadyExistsException if the name is taken, even by a concurrent call
   */
  public static void create(Path target, byte[] content) throws IOException {
    store(target, contentOf(content), Naming.CREATE, Volume.OF_NODE);
  }

  /**
   * Like {@link #create}, but the name is synced only if the volume can do that. Returns the result
   * of {@code content}, which is not called if the name is already taken or the directory can't be
   * written.
   */
  public static <T> T createOnAnyVolume(Path target, Content<T> content) throws IOException {
    return store(target, content, Naming.CREATE, Volume.ANY);
  }

  /** Creates {@code directory} and its missing parents, and syncs their names if possible. */
  public static void createDirectories(Path directory, FileAttribute<?>... attributes)
      throws IOException {
    List<Path> missing =
        Stream.iterate(
                directory.toAbsolutePath(),
                path -> path != null && Files.notExists(path),
                Path::getParent)
            .toList();
    Files.createDirectories(directory, attributes);
    for (Path created : missing) {
      syncNameIfPossible(created);
    }
  }

  private static <T> T store(Path target, Content<T> content, Naming naming, Volume volume)
      throws IOException {
    if (naming == Naming.CREATE) {
      requireFree(target);
    }
    Path path = draftBeside(target);
    FileChannel channel = openLocked(path);
    Draft.Place place =
        new Draft.Place(
            () -> rename(path, channel, target, naming),
            () -> syncName(target, volume),
            () -> Files.deleteIfExists(path));
    try (Draft draft = new Draft(ChannelFile.ofNew(channel, directoryOf(target)), place)) {
      if (naming == Naming.CREATE) {
        // The user may interrupt a long download.
        path.toFile().deleteOnExit();
      }
      T result = write(draft.file(), channel, content);
      draft.commitOpen().close();
      return result;
    }
  }

  /**
   * Deletes the unfinished files that killed processes have left in {@code directory}, as far as it
   * can. A running process holds a lock on its file.
   *
   * @param recent an empty file that is newer stays, because its writer may be about to lock it
   */
  public static void deleteAbandonedDrafts(Path directory, Instant recent) {
    String drafts = DRAFT_PREFIX + "\\d+" + Pattern.quote(DRAFT_SUFFIX);
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(file -> file.getFileName().toString().matches(drafts))
          .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .forEach(draft -> deleteIfAbandoned(draft, recent));
    } catch (IOException | UncheckedIOException e) {
      // A directory may take new files although it can't be listed.
    }
  }

  private static void deleteIfAbandoned(Path draft, Instant recent) {
    try (FileChannel file = FileChannel.open(draft, StandardOpenOption.WRITE)) {
      boolean isNew =
          file.size() == 0 && Files.getLastModifiedTime(draft).toInstant().isAfter(recent);
      if (!isNew && file.tryLock() != null) {
        Files.delete(draft);
      }
    } catch (IOException | OverlappingFileLockException e) {
      // The file is gone, belongs to another user, or is being written by this process.
    }
  }

  /**
   * Makes the new and the deleted names in {@code directory} durable. Does nothing on Windows,
   * which can't open a directory.
   *
   * @throws DiskAccessException if the volume does not support that
   */
  public static void syncDirectory(Path directory) throws IOException {
    if (isPosix(directory)) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      } catch (FileSystemException e) {
        // The directory could not be opened.
        throw e;
      } catch (IOException e) {
        String operation = "fsync of a directory";
        throw DiskFault.isUnsupportedSync(e)
            ? DiskFault.refused(operation, e)
            : DiskFault.of(operation, e);
      }
    }
  }

  /** Makes the name of {@code file} durable, if its volume and its directory allow that. */
  public static void syncNameIfPossible(Path file) throws IOException {
    try {
      syncDirectory(directoryOf(file));
    } catch (DiskAccessException | AccessDeniedException e) {
      // Nothing more can be done on such a share, or in a directory that may only be written.
    }
  }

  private static Path directoryOf(Path file) {
    return file.toAbsolutePath().getParent();
  }

  /** Returns the attributes that give a new file {@code permissions}, if it can have any. */
  static FileAttribute<?>[] permissions(Path directory, String permissions) {
    return isPosix(directory)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static Path draftBeside(Path target) throws IOException {
    Path directory = directoryOf(target);
    return Files.createTempFile(
        directory, DRAFT_PREFIX, DRAFT_SUFFIX, permissions(directory, "rw-------"));
  }

  /** Returns the content that consists of {@code bytes}. */
  public static Content<Void> contentOf(byte[] bytes) {
    return file -> {
      file.write(bytes);
      return null;
    };
  }

  private static FileChannel openLocked(Path draft) throws IOException {
    FileChannel file;
    try {
      file = FileChannel.open(draft, StandardOpenOption.READ, StandardOpenOption.WRITE);
    } catch (IOException e) {
      Files.deleteIfExists(draft);
      throw e;
    }
    try {
      file.tryLock();
    } catch (IOException e) {
      // On a file system without locks, no draft is taken for abandoned either.
    }
    return file;
  }

  /** Writes a draft and reads it back, because it may replace the only good copy of its data. */
  private static <T> T write(DiskFile draft, FileChannel file, Content<T> content)
      throws IOException {
    Checksum written = new CRC32C();
    T result = content.writeTo(new CheckedOutputStream(Channels.newOutputStream(file), written));
    sync(draft::sync);
    DiskFault.requireLength(file, file.position());
    Checksum read = new CRC32C();
    new CheckedInputStream(Channels.newInputStream(file.position(0)), read)
        .transferTo(OutputStream.nullOutputStream());
    if (read.getValue() != written.getValue()) {
      throw new IOException("the file on the volume differs from what was written");
    }
    return result;
  }

  private static void sync(DiskWork.Action sync) throws IOException {
    try {
      sync.run();
    } catch (IOException e) {
      throw DiskFault.of("fsync of the file", e);
    }
  }

  /** Unlike a move, a link fails atomically if another process has just taken the name. */
  private static void link(Path draft, Path target) throws IOException {
    try {
      Files.createLink(target, draft);
    } catch (UnsupportedOperationException | FileSystemException e) {
      // Some file systems, such as FAT, have no links. A move replaces a file that it can't
      // examine.
      requireFree(target);
      Files.move(draft, target);
    }
  }

  private static void requireFree(Path target) throws IOException {
    if (Presence.of(target, LinkOption.NOFOLLOW_LINKS).isPresent()) {
      throw new FileAlreadyExistsException(target.toString());
    }
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** The draft's {@code channel} holds a lock until the file has its name. */
  private static void rename(Path draft, FileChannel channel, Path target, Naming naming)
      throws IOException {
    if (naming == Naming.REPLACE) {
      Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
    } else {
      link(draft, target);
    }
    channel.close();
    Files.deleteIfExists(draft);
  }

  private static void syncName(Path target, Volume volume) throws IOException {
    if (volume == Volume.ANY) {
      syncNameIfPossible(target);
    } else {
      syncDirectory(directoryOf(target));
    }
  }
}
