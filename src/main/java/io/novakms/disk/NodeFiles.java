package io.novakms.disk;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The owner of a running node's files: those in its data directory, and those beside its keystore.
 *
 * <p>An operation on a file can block for ever, and no interrupt ends it. So only the owner's
 * threads touch the files: the journal and backups have a few each, and each group of small files
 * has a {@link FileLane}. The owner measures every operation, and publishes one {@link DiskStatus}.
 * Thread-safe.
 */
public final class NodeFiles {
  /**
   * The time after which an operation counts as stalled. The two syncs that replace a small file
   * fit into it even on a very slow disk, and a write that waits for the journal has not timed out
   * yet. An operation on more than 1 MiB, such as the creation of a segment, has it for each MiB.
   */
  public static final Duration TIME_LIMIT = Duration.ofSeconds(9);

  private static final System.Logger LOG = LogContext.logger("io.novakms.disk");
  private static final int JOURNAL_THREADS = 8;
  private static final int BACKUP_THREADS = 1;

  private final Optional<Disk> directory;
  private final Executor threads;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final DiskListener listener;
  private final DiskMonitor monitor;
  private final Optional<MeasuredDisk> journalDirectory;
  private final Executor journalThreads;
  private final Executor backupThreads;
  private final List<FileLane> lanes = new CopyOnWriteArrayList<>();
  private final CopyOnWriteArrayList<CompletableFuture<?>> beforeJournal =
      new CopyOnWriteArrayList<>();
  private final AtomicReference<DiskState> logged = new AtomicReference<>(DiskState.WORKING);
  private volatile Supplier<DiskStatus> journal = () -> DiskStatus.WORKING;
  private volatile boolean isClosed;

  /** Whether the close may have refused an update that the journal had to wait for. */
  private volatile boolean isNoteRefused;

  /**
   * Creates the owner, without touching a file.
   *
   * @param directory the data directory; empty if the node has none
   * @param threads runs each task at once, and never interrupts it
   */
  public NodeFiles(
      Optional<Disk> directory,
      Executor threads,
      Scheduler scheduler,
      Ticker ticker,
      DiskListener listener) {
    this.directory = directory;
    this.threads = threads;
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.listener = listener;
    this.monitor = new DiskMonitor(ticker, listener);
    this.journalDirectory =
        directory.map(disk -> new MeasuredDisk(disk, monitor, this::awaitNotesWithoutLimit));
    this.journalThreads = new BoundedThreads(threads, JOURNAL_THREADS);
    this.backupThreads = new BoundedThreads(threads, BACKUP_THREADS);
  }

  /** Returns whether the node has a data directory. */
  public boolean hasDirectory() {
    return directory.isPresent();
  }

  /** Adds a lane. Messages call its files {@code name}. */
  public FileLane newLane(String name) {
    FileLane lane = new FileLane(name, this, threads, ticker);
    lanes.add(lane);
    return lane;
  }

  /** Adds a lane for files in the data directory; empty if the node has none. */
  public Optional<FileLane> newDirectoryLane(String name) {
    return directory.map(any -> newLane(name));
  }

  /**
   * Returns the data directory for {@link #journalThreads}. Its changes wait for the updates that
   * are {@link FileLane.Order#BEFORE_JOURNAL}.
   */
  public Optional<Disk> journalDirectory() {
    return journalDirectory.map(Disk.class::cast);
  }

  /** Returns how many reads and writes the journal has begun. Reads only memory. */
  public long journalTransfers() {
    return journalDirectory.map(MeasuredDisk::transfers).orElse(0L);
  }

  /** Returns the threads of the journal. */
  public Executor journalThreads() {
    return journalThreads;
  }

  /**
   * Returns the data directory for {@link #backupThreads}. Its operations do not affect the status,
   * because a healthy disk may need long to sync a large backup.
   */
  public Optional<Disk> backupDirectory() {
    return directory.map(
        disk -> new MeasuredDisk(disk, new DiskMonitor(ticker, listener), () -> {}));
  }

  /** Returns the threads for backups. */
  public Executor backupThreads() {
    return backupThreads;
  }

  /** Includes what the journal knows in the status; {@code source} must read only memory. */
  public void follow(Supplier<DiskStatus> source) {
    journal = source;
  }

