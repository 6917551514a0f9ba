package io.novakms.wiring.server;

import io.novakms.disk.DurableFiles;
import io.novakms.disk.Presence;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Appends to the newest audit file, and rotates the files. It takes the same lock as a {@link
 * java.util.logging.FileHandler}, which release 1.8.0 and Payara Server use. After a failure it
 * must be closed and replaced. Not thread-safe.
 */
final class AuditFileWriter {
  private final AuditFiles files;
  private final Path lockFile;
  private final FileChannel lock;
  private OutputStream stream = OutputStream.nullOutputStream();
  private Object fileKey;
  private boolean isWithinLine;
  private long size;

  /**
   * Opens the newest file at its end.
   *
   * @throws IOException if it can't be opened, or another writer has it
   */
  AuditFileWriter(AuditFiles files) throws IOException {
    this.files = files;
    if (!Files.isDirectory(files.directory())) {
      DurableFiles.createDirectories(files.directory());
      AuditFileAccess.setMode(files.directory(), "rwx------");
    }
    this.lockFile = files.withSuffix(".0.lck");
    AuditFileAccess.createPrivate(lockFile);
    this.lock = FileChannel.open(lockFile, StandardOpenOption.WRITE);
    if (!tryLock()) {
      lock.close();
      throw new IOException("another node, or a log handler of this server, has locked the file");
    }
    try {
      openNewest();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Hands {@code text} to the operating system, where it survives the end of this process. */
  void write(String text) throws IOException {
    byte[] bytes = (isWithinLine ? "\n" + text : text).getBytes(StandardCharsets.UTF_8);
    stream.write(bytes);
    size += bytes.length;
    isWithinLine = false;
  }

  /**
   * Begins a new file. Only the files below the first free number move, so a rotation that keeps
   * failing halfway deletes at most one.
   */
  void rotate() throws IOException {
    stream.close();
    int free = 0;
    while (free < AuditFiles.COUNT - 1 && Presence.of(files.numbered(free)).isPresent()) {
      free++;
    }
    for (int number = free; number > 0; number--) {
      Files.move(
          files.numbered(number - 1), files.numbered(number), StandardCopyOption.ATOMIC_MOVE);
    }
    openNewest();
  }

  /** Returns the length of the file. */
  long size() {
    return size;
  }

  /** Returns false if another program has deleted or moved the open file. */
  boolean isInPlace() throws IOException {
    return Files.exists(files.newest()) && Objects.equals(fileKey, keyOfNewest());
  }

  void close() {
    try (lock) {
      stream.close();
      Files.deleteIfExists(lockFile);
    } catch (IOException e) {
      // Nothing is buffered, and the next writer can use a lock file that stays.
    }
  }

  private boolean tryLock() {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    } catch (IOException e) {
      // The file system has no locks.
      return true;
    }
  }

  private void openNewest() throws IOException {
    Path model = files.existing().stream().findFirst().orElse(files.directory());
    if (AuditFileAccess.createPrivate(files.newest())) {
      AuditFileAccess.inherit(files.newest(), model);
    }
    AuditFileAccess.closeToOthers(files.newest());
    stream = Files.newOutputStream(files.newest(), StandardOpenOption.APPEND);
    fileKey = keyOfNewest();
    size = Files.size(files.newest());
    isWithinLine = files.endsWithinLine();
  }

  private Object keyOfNewest() throws IOException {
    return Files.readAttributes(files.newest(), BasicFileAttributes.class).fileKey();
  }
}
