package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Directories;
import io.novakms.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to the files of an open journal on a real file system. */
class VanishedJournalTest {
  private final QueuedExecutor threads = new QueuedExecutor(new Random(1));

  @TempDir private Path parent;
  private Path directory;
  private FileDisk disk;
  private Journal journal;

  @BeforeEach
  void open() throws IOException {
    directory = parent.resolve("data");
    disk = new FileDisk(directory);
    journal = Fixtures.open(disk, threads, 1);
    journal.append(Fixtures.APP, Fixtures.value("key", 1, "value"));
    threads.runAll();
    assertThat(journal.hasVanished()).isFalse();
  }

  @AfterEach
  void close() {
    journal.close();
    threads.runAll();
  }

  @Test
  void oneRemovedSegmentIsNoticed() throws IOException {
    Files.delete(firstSegment());

    assertThat(journal.hasVanished()).isTrue();
  }

  @Test
  void segmentThatACopyHasReplacedIsNoticed() throws IOException {
    Path copy = Files.copy(firstSegment(), parent.resolve("copy"));
    Files.move(copy, firstSegment(), StandardCopyOption.REPLACE_EXISTING);

    assertThat(journal.hasVanished()).isTrue();
  }

  @Test
  void removedDirectoryIsNoticedAndCreatedAgain() throws IOException {
    Directories.delete(directory);
    assertThat(journal.hasVanished()).isTrue();

    close();
    journal = Fixtures.open(disk, threads, 2);

    assertThat(firstSegment()).exists();
  }

  private Path firstSegment() throws IOException {
    return directory.resolve(
        disk.list().stream().filter(name -> name.endsWith("01.segment")).findFirst().orElseThrow());
  }
}
