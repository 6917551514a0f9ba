package io.novakms.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory of the real disk. Directory and files can be read and written by their owner only,
 * where the file system knows owners.
 *
 * <p>A thread that is interrupted while it reads or writes closes the file: run a journal on
 * threads that are not.
 */
public final class FileDisk implements Disk {
  private static final byte[] ZEROS = new byte[1 << 18];

  /** What the file is called that keeps parts of one process apart. */
  private static final String WITHIN_PROCESS = ".process";

  private final Path directory;

  /**
   * The files of {@code directory}, which is made where it does not exist.
   *
   * @throws IOException where it can't be made, or is none
   */
  public FileDisk(Path directory) throws IOException {
    this.directory = directory;
    requireDirectory();
  }

  private void requireDirectory() throws IOException {
    if (!Files.isDirectory(directory)) {
      DurableFiles.createDirectories(directory, owner("rwx------"));
    }
  }

  private <T> T named(DiskWork<T> work) throws IOException {
    return DiskFault.named(directory, work);
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> files = named(() -> Files.list(directory))) {
      return files.filter(FileDisk::isListed).map(file -> file.getFileName().toString()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** A link without a target may lead to a volume that is not mounted. */
  private static boolean isListed(Path file) {
    return Presence.mayBeFile(file) || Files.notExists(file) && !DurableFiles.isAbsent(file);
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    Path path = path(name);
    named(() -> Files.deleteIfExists(path));
    named(() -> Files.createFile(path, owner("rw-------")));
    DiskFile file = open(name);
    try {
      for (long at = 0; at < bytes; at += ZEROS.length) {
        file.write(at, ZEROS, 0, (int) Math.min(ZEROS.length, bytes - at));
      }
      return file;
    } catch (IOException e) {
      file.close();
      Files.deleteIfExists(path);
      throw e instanceof DiskFullException ? e : DiskFault.ofWrite(e, directory, bytes);
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    Path path = path(name);
    return new ChannelFile(
        named(() -> FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)),
        directory);
  }

  @Override
  public DiskFile openForReading(String name) throws IOException {
    Path path = path(name);
    return new ChannelFile(named(() -> FileChannel.open(path, StandardOpenOption.READ)), directory);
  }

  @Override
  public Optional<Object> identity(String name) throws IOException {
    return Optional.ofNullable(
        Files.readAttributes(path(name), BasicFileAttributes.class).fileKey());
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public long freeBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(path(name));
  }

  @Override
  public void sync() throws IOException {
    DurableFiles.syncDirectory(directory);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Where a process closes any channel of a file, the operating system ends all its locks on it.
   * So whoever is refused must not even have opened the file that keeps other processes out: a
   * second one, of which the JVM knows who has it, comes before it.
   */
  @Override
  public Optional<Closeable> lock(String name) throws IOException {
    // The directory may have been removed under the running node.
    requireDirectory();
    // An unsuitable volume is reported now, and not as a failed disk at the first write.
    named(DiskWork.of(this::sync));
    Optional<FileChannel> ofThisProcess = lockFile(name + WITHIN_PROCESS);
    if (ofThisProcess.isEmpty()) {
      return Optional.empty();
    }
    Closeable first = ofThisProcess.get();
    Optional<FileChannel> second = Optional.empty();
    try {
      second = lockFile(name);
    } finally {
      if (second.isEmpty()) {
        first.close();
      }
    }
    return second.map(
        channel ->
            () -> {
              try {
                channel.close();
              } finally {
                first.close();
              }
            });
  }

  private Optional<FileChannel> lockFile(String name) throws IOException {
    Path path = path(name);
    if (!Files.exists(path)) {
      named(() -> Files.createFile(path, owner("rw-------")));
    }
    FileChannel channel = named(() -> FileChannel.open(path, StandardOpenOption.WRITE));
    try {
      if (channel.tryLock() != null) {
        return Optional.of(channel);
      }
    } catch (OverlappingFileLockException e) {
      // Another part of this process has it.
    } catch (IOException e) {
      channel.close();
      throw DiskFault.refused("a file lock", e);
    }
    channel.close();
    return Optional.empty();
  }

  private FileAttribute<?>[] owner(String permissions) {
    return DurableFiles.permissions(directory, permissions);
  }

  private Path path(String name) {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")) {
      throw new IllegalArgumentException("not the name of a file in one directory");
    }
    return directory.resolve(name);
  }
}
