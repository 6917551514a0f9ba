package io.novakms.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.novakms.testing.Jvm;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurableFilesTest {
  private static final byte[] OLD = {1, 2, 3};
  private static final byte[] NEW = {4};

  @TempDir private Path directory;

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void replacedFileHasOnlyTheNewContentAndIsPrivate() throws IOException {
    Path file = Files.write(directory.resolve("note"), OLD);

    DurableFiles.replace(file, NEW);

    assertThat(file).hasBinaryContent(NEW);
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(directory.toFile().list()).containsExactly("note");
  }

  @Test
  void createKeepsAFileThatAppearedMeanwhile() {
    Path file = directory.resolve("note");

    assertThatThrownBy(() -> DurableFiles.createOnAnyVolume(file, draft -> Files.write(file, OLD)))
        .isInstanceOf(FileAlreadyExistsException.class);

    assertThat(file).hasBinaryContent(OLD);
    assertThat(directory.toFile().list()).containsExactly("note");
  }

  @Test
  void createRefusesATakenNameBeforeItAsksForTheContent() throws IOException {
    Path file = Files.write(directory.resolve("note"), OLD);

    assertThatThrownBy(() -> DurableFiles.createOnAnyVolume(file, draft -> fail("it was asked")))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void failedWriteLeavesNoFile() {
    DurableFiles.Content<Void> failing =
        draft -> {
          draft.write(NEW);
          throw new IOException("disk full");
        };

    assertThatThrownBy(() -> DurableFiles.createOnAnyVolume(directory.resolve("note"), failing))
        .hasMessage("disk full");

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void anotherProcessLeavesADraftThatIsBeingWritten() throws IOException {
    Path file = directory.resolve("note");
    Files.write(directory.resolve("nova-kms1.part"), OLD);

    DurableFiles.createOnAnyVolume(
        file,
        draft -> {
          draft.write(NEW);
          assertThatCode(() -> Jvm.output(List.of(), CleanerMain.class, directory))
              .doesNotThrowAnyException();
          return null;
        });

    assertThat(directory.toFile().list()).containsExactly("note");
  }

  /** A process that deletes the abandoned drafts of a directory. */
  static final class CleanerMain {
    private CleanerMain() {}

    public static void main(String[] args) {
      DurableFiles.deleteAbandonedDrafts(Path.of(args[0]), Instant.MAX);
    }
  }

  @ParameterizedTest
  @CsvSource({"ab, probably full", "aXc, differs from what was written"})
  void fileThatTheVolumeDidNotKeepIsNotCreated(String kept, String cause, @TempDir Path volume) {
    DurableFiles.Content<Path> lossy =
        file -> {
          file.write(new byte[] {'a', 'b', 'c'});
          return Files.writeString(volume.toFile().listFiles()[0].toPath(), kept);
        };

    assertThatIOException()
        .isThrownBy(() -> DurableFiles.createOnAnyVolume(volume.resolve("backup"), lossy))
        .withMessageContaining(cause);
    assertThat(volume).isEmptyDirectory();
  }
}
