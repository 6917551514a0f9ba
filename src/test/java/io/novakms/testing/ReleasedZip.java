package io.novakms.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the directories that earlier releases wrote. */
public final class ReleasedZip {
  private ReleasedZip() {}

  /** Unpacks {@code released/directories/NAME} into {@code directory}. */
  public static void unpack(String name, Path directory) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(
            ReleasedZip.class.getResourceAsStream("/released/directories/" + name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }
}
