package io.novakms.tool;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Reads and makes the files of a tool, and says in words why that fails. */
public final class ToolFiles {
  private static final long MOST_KEY_BYTES = 16_384;

  private ToolFiles() {}

  /**
   * What is in the key file {@code path}.
   *
   * @throws ToolException where it is not there, can't be read, or is too long for a key
   */
  public static byte[] readKey(Path path) {
    return read(path, MOST_KEY_BYTES, "a key");
  }

  /** As {@link #readKey}, of a file that holds {@code what} in {@code mostBytes} at most. */
  public static byte[] read(Path path, long mostBytes, String what) {
    try {
      if (Files.size(path) > mostBytes) {
        throw new ToolException(path + " is too long for " + what);
      }
      return Files.readAllBytes(path);
    } catch (NoSuchFileException e) {
      throw new ToolException(path + " does not exist");
    } catch (IOException e) {
      throw new ToolException(path + " can't be read");
    }
  }

  /**
   * Refuses {@code -} as the name of a new file, because users mean standard output by it.
   *
   * @throws ToolException if {@code path} is {@code -}
   */
  public static void requireFileName(Path path) {
    if (path.toString().equals("-")) {
      throw new ToolException("This file can't be written to standard output (-). Name a new file");
    }
  }

  /**
   * Makes the file {@code path} with {@code text}. Only its owner may read it, where the file
   * system knows owners.
   *
   * @throws ToolException where it already exists and was not changed, or can't be written
   */
  public static void createForOwner(Path path, String text) {
    requireFileName(path);
    boolean posix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
    FileAttribute<?>[] ownerOnly =
        posix
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0];
    try (SeekableByteChannel channel =
        Files.newByteChannel(
            path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ownerOnly)) {
      channel.write(StandardCharsets.UTF_8.encode(text));
    } catch (FileAlreadyExistsException e) {
      throw new ToolException(path + " already exists and was not changed");
    } catch (IOException e) {
      throw new ToolException(path + " can't be written");
    }
  }
}
