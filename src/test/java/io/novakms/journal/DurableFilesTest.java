package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  private static final byte[] OLD = {1, 2, 3};
  private static final byte[] NEW = {4};

  @TempDir private Path directory;

  @Test
  @Tag("ci")
  @DisabledOnOs(OS.WINDOWS)
  void syncsTheContentAndThenTheDirectory() throws IOException {
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      DurableFiles.create(directory.resolve("note"), OLD);
      DurableFiles.replace(directory.resolve("note"), NEW);
      recording.dump(events);
    }

    assertThat(
            RecordingFile.readAllEvents(events).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .filter(path -> path.startsWith(directory))
                .map(path -> path.equals(directory) ? "directory" : "content"))
        .containsExactly("content", "directory", "content", "directory");
  }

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
}
