package io.novakms.journal;

import io.novakms.config.TypedText;
import io.novakms.crypto.JournalKey;
import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.Disk;
import io.novakms.disk.DiskAccessException;
import io.novakms.disk.DiskFile;
import io.novakms.disk.DiskFullException;
import io.novakms.disk.Draft;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Wallet;
import io.novakms.store.DataStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * Writes everything that a store holds to a file in {@code KMS_DATA_DIR}, and merges such a file
 * back. One operation at a time.
 *
 * <p>A backup has every record that was there when it began, and none that the store never held. It
 * is sealed like the journal, so only a node with the same master secret can read it. To merge one
 * back undoes nothing: the rules of the merge decide for each record, so what is newer stays.
 */
public final class Backups {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final Pattern NAME = Pattern.compile("backup-[0-9A-Za-z-]{1,80}\\.backup");
  private static final Pattern UNFINISHED_NAME =
      Pattern.compile(NAME + Pattern.quote(Draft.SUFFIX));

  private final Optional<Disk> disk;
  private final DiskThreads threads;
  private final RandomGenerator random;
  private final Clock clock;
  private final Supplier<Wallet> self;
  private final DataStore store;
  private final DurableLog log;
  private final AtomicBoolean underWay = new AtomicBoolean();
  private volatile Instant lastCompleted;

  /** The threads that read and write files, and how the caller waits for them. */
  public record DiskThreads(Executor disk, Scheduler scheduler) {}

  /**
   * What was written.
   *
   * @param file its name in {@code KMS_DATA_DIR}
   * @param records how many records it has
   * @param bytes its length
   */
  public record Written(String file, long records, long bytes) {}

  /**
   * The backups of a store.
   *
   * @param disk the directory; empty where there is none
   * @param random a secure source of randomness
   * @param clock stamps the names of files
   * @param self this node's wallet
   * @param log the log of {@code store}
   */
  public Backups(
      Optional<Disk> disk,
      DiskThreads threads,
      RandomGenerator random,
      Clock clock,
      Supplier<Wallet> self,
      DataStore store,
      DurableLog log) {
    this.disk = disk;
    this.threads = threads;
    this.random = random;
    this.clock = clock;
    this.self = self;
    this.store = store;
    this.log = log;
  }

  /**
   * Writes a backup, and reads it back before it gets its name.
   *
   * @param time how long it may take
   * @throws KmsException STORAGE_FULL if the disk is full, and UNAVAILABLE for any other failure;
   *     no file is left then
   */
  public Written write(BackupSource source, Duration time) throws InterruptedException {
    Disk directory = directory();
    return oneAtATime(time, awaited -> write(directory, source, awaited));
  }

  /** Deletes the {@linkplain BackupNames#surplus surplus} backups, and returns their names. */
  public List<String> prune(MasterSecret secret, String latest, int keep, Duration time)
      throws InterruptedException {
    Disk directory = directory();
    return oneAtATime(
        time,
        awaited -> {
          boolean isLatestEmpty = isEmpty(directory, latest);
          List<String> surplus =
              BackupNames.surplus(
                  directory.list(),
                  latest,
                  BackupNames.generations(secret),
                  keep,
                  name -> name.equals(latest) ? isLatestEmpty : isKnownEmpty(directory, name));
          for (String name : surplus) {
            directory.delete(name);
          }
          return surplus;
        });
  }

  private static boolean isEmpty(Disk directory, String name) throws IOException {
    try (DiskFile file = directory.openForReading(name)) {
      return SavedBackup.isEmpty(file.size());
    }
  }

  private static boolean isKnownEmpty(Disk directory, String name) {
    try {
      return isEmpty(directory, name);
    } catch (IOException e) {
      // A file that another user has copied here may be unreadable, and may have records.
      return false;
    }
  }

  /**
   * Merges or checks a backup. Nothing is merged before all of it was found to be whole.
   *
   * @param secret verified to be the cluster's
   * @param typed the name of a file in {@code KMS_DATA_DIR}
   * @param time how long it may take
   * @throws KmsException BAD_REQUEST where {@code typed} is no name of a backup, or the file is
   *     damaged, of another secret, or of a generation that is not allowed: nothing has changed
   *     then. NOT_FOUND where there is no such file. Others where the store or its journal did not
   *     take a record: a part is merged then, and to repeat it is safe
   */
  public BackupReport read(MasterSecret secret, String typed, BackupUse use, Duration time)
      throws InterruptedException {
    String name = TypedText.unquoted(String.valueOf(typed));
    if (!NAME.matcher(name).matches()) {
      throw KmsException.badRequest(
          "a backup must have its original name: backup-*.backup, without a directory");
    }
    Disk directory = directory();
    return oneAtATime(time, awaited -> read(directory, secret, name, use, awaited));
  }

  /** Throws UNAVAILABLE if this node has no directory for backups. */
  public void requireDirectory() {
    directory();
  }

  private Disk directory() {
    return disk.orElseThrow(
        () ->
            new KmsException(
                Kind.UNAVAILABLE, "KMS_DATA_DIR is none, so there is no place for backups"));
  }

