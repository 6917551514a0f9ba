package io.novakms.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.novakms.disk.FileLane.Order;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Scheduler;
import io.novakms.testing.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The owner on a disk whose threads run only when a test lets them. */
class NodeFilesTest {
  private static final Duration SLOW = Duration.ofMillis(1001);
  private static final int MIB = 1 << 20;

  private final ManualTime time = new ManualTime();
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final SimulatedDisk disk = new SimulatedDisk();
  private final Waits waits = new Waits();
  private final NodeFiles files =
      new NodeFiles(Optional.of(disk), started::add, waits, time, (kind, nanos, hasFailed) -> {});
  private final FileLane lane = files.newLane("notes");

  @Test
  void newerUpdateReplacesOneThatHasNotBegun() {
    lane.update(Order.ANY, () -> done.add("old"));
    lane.update(Order.ANY, () -> done.add("new"));

    runAll();

    assertThat(done).containsExactly("new");
  }

  @Test
  void updateWaitsForAWriteThatCompletesLate() {
    lane.update(
        Order.ANY,
        () -> {
          lane.update(Order.ANY, () -> done.add("new"));
          runAll();
          done.add("late");
        });

    runAll();

    assertThat(done).containsExactly("late", "new");
  }

  @Test
  void updateDoesNotOvertakeACall() throws IOException {
    lane.update(Order.ANY, () -> done.add("first"));
    waits.meanwhile =
        () -> {
          lane.update(Order.ANY, () -> done.add("third"));
          runAll();
        };

    lane.call(() -> done.add("second"));

    assertThat(done).containsExactly("first", "second", "third");
  }

  @Test
  void callThatTimedOutBeforeItBeganHasNoEffect() {
    assertThatThrownBy(() -> lane.call(() -> done.add("late")))
        .isInstanceOf(DiskStalledException.class)
        .hasMessageContaining("notes has taken more than 9 s");

    runAll();

    assertThat(done).isEmpty();
  }

  @Test
  void callBehindAStalledTaskIsRefusedWithoutWaiting() {
    lane.update(
        Order.ANY,
        () -> {
          time.advance(NodeFiles.TIME_LIMIT);
          done.add(catchThrowable(() -> lane.call(() -> "unused")).getClass().getSimpleName());
        });

    runAll();

    assertThat(done).containsExactly("DiskStalledException");
    assertThat(waits.count).isZero();
  }

  @Test
  void journalWaitsOnlyForTheNotesThatMustComeFirst() throws IOException {
    Disk journal = files.journalDirectory().orElseThrow();
    waits.meanwhile = this::runAll;
    lane.update(Order.ANY, () -> done.add("position"));
    journal.create("first", 1).close();
    assertThat(done).isEmpty();

    lane.update(Order.BEFORE_JOURNAL, () -> done.add("debt beside " + disk.files()));
    journal.create("second", 1).close();

    assertThat(done).containsExactly("debt beside [first]");
  }

  @Test
  void journalWritesToAnOpenFileOnlyAfterItsNote() throws IOException {
    DiskFile file = files.journalDirectory().orElseThrow().create("segment", 1);
    waits.meanwhile = this::runAll;
    lane.update(Order.BEFORE_JOURNAL, () -> done.add("note"));
    disk.meanwhileAt(1, () -> done.add("record"));

    file.write(0, new byte[1], 0, 1);

    assertThat(done).containsExactly("note", "record");
  }

  @Test
  void callFailsWithTheFailureOfItsWork() {
    IOException failure = new IOException("Input/output error");
    waits.meanwhile = this::runAll;
    DiskWork<Void> work =
        () -> {
          throw failure;
        };

    assertThatThrownBy(() -> lane.call(work)).isSameAs(failure);
  }

  @Test
  void syncOfTheDirectoryCanStall() throws IOException {
    assertStallsAfter(NodeFiles.TIME_LIMIT, files.journalDirectory().orElseThrow()::sync);
  }

