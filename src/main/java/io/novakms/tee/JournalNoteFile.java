package io.novakms.tee;

import io.novakms.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file beside the keystore that holds one line about the node's journal. */
final class JournalNoteFile {
  private static final int MAX_BYTES = 1 << 20;

  private final Path path;

  JournalNoteFile(Path keystore, String suffix) {
    this.path = keystore.toAbsolutePath().resolveSibling(keystore.getFileName() + suffix);
  }

  Optional<String> read() throws IOException {
    if (DurableFiles.isAbsent(path)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(path)) {
      return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip());
    }
  }

  /** Replaces the file, so that a crash leaves the old line or the new one. */
  void write(String line) throws IOException {
    DurableFiles.replace(path, (line + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
