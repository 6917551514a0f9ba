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
  void onlyDurableFilesTheJournalsDiskAndAuditRotationRenameFiles() {
    // Audit files are never synced, and their names do not matter to a reader.
    assertThat(
            Product.WITH_COMMAND.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTarget().getFullName().matches(RENAME))
                .map(access -> access.getOriginOwner().getSimpleName()))
        .containsOnly("DurableFiles", "FileDisk", "AuditFileWriter");
  }

  @Test
  void onlyDraftsAndFilesThatAreSetAsideAreRenamedInTheDataDirectory() {
    assertThat(
            Product.WITH_COMMAND.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTarget().getFullName().contains(".Disk.rename("))
                .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "")))
        .containsOnly("Draft", "MeasuredDisk", "FormerFiles");
  }
}
