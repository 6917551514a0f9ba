package io.novakms.cli.setup;

import io.novakms.disk.DiskFault;
import io.novakms.disk.DurableFiles;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** Directories for new keys, which never replace existing ones. */
final class NewDirectory {
  private NewDirectory() {}

  /**
   * Checks that {@code directory} is absent or empty.
   *
   * @throws ToolException if it is not
   */
  static void requireUnused(Path directory) {
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
        throw new ToolException(
            directory + " is not empty, and may hold keys. Nothing was written");
      }
    } catch (IOException e) {
      throw new ToolException(directory + " is not a directory that can be read");
    }
  }

  /** Creates {@code directory}, and closes it to other users if the file system can. */
  static void create(Path directory) {
    try {
      DurableFiles.createDirectories(directory);
      PosixFileAttributeView view =
          Files.getFileAttributeView(directory, PosixFileAttributeView.class);
      if (view != null) {
        view.setPermissions(PosixFilePermissions.fromString("rwx------"));
      }
    } catch (IOException e) {
      throw new ToolException(
          "%s can't be created and made private: %s. Check its parent's permissions"
              .formatted(directory, DiskFault.reason(e)));
    }
  }

  /** Like {@link #create}, but refuses a volume on which a node could not keep its keys. */
  static void createForNode(Path directory) {
    create(directory);
    try {
      DurableFiles.syncDirectory(directory);
    } catch (IOException e) {
      throw new ToolException(directory + " can't hold a node: " + DiskFault.reason(e));
    }
  }
}
