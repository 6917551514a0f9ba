package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.disk.FileDisk;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A journal that a starting node could not see is still there afterwards. */
class UnexaminedJournalTest {
  private final QueuedExecutor threads = new QueuedExecutor(new Random(1));

  @TempDir private Path data;
  @TempDir private Path hidden;
  private List<String> segments;

  @BeforeEach
  void hideAJournal() throws IOException {
    Journal journal = Fixtures.open(new FileDisk(hidden), threads, 1);
    journal.append(Fixtures.APP, Fixtures.value("precious", 1, "acknowledged"));
    threads.runAll();
    close(journal);
    segments = new FileDisk(hidden).list().stream().filter(n -> n.endsWith(".segment")).toList();
  }

  @Test
  void journalWhoseFilesCannotBeExaminedDoesNotOpenAsAnEmptyOne() throws IOException {
    for (String name : segments) {
      // A link to itself makes stat fail.
      Files.createSymbolicLink(data.resolve(name), Path.of(name));
    }

    assertThatThrownBy(() -> Fixtures.open(new FileDisk(data), threads, 2))
        .isInstanceOfSatisfying(
            JournalException.class,
            e -> assertThat(e.problem()).isEqualTo(JournalException.Problem.UNREADABLE));
    threads.runAll();
    assertThat(segments).isNotEmpty().allMatch(name -> Files.isSymbolicLink(data.resolve(name)));
  }

  @Test
  void firstSegmentDoesNotReplaceAFileThatAppearedAfterTheLoading() throws IOException {
    JournalSetup setup = Fixtures.setup(new FileDisk(data), threads, 2);
    SegmentFiles files = new SegmentFiles(setup, Fixtures.WALLET, Fixtures.SECRET);
    assertThat(files.numbers()).isEmpty();
    for (String name : segments) {
      Files.copy(hidden.resolve(name), data.resolve(name));
    }

    assertThatThrownBy(() -> files.create(1)).isInstanceOf(IOException.class);

    List<DataRecord> loaded = new ArrayList<>();
    close(Fixtures.open(Fixtures.setup(new FileDisk(data), threads, 3), loaded::add));
    assertThat(loaded).extracting(DataRecord::key).containsExactly("precious");
  }

  private void close(Journal journal) {
    journal.close();
    threads.runAll();
  }
}