  /** Returns the most serious condition that holds now. Reads only memory. */
  public DiskStatus status() {
    Optional<String> stall = monitor.stall();
    if (stall.isPresent()) {
      return new DiskStatus(DiskState.STALLED, stall);
    }
    DiskStatus reported = journal.get();
    if (reported.state() != DiskState.WORKING) {
      return new DiskStatus(reported.state(), reported.cause().or(monitor::lastFailure));
    }
    monitor.works();
    Optional<String> slowness = monitor.slowness();
    return slowness.isPresent() ? new DiskStatus(DiskState.SLOW, slowness) : DiskStatus.WORKING;
  }

  /** Describes the operation that hangs, if there is one. Cheap, and safe under any lock. */
  public Optional<String> stall() {
    return monitor.stall();
  }

  /** Logs the status if its state has changed since the last call. */
  public void logChange() {
    DiskStatus now = status();
    if (logged.getAndSet(now.state()) != now.state()) {
      LOG.log(
          now.state() == DiskState.WORKING ? Level.INFO : Level.WARNING,
          "the state of the disk is now {0}{1}",
          now.state().word(),
          now.cause().map(cause -> ": " + cause).orElse(""));
    }
  }

  /**
   * Waits for the updates that are {@link FileLane.Order#BEFORE_JOURNAL}, for an act that depends
   * on them without writing to the journal. The caller must hold no lock.
   *
   * @throws DiskStalledException after {@link #TIME_LIMIT}, or at once if the disk is stalled
   */
  public void awaitNotes() {
    if (!beforeJournal.isEmpty()) {
      Duration time = stall().isPresent() ? Duration.ZERO : TIME_LIMIT;
      if (!endsWithin(time, all(beforeJournal))) {
        throw stalled("its notes");
      }
    }
  }

  /**
   * Waits at most {@code time} for the lanes, and then refuses their changes, which could otherwise
   * replace those of the next deployment. If the journal waits for one, it changes nothing more.
   */
  public void close(Duration time) {
    boolean isIdle = endsWithin(time, all(lanes.stream().map(FileLane::idle).toList()));
    if (!beforeJournal.isEmpty()) {
      isNoteRefused = true;
    }
    isClosed = true;
    if (!isIdle) {
      LOG.log(Level.WARNING, "the node stopped before the disk had taken its latest notes");
    }
  }

  Disk directoryOfLanes() {
    return new MeasuredDisk(directory.orElseThrow(), monitor, this::requireOpen);
  }

  <T> T besideKeystore(String suffix, DiskWork<T> work) throws IOException {
    requireOpen();
    return monitor.measure(DiskOperation.KEYSTORE, "KEYSTORE" + suffix, work);
  }

  void holdJournalUntil(CompletableFuture<?> update) {
    if (isClosed) {
      isNoteRefused = true;
    }
    if (beforeJournal.addIfAbsent(update)) {
      update.whenComplete((result, failure) -> beforeJournal.remove(update));
    }
  }

  DiskStalledException stalled(String files) {
    return new DiskStalledException(stall().orElse("the access to " + files + tooLong(TIME_LIMIT)));
  }

  static String tooLong(Duration limit) {
    return " has taken more than " + limit.toSeconds() + " s";
  }

  /** Returns whether {@code task} has ended, successfully or not. An interrupt ends the wait. */
  boolean endsWithin(Duration time, CompletableFuture<?> task) {
    try {
      return task.isDone() || scheduler.succeedsWithin(task.handle((_, _) -> null), time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return task.isDone();
    }
  }

  void awaitEnd(CompletableFuture<?> task) throws IOException {
    while (!endsWithin(Duration.ofHours(1), task)) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the node is stopping");
      }
    }
  }

  private void awaitNotesWithoutLimit() throws IOException {
    if (!beforeJournal.isEmpty()) {
      awaitEnd(all(beforeJournal));
    }
    if (isNoteRefused) {
      throw new IOException("the node has stopped before its notes were stored");
    }
  }

  private void requireOpen() throws IOException {
    if (isClosed) {
      throw new IOException("the node has stopped");
    }
  }

  private static CompletableFuture<?> all(List<? extends CompletableFuture<?>> tasks) {
    return CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new));
  }
}
