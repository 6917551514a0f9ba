package io.novakms.cli.node;

import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Saves a file that must survive a crash, and must not replace another file. */
final class NewFile {
  private NewFile() {}

  /** Writes a file's content, and returns a result. */
  interface Content<T> {
    T writeTo(OutputStream file) throws IOException;
  }

  /**
   * Creates {@code target}. It gets its name only when it is complete and synced, so a failure
   * leaves no partial file. {@code content} is not called if the name is taken, or the directory
   * can't be written.
   *
   * @throws ToolException if the file exists or can't be written
   */
  static <T> T save(Path target, Content<T> content) {
    ToolFiles.requireFileName(target);
    Path directory = target.toAbsolutePath().getParent();
    try {
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        throw new FileAlreadyExistsException(target.toString());
      }
      Path partial = Files.createTempFile(directory, "nova-kms", ".part");
      partial.toFile().deleteOnExit();
      try {
        T result = write(partial, content);
        rename(partial, target);
        sync(directory);
        return result;
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (FileAlreadyExistsException e) {
      throw new ToolException(target + " already exists. Name a new file");
    } catch (IOException e) {
      throw new ToolException(
          target
              + " cannot be written. Check that its directory exists, is writable and has space");
    }
  }

  private static <T> T write(Path path, Content<T> content) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      T result = content.writeTo(Channels.newOutputStream(file));
      file.force(true);
      return result;
    }
  }

  /** Unlike a move, a link fails atomically if another process has just taken the name. */
  private static void rename(Path partial, Path target) throws IOException {
    try {
      Files.createLink(target, partial);
    } catch (UnsupportedOperationException | FileSystemException e) {
      // Some file systems, such as FAT, have no links. The move also fails if the name is taken.
      Files.move(partial, target);
    }
  }

  /** Windows can't open a directory, and does not need to. */
  private static void sync(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }
}
