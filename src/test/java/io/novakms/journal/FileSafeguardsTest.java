package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.disk.Disk;
import io.novakms.disk.DiskFile;
import io.novakms.disk.DurableFiles;
import io.novakms.disk.FileDisk;
import io.novakms.disk.SmallFile;
import io.novakms.disk.SystemCalls;
import io.novakms.disk.TestFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What single files sync, keep and delete. */
@DisabledOnOs(OS.WINDOWS)
class FileSafeguardsTest {
  private static final byte[] CONTENT = {1, 2, 3};

  @TempDir private Path directory;

  @Test
  void everyWayOfWritingSyncsTheContentAndThenTheDirectory() throws IOException {
    Path note = directory.resolve("note");
    Path events = directory.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      DurableFiles.create(note, CONTENT);
      DurableFiles.replace(note, CONTENT);
      DurableFiles.replaceOnAnyVolume(note, CONTENT);
      DurableFiles.overwriteOnAnyVolume(note, CONTENT);
      DurableFiles.createOnAnyVolume(directory.resolve("other"), DurableFiles.contentOf(CONTENT));
      new SmallFile(new FileDisk(directory), "small").write(CONTENT);
      // Syncs the new directory's name, and then tries whether the volume can sync at all.
      new FileDisk(directory.resolve("data")).lock("lock").orElseThrow().close();
      recording.dump(events);
    }

    List<String> synced =
        RecordingFile.readAllEvents(events).stream()
            .filter(event -> event.getBoolean("metaData"))
            .sorted(Comparator.comparing(RecordedEvent::getStartTime))
            .map(event -> Path.of(event.getString("path")))
            .filter(path -> path.startsWith(directory))
            .map(path -> Files.isDirectory(path) ? "directory" : "content")
            .toList();
    assertThat(String.join(" ", synced))
        .isEqualTo("content directory ".repeat(6) + "directory directory");
  }

  @Test
  void recordIsAcknowledgedAfterExactlyOneRealSync() throws IOException {
    Disk disk = TestFiles.of(Optional.of(new FileDisk(directory))).journalDirectory().orElseThrow();
    Journal journal = Fixtures.open(disk, Runnable::run, 1);
    journal.append(Fixtures.APP, Fixtures.value("key", 1, "begins the segment"));

    List<String> calls =
        SystemCalls.during(
            directory,
            () ->
                assertThat(journal.append(Fixtures.APP, Fixtures.value("key", 2, "a")))
                    .isCompleted());

    journal.close();
    assertThat(calls).containsOnlyOnce("sync").endsWith("sync");
  }

  @Test
  void failedDirectorySyncIsNotTakenForAnUnsupportedOne() throws IOException {
    DurableFiles.createDirectories(directory.resolve("synced"));

    // An interrupt makes the fsync fail on any volume.
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> DurableFiles.createDirectories(directory.resolve("unsynced")))
          .hasMessageContaining("fsync of a directory failed");
    } finally {
      Thread.interrupted();
    }
  }

  @Test
  void closedFileReleasesItsDescriptor() throws IOException {
    DiskFile file = new FileDisk(directory).create("note", 1);

    file.close();

    assertThatThrownBy(file::size).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void deletedSegmentIsNoticedBehindOneThatIsAlreadyClosed() throws IOException {
    FileDisk disk = new FileDisk(directory);
    Journal journal = Fixtures.open(disk, Runnable::run, 1);
    journal.append(Fixtures.APP, Fixtures.value("key", 1, "x".repeat(400)));
    journal.append(Fixtures.APP, Fixtures.value("key", 2, "x".repeat(400)));
    assertThat(journal.hasVanished()).isFalse();

    disk.delete(
        disk.list().stream().filter(name -> name.endsWith("02.segment")).findAny().orElseThrow());

    assertThat(journal.hasVanished()).isTrue();
    journal.close();
  }

  @Test
  void overwrittenFileKeepsNothingOfItsLongerContent() throws IOException {
    Path note = Files.write(directory.resolve("note"), new byte[9]);

    DurableFiles.overwriteOnAnyVolume(note, CONTENT);

    assertThat(note).hasBinaryContent(CONTENT);
  }

  @Test
  void takenNameIsRefusedBeforeTheContentIsProduced() throws IOException {
    Path note = Files.write(directory.resolve("note"), CONTENT);
    List<Object> drafts = new ArrayList<>();

    assertThatThrownBy(() -> DurableFiles.createOnAnyVolume(note, drafts::add))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(drafts).isEmpty();
  }

  @Test
  void failedReplacementLeavesNoDraft() throws IOException {
    Path taken = Files.createDirectory(directory.resolve("taken"));

    assertThatThrownBy(() -> DurableFiles.replace(taken, CONTENT)).isInstanceOf(IOException.class);
    assertThat(directory.toFile().list()).containsExactly("taken");
  }

  @Test
  void onlyAbandonedDraftsAreDeleted() throws IOException {
    Files.write(directory.resolve("nova-kms1.part"), CONTENT);
    Files.setLastModifiedTime(
        Files.createFile(directory.resolve("nova-kms2.part")), FileTime.fromMillis(0));
    Files.createFile(directory.resolve("nova-kms3.part"));
    Files.createSymbolicLink(
        directory.resolve("nova-kms4.part"), Files.write(directory.resolve("video.part"), CONTENT));

    DurableFiles.createOnAnyVolume(
        directory.resolve("running"),
        draft -> {
          draft.write(CONTENT);
          DurableFiles.deleteAbandonedDrafts(directory, Instant.ofEpochSecond(60));
          return null;
        });

    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("nova-kms3.part", "nova-kms4.part", "video.part", "running");
  }

  @Test
  void refusedLockCanBeTakenOnceItsHolderHasEnded() throws IOException {
    FileDisk disk = new FileDisk(directory);
    try (FileChannel holder =
        FileChannel.open(Files.createFile(directory.resolve("lock")), StandardOpenOption.WRITE)) {
      holder.lock();
      assertThat(disk.lock("lock")).isEmpty();
    }

    try (Closeable lock = disk.lock("lock").orElse(null)) {
      assertThat(lock).isNotNull();
    }
  }

  @Test
  void smallFileIsReadWithinALimitAndDeletedDurably() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    DiskWatch watched = disk.watch();
    SmallFile file = new SmallFile(disk, "note");
    file.write(CONTENT);
    assertThat(file.read(2).orElseThrow()).containsExactly(1, 2);
    assertThat(file.isMissing()).isFalse();
    watched.take("");

    file.delete();
    file.delete();

    assertThat(watched.take("(delete|sync) .*")).containsExactly("delete note", "sync .");
    assertThat(file.read(2)).isEmpty();
    assertThat(file.isMissing()).isTrue();
  }

  @Test
  void smallFileOnAFailingDiskIsNotKnownToBeMissing() {
    SimulatedDisk disk = new SimulatedDisk();
    DiskWatch watched = disk.watch();
    watched.fail("list .", new IOException());

    assertThat(new SmallFile(disk, "note").isMissing()).isFalse();
  }
}
