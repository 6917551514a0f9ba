package io.novakms.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.FileDisk;
import io.novakms.secret.TestGenerations;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The journal format that only a rotated cluster writes. {@link ReleasedJournalTest} has the other.
 */
class RotatedFormatTest {

  private static final Path FIXTURE = Path.of("src/test/resources/released/journal-rotated");
  private static final MasterSecret SECRET = TestGenerations.secret(1);
  private static final IncarnationMark INCARNATION =
      new IncarnationMark(Fixtures.NOW_MS, true, Map.of(Fixtures.wallet(2), 7L), Fixtures.NOW_MS);
  private static final List<DataRecord> RECORDS =
      List.of(Fixtures.value("kept", 1, "a value"), Fixtures.tombstone("deleted", 2));

  @TempDir private Path directory;

  @Test
  void fixtureOpensWithItsCompletionMark() throws IOException {
    for (Path file : segments(FIXTURE)) {
      Files.copy(file, directory.resolve(file.getFileName()));
    }
    List<DataRecord> read = new ArrayList<>();

    Journal journal = open(directory, read);

    assertThat(read).isEqualTo(RECORDS);
    assertThat(journal.isRewritten()).isTrue();
    assertThat(journal.formerIncarnation()).contains(INCARNATION);
    assertThat(journal.close()).isCompleted();
  }

  @Test
  void sameBytesAreWrittenTodayInFormatTwo() throws IOException {
    write(directory);

    assertThat(segments(directory)).isNotEmpty().hasSameSizeAs(segments(FIXTURE));
    for (Path file : segments(FIXTURE)) {
      assertThat(directory.resolve(file.getFileName())).hasSameBinaryContentAs(file);
      assertThat(Files.readAllBytes(file)).startsWith("NovaKMSj\0\2".getBytes(US_ASCII));
    }
  }

  private static void write(Path directory) throws IOException {
    Journal journal = open(directory, new ArrayList<>());
    journal.append(INCARNATION);
    RECORDS.forEach(record -> journal.append(Fixtures.APP, record));
    journal.markRewritten();
    journal.close();
  }

  private static Journal open(Path directory, List<DataRecord> read) throws IOException {
    JournalSetup setup = Fixtures.setup(new FileDisk(directory), Runnable::run, 1);
    return Journal.open(setup, Fixtures.WALLET, SECRET, change -> read.add(change.record()));
  }

  private static List<Path> segments(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".segment")).toList();
    }
  }
}
