package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFault;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Sets who may read a new audit file. It is private unless the operator has let a group read the
 * file before it, so that a collector need not run as the user who can read the master secret.
 */
final class AuditFileAccess {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  private AuditFileAccess() {}

  /** Creates {@code file} for its owner alone, unless it exists. Returns whether it is new. */
  static boolean createPrivate(Path file) throws IOException {
    if (Files.exists(file)) {
      return false;
    }
    try {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (UnsupportedOperationException e) {
      Files.createFile(file);
    }
    return true;
  }

  /**
   * Lets the group of {@code model} read {@code file}, if it was given access to the model. Access
   * that all users have comes from a umask, and is not passed on.
   */
  static void inherit(Path file, Path model) {
    try {
      PosixFileAttributes given = Files.readAttributes(model, PosixFileAttributes.class);
      if (given.permissions().contains(PosixFilePermission.GROUP_READ) && !isPublic(model)) {
        PosixFileAttributeView view =
            Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (!view.readAttributes().group().equals(given.group())) {
          view.setGroup(given.group());
        }
        setMode(file, "rw-r-----");
      }
    } catch (UnsupportedOperationException e) {
      // Windows passes on the access rules of the directory.
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "{0} stays private, because it cannot get the group of {1}: {2}. See"
              + " docs/reference/audit.md#let-a-collector-read-the-files",
          file,
          model,
          DiskFault.reason(e));
    }
  }

  /** Makes a file private that all users can read, as a server's log handler may leave it. */
  static void closeToOthers(Path file) {
    if (isPublic(file)) {
      setMode(file, "rw-------");
    }
  }

  static void setMode(Path path, String permissions) {
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    } catch (IOException | UnsupportedOperationException e) {
      // Windows and some volumes have no modes. Their own access rules apply.
    }
  }

  private static boolean isPublic(Path path) {
    try {
      return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
