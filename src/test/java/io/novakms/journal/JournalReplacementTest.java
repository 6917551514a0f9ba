package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.JournalException.Problem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When an attempt to replace a journal may write, and who then has the directory's lock. */
class JournalReplacementTest {
  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskScheduler threads = new DiskScheduler();
  private final JournalSetup setup = Fixtures.setup(disk, threads.disk, 1);
  private final AtomicInteger endedIncarnations = new AtomicInteger();
  private final Journal broken = Fixtures.open(setup, record -> {});

  @BeforeEach
  void useTheJournal() {
    broken.append(new IncarnationMark(7, true, Map.of(), Fixtures.NOW_MS));
    threads.disk.runAll();
  }

  @Test
  void nothingIsWrittenWhileTheFormerJournalIsBusy() {
    broken.append(Fixtures.APP, Fixtures.value("waiting", 1, "1"));
    broken.failAsReplaced();
    JournalReplacement replacement = begin();
    threads.isSlow = true;
    long operations = disk.operations();

    assertThat(replacement.attempt()).isEmpty();
    assertThat(disk.operations()).isEqualTo(operations);

    threads.isSlow = false;
    assertThat(replacement.attempt()).isPresent();
  }

  @Test
  void nothingIsWrittenAfterACancellation() {
    JournalReplacement replacement = afterFailedSync();
    List<String> files = disk.files();
    threads.disk.runAll();

    CompletableFuture<Journal> result = replacement.cancel();
    // The thread that releases the lock has not run yet.
    threads.isSlow = true;

    assertThat(replacement.attempt()).isEmpty();
    assertThat(disk.files()).isEqualTo(files);
    threads.disk.runAll();
    assertThat(result).isCompletedExceptionally();
  }

  @Test
  void newJournalKeepsTheLockAndIsNotReplacedAgain() {
    JournalReplacement replacement = afterFailedSync();
    Journal next = replacement.attempt().orElseThrow();

    assertThat(replacement.attempt()).isEmpty();
    assertThat(replacement.cancel()).isCompletedWithValue(next);
    threads.disk.runAll();
    assertThat(disk.lock("lock")).isEmpty();
  }

  @Test
  void copyThatMayNotBeOnTheDiskIsOverwrittenByTheNextAttempt() {
    JournalReplacement replacement = afterFailedSync();
    DiskWatch watch = disk.watch();
    watch.before("rename .*", () -> disk.failNext("sync \\."));
    assertThatThrownBy(() -> replacement.attempt()).isInstanceOf(JournalException.class);
    String draft = watch.take("rename .*").get(0);

    assertThat(replacement.attempt()).isPresent();

    assertThat(watch.take("rename .*")).startsWith(draft);
  }

  @Test
  void filesThatWereReportedAsReplacedAreSetAsideOnceAndEndTheIncarnation() {
    broken.failAsReplaced();
    JournalReplacement replacement = begin();
    int files = disk.segments().size();
    disk.watch().before("rename journal-.*segment", () -> disk.failNext("rename .*(?<!segment)"));
    assertThatThrownBy(() -> replacement.attempt()).isInstanceOf(JournalException.class);

    assertThat(replacement.attempt()).isPresent();

    assertThat(disk.segments()).filteredOn(name -> name.startsWith("former-")).hasSize(files);
    assertThat(endedIncarnations).hasPositiveValue();
  }

  private JournalReplacement afterFailedSync() {
    disk.failNext("sync journal-.*segment");
    broken.append(Fixtures.APP, Fixtures.value("unacknowledged", 1, "0"));
    threads.disk.runAll();
    assertThat(broken.failure().orElseThrow().problem()).isEqualTo(Problem.FAILED);
    return begin();
  }

  private JournalReplacement begin() {
    JournaledNode memory = JournaledNode.started(new SimulatedDisk(), Fixtures.WALLET, 1);
    memory.open();
    JournalParts parts =
        new JournalParts(
            setup,
            () -> Fixtures.WALLET,
            _ -> false,
            memory.store,
            memory.log,
            new RecordingKeeper(7, Set.of()),
            threads);
    return new JournalReplacement(
        parts, Fixtures.SECRET, broken, endedIncarnations::incrementAndGet);
  }
}