  @Test
  void noteThatArrivesAfterTheCloseStopsTheJournal() {
    files.close(Duration.ZERO);

    lane.update(Order.BEFORE_JOURNAL, () -> {});
    runAll();

    assertThatIOException().isThrownBy(() -> files.journalDirectory().orElseThrow().create("a", 1));
  }

  @Test
  void acknowledgementIsRefusedWhileItsNoteIsNotStored() {
    lane.update(Order.BEFORE_JOURNAL, () -> {});
    assertThatThrownBy(files::awaitNotes).isInstanceOf(DiskStalledException.class);

    runAll();

    assertThatCode(files::awaitNotes).doesNotThrowAnyException();
  }

  @Test
  void diskThatHangsHoldsABoundedNumberOfThreads() {
    for (int i = 0; i < 100; i++) {
      files.journalThreads().execute(() -> done.add("task"));
    }
    assertThat(started).hasSize(8);

    runAll();

    assertThat(done).hasSize(100);
  }

  @Test
  void stoppedNodeReplacesNoFileOfItsSuccessor() {
    files.close(Duration.ZERO);

    assertThatIOException()
        .isThrownBy(() -> new SmallFile(lane.directory(), "a").write(new byte[1]));
    assertThatIOException().isThrownBy(() -> lane.besideKeystore(".journal", () -> done.add("a")));
  }

  @Test
  void journalChangesNothingOnceTheCloseHasRefusedItsNote() {
    lane.update(Order.BEFORE_JOURNAL, () -> {});

    files.close(Duration.ZERO);
    runAll();

    assertThatIOException().isThrownBy(() -> files.journalDirectory().orElseThrow().create("a", 1));
    assertThat(disk.files()).isEmpty();
  }

  @Test
  void operationIsStalledFromTheTimeLimitUntilItEnds() throws IOException {
    lane.besideKeystore(
        ".journal",
        () -> {
          time.advance(NodeFiles.TIME_LIMIT.minusNanos(1));
          assertThat(files.status()).isEqualTo(DiskStatus.WORKING);
          time.advance(Duration.ofNanos(1));
          assertThat(files.status().cause())
              .contains("an access to KEYSTORE.journal has taken more than 9 s");
          return null;
        });

    assertThat(files.status()).isEqualTo(DiskStatus.WORKING);
  }

  @Test
  void creationOfALargeFileIsStalledOnlyAfterTheLimitForEachMebibyte() throws IOException {
    Disk journal = files.journalDirectory().orElseThrow();

    assertStallsAfter(NodeFiles.TIME_LIMIT.multipliedBy(3), () -> journal.create("a", 3 * MIB));
  }

  @Test
  void syncHasTimeForWhatWasWrittenSinceTheLastOne() throws IOException {
    DiskFile file = files.journalDirectory().orElseThrow().create("a", 3 * MIB);
    assertStallsAfter(NodeFiles.TIME_LIMIT.multipliedBy(3), file::sync);

    file.write(0, new byte[MIB], 0, MIB);
    file.write(MIB, new byte[MIB], 0, MIB);
    assertStallsAfter(NodeFiles.TIME_LIMIT.multipliedBy(2), file::sync);

    file.write(0, new byte[1], 0, 1);
    assertStallsAfter(NodeFiles.TIME_LIMIT, file::sync);
  }

  @Test
  void largeWriteHasTimeForItsSize() throws IOException {
    DiskFile file = files.journalDirectory().orElseThrow().create("a", 0);

    assertStallsAfter(
        NodeFiles.TIME_LIMIT.multipliedBy(2), () -> file.write(0, new byte[2 * MIB], 0, 2 * MIB));
  }

