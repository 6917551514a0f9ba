package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that renames a file by itself can forget to sync the content or the directory. */
@Tag("ci")
class FileReplacementTest {
  private static final String RENAME =
      "java\\.(nio\\.file\\.Files\\.(move|createLink)|io\\.File\\.renameTo)\\(.*";

  @Test
  void onlyDurableFilesAndTheJournalsDiskRenameFiles() {
    assertThat(
            Product.WITH_COMMAND.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTarget().getFullName().matches(RENAME))
                .map(access -> access.getOriginOwner().getSimpleName()))
        .containsOnly("DurableFiles", "FileDisk");
  }
}
