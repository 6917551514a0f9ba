package io.novakms.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Examines files without taking a failure for absence. {@code Files.exists}, {@code
 * Files.isRegularFile} and {@code File.length} report a file as missing if the disk fails.
 */
public final class Presence {
  private Presence() {}

  /**
   * Returns the file's attributes; empty only if the system says that it does not exist.
   *
   * @throws IOException if the file can't be examined
   */
  public static Optional<BasicFileAttributes> of(Path file, LinkOption... links)
      throws IOException {
    try {
      return Optional.of(Files.readAttributes(file, BasicFileAttributes.class, links));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns false only if the file is known to be missing, or not to be a regular file. A caller
   * that goes on to read a file that can't be examined gets its content, or the disk's error.
   */
  public static boolean mayBeFile(Path file, LinkOption... links) {
    try {
      return of(file, links).filter(BasicFileAttributes::isRegularFile).isPresent();
    } catch (IOException e) {
      return true;
    }
  }
}
