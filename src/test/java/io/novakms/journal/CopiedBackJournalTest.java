package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.FileDisk;
import io.novakms.store.DataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator copies segments over those of a running node, in place, as {@code cp} does. */
class CopiedBackJournalTest {
  private final QueuedExecutor threads = new QueuedExecutor(new Random(1));

  @TempDir private Path oldDisk;
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({"3,true,false", "3,true,true", "3,false,false", "20,true,false", "20,false,true"})
  void copiedJournalSurvivesTheNodesWritesAndItsShutdown(
      int records, boolean wasSealed, boolean writesAgain) throws IOException {
    Journal lost = filled(oldDisk, records);
    Map<String, byte[]> unsealed = segments(oldDisk);
    close(lost);
    Map<String, byte[]> copy = wasSealed ? segments(oldDisk) : unsealed;
    Journal waiting = filled(data, 1);

    copyBack(copy);
    if (writesAgain) {
      assertThat(append(waiting, "late")).isCompletedExceptionally();
    }
    close(waiting);

    assertThat(segments(data)).containsAllEntriesOf(copy);
    List<DataRecord> loaded = new ArrayList<>();
    close(Fixtures.open(Fixtures.setup(new FileDisk(data), threads, 0), loaded::add));
    assertThat(loaded).hasSize(records);
  }

  @Test
  void earlierCopyOfTheSameSegmentIsNoticedAndTakesNoWrite() throws IOException {
    Journal journal = filled(data, 1);
    Map<String, byte[]> earlier = segments(data);
    append(journal, "acknowledged");
    assertThat(journal.hasVanished()).isFalse();

    copyBack(earlier);

    assertThat(journal.hasVanished()).isTrue();
    assertThat(append(journal, "after the gap")).isCompletedExceptionally();
    close(journal);
  }

  @Test
  void growingJournalDoesNotReplaceACopiedSegmentWithAHigherNumber() throws IOException {
    close(filled(oldDisk, 20));
    Journal waiting = filled(data, 1);
    Map<String, byte[]> higher = segments(oldDisk);
    higher.keySet().removeAll(segments(data).keySet());

    copyBack(higher);
    for (int i = 0; i < 20 && waiting.status().problem().isEmpty(); i++) {
      append(waiting, "late-" + i);
    }
    close(waiting);

    assertThat(higher).isNotEmpty();
    assertThat(segments(data)).containsAllEntriesOf(higher);
  }

  private Journal filled(Path directory, int records) throws IOException {
    Journal journal = Fixtures.open(new FileDisk(directory), threads, records);
    for (int i = 0; i < records; i++) {
      assertThat(append(journal, "key-" + i)).isCompleted();
    }
    return journal;
  }

  private CompletableFuture<Void> append(Journal journal, String key) {
    CompletableFuture<Void> durable = journal.append(Fixtures.APP, Fixtures.value(key, 1, "value"));
    threads.runAll();
    return durable;
  }

  private void close(Journal journal) {
    journal.close();
    threads.runAll();
  }

  private void copyBack(Map<String, byte[]> segments) throws IOException {
    for (Map.Entry<String, byte[]> segment : segments.entrySet()) {
      Files.write(data.resolve(segment.getKey()), segment.getValue());
    }
  }

  private static Map<String, byte[]> segments(Path directory) throws IOException {
    Map<String, byte[]> segments = new TreeMap<>();
    for (String name : new FileDisk(directory).list()) {
      if (name.endsWith(".segment")) {
        segments.put(name, Files.readAllBytes(directory.resolve(name)));
      }
    }
    return segments;
  }
}
