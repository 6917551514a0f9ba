package io.novakms.cli.node;

import io.novakms.disk.DiskFault;
import io.novakms.disk.DurableFiles;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Instant;

/** Saves a file that must survive a crash, and reports failures in words for the user. */
final class NewFile {
  private NewFile() {}

  /**
   * Creates {@code target}. It gets its name only when it is complete and synced, so a failure
   * leaves no partial file, and those of killed commands are deleted first. {@code content} is not
   * called if the name is taken, or the directory can't be written.
   *
   * @throws ToolException if the file exists or can't be written
   */
  static <T> T save(Path target, DurableFiles.Content<T> content) {
    ToolFiles.requireFileName(target);
    DurableFiles.deleteAbandonedDrafts(
        target.toAbsolutePath().getParent(), Instant.now().minusSeconds(60));
    try {
      return DurableFiles.createOnAnyVolume(target, content);
    } catch (FileAlreadyExistsException e) {
      throw new ToolException(target + " already exists. Name a new file");
    } catch (IOException e) {
      throw unwritable(target, e);
    }
  }

  /**
   * Creates or replaces {@code target} in one step.
   *
   * @throws ToolException if it can't be written
   */
  static void replace(Path target, byte[] content) {
    try {
      DurableFiles.replaceOnAnyVolume(target, content);
    } catch (IOException e) {
      throw unwritable(target, e);
    }
  }

  private static ToolException unwritable(Path target, IOException failure) {
    return new ToolException(
        target
            + " cannot be written: "
            + DiskFault.reason(failure)
            + ". Check that its directory exists, is writable and has space");
  }
}