  private Written write(Disk directory, BackupSource source, Runnable requireAwaited)
      throws IOException {
    String name = newName(source);
    if (directory.list().contains(name)) {
      throw new KmsException(Kind.UNAVAILABLE, name + " already exists: try again");
    }
    deleteUnfinished(directory);
    try (Draft draft = Draft.of(directory, name, 0)) {
      Written written;
      try (BackupFile file = create(name, draft.file(), source)) {
        long records = copy(source, file, requireAwaited);
        written = new Written(name, records, file.seal());
      }
      try (DiskFile file = directory.openForReading(name + Draft.SUFFIX)) {
        BackupFile.open(name, file, source.secret(), false).read(change -> requireAwaited.run());
      }
      draft.commit();
      saved(source);
      return written;
    } catch (DiskFullException e) {
      throw new KmsException(
          Kind.STORAGE_FULL,
          "the disk of KMS_DATA_DIR is full, so no backup was made or deleted: free some space, or"
              + " use --download",
          e);
    }
  }

  /** Returns the name for a backup that begins now. */
  String newName(BackupSource source) {
    return BackupNames.of(source, clock.instant());
  }

  /** Begins a backup in the empty {@code file}. */
  BackupFile create(String name, DiskFile file, BackupSource source) throws IOException {
    byte[] salt = new byte[JournalKey.SALT_BYTES];
    random.nextBytes(salt);
    MasterSecret secret = source.secret();
    SegmentHeader header =
        source.label().header(new JournalIdentity(self.get(), secret.hash()), salt);
    return BackupFile.create(name, file, header, secret.keys().journalKey());
  }

  /** Records that the whole file of a backup was saved. An incomplete backup does not count. */
  void saved(BackupSource source) {
    if (source.isComplete()) {
      lastCompleted = clock.instant();
    }
  }

  /** Returns when this process last saved a complete backup, on disk or as a download. */
  public Optional<Instant> lastCompleted() {
    return Optional.ofNullable(lastCompleted);
  }

  private static void deleteUnfinished(Disk directory) throws IOException {
    for (String name : directory.list()) {
      if (UNFINISHED_NAME.matcher(name).matches()) {
        directory.delete(name);
      }
    }
  }

  private long copy(BackupSource source, BackupFile file, Runnable requireAwaited)
      throws IOException {
    BackupContent content = new BackupContent(store.feed());
    // A record that is written after a rotation must not be sealed under the older key.
    Runnable requireSameSecret = () -> store.under(source.secret().hash());
    do {
      requireAwaited.run();
    } while (content.addPage(file, BackupContent.PAGE, requireSameSecret));
    source.records().requireOpen();
    return content.records();
  }

  private BackupReport read(
      Disk directory, MasterSecret secret, String name, BackupUse use, Runnable requireAwaited)
      throws IOException {
    if (!directory.list().contains(name)) {
      throw new KmsException(Kind.NOT_FOUND, "there is no " + name + " in KMS_DATA_DIR");
    }
    BackupReading reading = new BackupReading(store, secret.hash(), self.get(), use);
    try (DiskFile opened = directory.openForReading(name)) {
      BackupFile file = reading.open(name, opened, secret);
      if (use.merges()) {
        file.read(change -> requireAwaited.run());
      }
      file.read(
          change -> {
            requireAwaited.run();
            reading.take(change);
          });
      if (use.merges()) {
        log.awaitDurable();
      }
      return reading.report();
    } catch (DiskAccessException e) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "nothing was merged: " + name + " cannot be used: " + e.getMessage(),
          e);
    } catch (DamagedException e) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "nothing was merged: " + e.getMessage() + ". Use another backup, or another copy of it",
          e);
    }
  }

  /** What the threads of the disk do; {@code requireAwaited} throws once nobody waits any more. */
  private interface Work<T> {
    T run(Runnable requireAwaited) throws IOException;
  }

  private <T> T oneAtATime(Duration time, Work<T> work) throws InterruptedException {
    if (!underWay.compareAndSet(false, true)) {
      throw new KmsException(Kind.UNAVAILABLE, "another backup is under way: wait for it");
    }
    CompletableFuture<T> done = new CompletableFuture<>();
    try {
      threads.disk().execute(() -> run(work, done));
    } catch (RuntimeException e) {
      underWay.set(false);
      throw e;
    }
    try {
      return threads.scheduler().await(done, time);
    } catch (TimeoutException e) {
      throw new KmsException(Kind.UNAVAILABLE, "it took too long, and was given up", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KmsException known
          ? known
          : new IllegalStateException("internal error; see this node's log", e.getCause());
    } finally {
      // Where it is still under way, nobody waits for it any more.
      done.cancel(false);
    }
  }

  private static void requireAwaited(CompletableFuture<?> done) {
    if (done.isDone()) {
      throw new KmsException(Kind.UNAVAILABLE, "it took too long, and was given up");
    }
  }

  private <T> void run(Work<T> work, CompletableFuture<T> done) {
    try {
      T result = work.run(() -> requireAwaited(done));
      underWay.set(false);
      done.complete(result);
    } catch (IOException e) {
      LOG.log(Level.ERROR, "a backup failed", e);
      underWay.set(false);
      done.completeExceptionally(
          new KmsException(
              Kind.UNAVAILABLE,
              "the disk of KMS_DATA_DIR failed, or is full: check the disk and this node's log",
              e));
    } catch (RuntimeException | LinkageError e) {
      underWay.set(false);
      done.completeExceptionally(e);
    }
  }
}