  @Test
  void largeOperationDoesNotHideALaterOneThatHangs() throws IOException {
    DiskMonitor monitor = new DiskMonitor(time, (kind, nanos, hasFailed) -> {});
    DiskWork<Optional<String>> hang =
        () -> {
          time.advance(NodeFiles.TIME_LIMIT);
          return monitor.stall();
        };

    Optional<String> stall =
        monitor.measure(
            DiskOperation.SYNC,
            "spare",
            16 * MIB,
            () -> monitor.measure(DiskOperation.SYNC, "current", hang));

    assertThat(stall).contains("a sync of current has taken more than 9 s");
  }

  @Test
  void failureNamesAFileByItsPresentName() throws IOException {
    Disk journal = files.journalDirectory().orElseThrow();
    files.follow(() -> new DiskStatus(DiskState.FAILED, Optional.empty()));
    disk.failNext("sync segment");

    try (DiskFile file = journal.create("segment.new", 1)) {
      journal.rename("segment.new", "segment");
      assertThatIOException().isThrownBy(file::sync);
    }

    assertThat(files.status().cause()).contains("a sync of segment failed: Input/output error");

    DiskStatus failed = new DiskStatus(DiskState.FAILED, Optional.empty());
    files.follow(() -> DiskStatus.WORKING);
    files.status();
    files.follow(() -> failed);
    assertThat(files.status().cause()).as("a failure that the journal reports late").isPresent();

    files.follow(() -> DiskStatus.WORKING);
    time.advance(Duration.ofMinutes(1));
    files.status();
    files.follow(() -> failed);
    assertThat(files.status().cause()).as("a failure from before the disk worked").isEmpty();
  }

  @Test
  void diskIsSlowOnlyAfterThreeSlowSyncsWithinAMinute() throws IOException {
    DiskMonitor monitor = new DiskMonitor(time, (kind, nanos, hasFailed) -> {});
    take(monitor, DiskOperation.SYNC, SLOW);
    take(monitor, DiskOperation.SYNC, SLOW);
    take(monitor, DiskOperation.SYNC, Duration.ofSeconds(1));
    take(monitor, DiskOperation.KEYSTORE, SLOW);
    assertThat(monitor.slowness()).isEmpty();

    take(monitor, DiskOperation.SYNC, SLOW);
    assertThat(monitor.slowness()).contains("a sync of file took 1001 ms");

    time.advance(Duration.ofMinutes(1));
    assertThat(monitor.slowness()).isEmpty();
  }

  /** Lets the next operation of the disk last exactly {@code limit}. */
  private void assertStallsAfter(Duration limit, DiskWork.Action action) throws IOException {
    List<Optional<String>> stalls = new ArrayList<>();
    disk.meanwhileAt(
        1,
        () -> {
          time.advance(limit.minusNanos(1));
          stalls.add(files.stall());
          time.advance(Duration.ofNanos(1));
          stalls.add(files.stall());
        });

    action.run();

    assertThat(stalls.get(0)).isEmpty();
    assertThat(stalls.get(1).orElseThrow()).endsWith("more than " + limit.toSeconds() + " s");
  }

  private void take(DiskMonitor monitor, DiskOperation kind, Duration duration) throws IOException {
    monitor.measure(
        kind,
        "file",
        () -> {
          time.advance(duration);
          return null;
        });
  }

  private void runAll() {
    while (!started.isEmpty()) {
      started.remove().run();
    }
  }

  /** Lets a test act during each wait, which then times out unless it is over. */
  private static final class Waits implements Scheduler {
    private Runnable meanwhile = () -> {};
    private int count;

    @Override
    public <T> T await(CompletableFuture<T> future, Duration time) throws TimeoutException {
      count++;
      meanwhile.run();
      if (!future.isDone()) {
        throw new TimeoutException();
      }
      return future.join();
    }

    @Override
    public Task after(Duration delay, Runnable task) {
      throw new AssertionError("the owner delays nothing");
    }

    @Override
    public Task start(Runnable task) {
      throw new AssertionError("the owner uses only the disk's threads");
    }

    @Override
    public void execute(Runnable task) {
      throw new AssertionError("the owner uses only the disk's threads");
    }
  }
}
