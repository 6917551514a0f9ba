package io.novakms.tee;

import io.novakms.journal.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** The file {@code KEYSTORE.journal}, which holds {@link SealedSecrets#journalNote}. */
final class JournalNoteFile {
  private static final int MAX_BYTES = 512;

  private final Path path;

  JournalNoteFile(Path keystore) {
    this.path = keystore.toAbsolutePath().resolveSibling(keystore.getFileName() + ".journal");
  }

  Optional<String> read() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Replaces the file, so that a crash leaves the old line or the new one. */
  void write(String line) throws IOException {
    DurableFiles.replace(path, (line + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
