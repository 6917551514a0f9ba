package io.novakms.acceptance;

import io.novakms.devnet.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Chooses where the servers under test are installed. {@code configure.sh} refuses paths with
 * spaces or accents, because the servers' own tools would misread them. In a clone with such a
 * path, the directories under {@code target/acceptance} are links into the temporary directory.
 */
final class ServerDirectories {
  private static final String PLAIN_PATH = "[A-Za-z0-9._/-]+";

  private ServerDirectories() {}

  /** Returns an empty directory with a plain path, which is {@code wanted} or linked from there. */
  static Path fresh(Path wanted) {
    Path directory = wanted.toAbsolutePath();
    try {
      if (Files.isSymbolicLink(directory)) {
        Directories.delete(Files.readSymbolicLink(directory));
        Files.delete(directory);
      }
      Directories.delete(directory);
      if (directory.toString().matches(PLAIN_PATH)) {
        return Directories.make(directory);
      }
      Path plain = Files.createTempDirectory("nova-kms-acceptance");
      Directories.make(directory.getParent());
      Files.createSymbolicLink(directory, plain);
      return plain;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
