package io.novakms.tool;

import static io.novakms.tool.Checks.require;

import io.novakms.config.TextFile;
import io.novakms.config.TextFile.EncodingException;
import io.novakms.disk.DiskFault;
import io.novakms.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalInt;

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
      require(Files.size(path) <= mostBytes, path + " is too long for " + what);
      return Files.readAllBytes(path);
    } catch (NoSuchFileException e) {
      throw new ToolException(path + " does not exist");
    } catch (IOException e) {
      throw new ToolException(path + " can't be read");
    }
  }

  /** As {@link #readKey}, for a key that is text. */
  public static String readKeyText(Path path) {
    return text(path, readKey(path));
  }

  /** As {@link #read}, for a text file. */
  public static String readText(Path path, long maxBytes, String what) {
    return text(path, read(path, maxBytes, what));
  }

  /**
   * Returns the {@linkplain TextFile#decode text} in {@code content}.
   *
   * @throws ToolException with the name of the {@code file} and the line, if it is not text
   */
  public static String text(Object file, byte[] content) {
    try {
      return TextFile.decode(content);
    } catch (EncodingException e) {
      throw new ToolException(e.messageFor(file));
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
   * system knows owners. It is complete and synced when this method returns.
   *
   * @throws ToolException where it already exists and was not changed, or can't be written
   */
  public static void createForOwner(Path path, String text) {
    createForOwner(path, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Like {@link #createForOwner(Path, String)}, for binary content. */
  public static void createForOwner(Path path, byte[] content) {
    requireFileName(path);
    try {
      DurableFiles.createOnAnyVolume(path, DurableFiles.contentOf(content));
    } catch (FileAlreadyExistsException e) {
      throw new ToolException(path + " already exists and was not changed");
    } catch (IOException e) {
      throw new ToolException(unwritable(path, e));
    }
  }

  /** Returns the bits {@code S_IFMT} of the file's POSIX mode; empty if they can't be read. */
  public static OptionalInt typeOf(Path path) {
    try {
      return OptionalInt.of((int) Files.getAttribute(path, "unix:mode") & 0xf000);
    } catch (IOException | UnsupportedOperationException e) {
      return OptionalInt.empty();
    }
  }

  /** Returns a message that names {@code path} and the system's reason for {@code failure}. */
  public static String unwritable(Path path, IOException failure) {
    return path + " can't be written: " + DiskFault.reason(failure);
  }
}
