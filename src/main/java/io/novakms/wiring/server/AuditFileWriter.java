package io.novakms.wiring.server;

import io.novakms.journal.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.logging.ErrorManager;
import java.util.logging.FileHandler;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Writes the newest audit file through a {@link FileHandler}, which locks and rotates the files.
 * Adds what that class lacks: it reports failures, keeps the file private, and begins on a new
 * line. After a failure it must be closed and replaced. Not thread-safe.
 */
final class AuditFileWriter {
  private final AuditFiles files;
  private final FileHandler handler;
  private final Object fileKey;
  private OutputStream stream;
  private Exception failure;
  private String lineBreak;
  private long size;

  /**
   * Opens the newest file at its end, or rotates the files and begins a new one.
   *
   * @throws IOException if it can't be opened, or another writer has it
   */
  AuditFileWriter(AuditFiles files, boolean rotates) throws IOException {
    this.files = files;
    if (!Files.isDirectory(files.directory())) {
      DurableFiles.createDirectories(files.directory());
      restrict(files.directory(), "rwx------");
    }
    if (!Files.isWritable(files.directory())) {
      // The handler would fail to rename the full file, and then truncate it.
      throw new AccessDeniedException(files.directory().toString());
    }
    // If the files are locked, the handler silently takes another name.
    Path otherLock = files.withSuffix(".0.1.lck");
    Files.deleteIfExists(otherLock);
    String pattern = files.base().toString().replace("%", "%%") + ".%g";
    this.handler =
        new FileHandler(pattern, 0, AuditFiles.COUNT, !rotates) {
          @Override
          protected synchronized void setOutputStream(OutputStream out) {
            super.setOutputStream(out);
            stream = out;
          }
        };
    try {
      configure();
      if (Files.exists(otherLock)) {
        deleteIfEmpty(files.withSuffix(".0.1"));
        throw new IOException("another node, or a log handler of this server, has locked the file");
      }
      if (stream == null) {
        throw new IOException("no new file can be created");
      }
      restrict(files.newest(), "rw-------");
      restrict(files.withSuffix(".0.lck"), "rw-------");
      fileKey = keyOfNewest();
      size = Files.size(files.newest());
      lineBreak = files.endsWithinLine() ? "\n" : "";
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Hands {@code text} to the operating system, where it survives the end of this process. */
  void write(String text) throws IOException {
    handler.publish(new LogRecord(Level.INFO, lineBreak + text));
    size += lineBreak.length() + text.length();
    lineBreak = "";
    if (failure != null) {
      throw failure instanceof IOException known ? known : new IOException(failure);
    }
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
    handler.close();
    try {
      // The handler leaves the file open if it can't flush.
      if (stream != null) {
        stream.close();
      }
    } catch (IOException e) {
      // The write that left these bytes behind has already failed.
    }
  }

  /** Overrides whatever the server's logging configures for all handlers of this class. */
  private void configure() throws IOException {
    handler.setErrorManager(
        new ErrorManager() {
          @Override
          public void error(String message, Exception cause, int code) {
            failure = cause == null ? new IOException(message) : cause;
          }
        });
    handler.setFormatter(
        new Formatter() {
          @Override
          public String format(LogRecord record) {
            return record.getMessage();
          }
        });
    handler.setLevel(Level.ALL);
    handler.setFilter(null);
    handler.setEncoding("UTF-8");
  }

  private Object keyOfNewest() throws IOException {
    return Files.readAttributes(files.newest(), BasicFileAttributes.class).fileKey();
  }

  private static void deleteIfEmpty(Path file) throws IOException {
    if (Files.size(file) == 0) {
      Files.delete(file);
    }
  }

  private static void restrict(Path path, String permissions) {
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    } catch (IOException | UnsupportedOperationException e) {
      // Windows and some volumes have no modes. Their own access rules apply.
    }
  }
}
