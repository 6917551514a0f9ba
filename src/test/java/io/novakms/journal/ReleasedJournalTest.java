package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.DiskFile;
import io.novakms.disk.FileDisk;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a release wrote opens, whole, and what is written today opens there: it is the same. */
class ReleasedJournalTest {
  private static final Path RELEASED = Path.of("src/test/resources/released");

  @TempDir private Path directory;
  @TempDir private Path scratch;

  @Test
  void journalThatWasClosedOpens() throws IOException {
    Path copy = copyOf("journal-closed");

    assertThat(read(copy, 0)).isEqualTo(records(ReleasedJournal.closed(directory, scratch)));
  }

  @Test
  void tornJournalOpensUpToWhatWasAnswered() throws IOException {
    Path copy = copyOf("journal-torn");

    assertThat(read(copy, 1)).isEqualTo(records(ReleasedJournal.torn(directory, scratch)));
  }

  @Test
  void backupIsRead() throws IOException {
    Map<String, DataRecord> found = new TreeMap<>();
    DiskFile file = new FileDisk(copyOf("backup")).open(ReleasedJournal.BACKUP);
    try (BackupFile backup =
        BackupFile.open(ReleasedJournal.BACKUP, file, Fixtures.SECRET, false)) {
      backup.read(change -> found.put(place(change), change.record()));
    }

    assertThat(found).isEqualTo(records(ReleasedJournal.backup(directory)));
  }

  /** Another format needs a higher version, and a test that the former one is still read. */
  @Test
  void sameBytesAreWrittenToday() throws IOException {
    ReleasedJournal.closed(directory, Files.createTempDirectory(scratch, "one"));
    assertSameFiles(RELEASED.resolve("journal-closed"), directory);
    Path torn = Files.createDirectory(scratch.resolve("torn"));
    ReleasedJournal.torn(torn, Files.createTempDirectory(scratch, "two"));
    assertSameFiles(RELEASED.resolve("journal-torn"), torn);
    Path backup = Files.createDirectory(scratch.resolve("backup"));
    ReleasedJournal.backup(backup);
    assertSameFiles(RELEASED.resolve("backup"), backup);
  }

  private static void assertSameFiles(Path released, Path today) throws IOException {
    for (Path file : files(released)) {
      assertThat(today.resolve(file.getFileName())).hasSameBinaryContentAs(file);
    }
    assertThat(files(today)).hasSameSizeAs(files(released));
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> !file.getFileName().toString().startsWith("lock")).toList();
    }
  }

  private Path copyOf(String name) throws IOException {
    Path copy = Files.createDirectory(scratch.resolve("copy"));
    for (Path file : files(RELEASED.resolve(name))) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  /** The records of a journal, and the incarnation that wrote to it last. */
  private static Map<String, DataRecord> read(Path files, int torn) throws IOException {
    Map<String, DataRecord> found = new TreeMap<>();
    List<Change> all = new ArrayList<>();
    Journal journal =
        Journal.open(
            Fixtures.setup(new FileDisk(files), Runnable::run, 9),
            Fixtures.WALLET,
            Fixtures.SECRET,
            all::add);
    all.forEach(change -> found.merge(place(change), change.record(), Fixtures::later));
    assertThat(Long.signum(journal.status().tornBytes())).isEqualTo(torn);
    assertThat(journal.isWhole()).isEqualTo(torn == 0);
    int last = torn == 0 ? ReleasedJournal.INCARNATIONS.size() - 1 : 0;
    assertThat(journal.formerIncarnation()).contains(ReleasedJournal.INCARNATIONS.get(last));
    assertThat(journal.close()).isCompleted();
    return found;
  }

  private static Map<String, DataRecord> records(ReleasedJournal written) {
    Map<String, DataRecord> records = new TreeMap<>();
    written.held().forEach((place, change) -> records.put(place, change.record()));
    return records;
  }

  private static String place(Change change) {
    return change.app() + "/" + change.record().key();
  }
}
