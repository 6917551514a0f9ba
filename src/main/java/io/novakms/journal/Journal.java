package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskWork;
import io.novakms.journal.JournalException.Problem;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * A log of sealed records on disk (docs/design/journal.md).
 *
 * <p>Guarantees:
 *
 * <ul>
 *   <li>A record whose {@link #append} completed is handed on by every later {@link #open} of the
 *       same identity, until a record that replaced it is on the disk, or nobody holds any of its
 *       key any more.
 *   <li>Only records that were appended are handed on, each as it was. Where anything else than the
 *       tail that a crash tore is damaged, nothing is.
 *   <li>A record that was refused changed nothing. A record that was taken has its place on the
 *       disk already. A disk that fails to write ends this: what waits fails, and all that comes.
 *   <li>Records of one caller come to the disk in the order of its calls. Those that arrive while a
 *       sync is under way go with the next one.
 * </ul>
 *
 * <p>Thread-safe. Nothing here waits for a disk but what {@link JournalSetup#executor} runs, {@link
 * #open} and {@link #maintain}.
 */
public final class Journal {
  private final SegmentHistory loaded;
  private final JournalWriter writer;
  private final ClaimLog claims;
  private final Compactor compactor;
  private final SegmentFiles files;
  private final AtomicReference<Closeable> diskLock;
  private volatile boolean isRewritten;
  private volatile Optional<JournalException> decay = Optional.empty();
  private volatile UnaryOperator<IncarnationMark> damage = UnaryOperator.identity();

  private Journal(
      JournalSetup setup,
      SegmentFiles files,
      Closeable diskLock,
      LoadedSegments loaded,
      LoadedClaims claimed) {
    this.loaded = loaded.history();
    this.files = files;
    this.diskLock = new AtomicReference<>(diskLock);
    this.isRewritten = loaded.history().isRewritten();
    this.writer = new JournalWriter(setup, files, loaded, this::letGo);
    this.claims =
        new ClaimLog(
            claimed,
            (entry, maintenance) ->
                writer.append(FrameKind.ENTRY, EntryCodec.encode(entry), maintenance).copy());
    this.compactor = new Compactor(files, writer, claims);
  }

  /**
   * Opens the journal of one node under one master secret, which may be new. Other journals in the
   * same directory stay as they are. Takes as long as reading all of it twice.
   *
   * @param secret verified to be the cluster's
   * @param records gets every record, in the order in which they were appended: several of one key,
   *     where older ones were not cleaned yet
   * @throws JournalException {@link Problem#DAMAGED}, {@link Problem#LOCKED}, {@link
   *     Problem#UNREADABLE}. Nothing was handed on then, unless the disk began to fail in between
   */
  public static Journal open(
      JournalSetup setup, Wallet wallet, MasterSecret secret, JournalReader records) {
    try {
      Closeable diskLock = lock(setup);
      try {
        return open(setup, new SegmentFiles(setup, wallet, secret), diskLock, records);
      } catch (IOException | RuntimeException | Error e) {
        diskLock.close();
        throw e;
      }
    } catch (IOException e) {
      throw JournalException.of(e);
    }
  }

  /**
   * Opens the journal of a directory that is locked. It takes over the lock only if it succeeds.
   */
  static Journal open(JournalSetup setup, SegmentFiles files, Closeable lock, JournalReader records)
      throws IOException {
    LoadedClaims claimed = new LoadedClaims(records);
    LoadedSegments loaded = LoadedSegments.load(files, claimed);
    Journal journal = new Journal(setup, files, lock, loaded, claimed);
    journal.writer.begin();
    return journal;
  }

  /**
   * Does {@code work} while no other process has a journal of that directory open.
   *
   * @throws JournalException as {@link #open}
   */
  static <T> T whileClosed(JournalSetup setup, DiskWork<T> work) {
    try (Closeable _ = lock(setup)) {
      return work.run();
    } catch (IOException e) {
      throw JournalException.of(e);
    }
  }

  static Closeable lock(JournalSetup setup) throws IOException {
    return setup.disk().lock("lock").orElseThrow(() -> new JournalException(Problem.LOCKED, null));
  }

  /**
   * Takes a record. Call it under the lock that orders the changes of its key, before others can
   * see the record; it waits for nothing.
   *
   * @return completes once the record is on the disk; fails with a {@link JournalException} where
   *     that can't be said. Stages that depend on it run on the thread that writes to the disk, so
   *     they had better be asynchronous
   * @throws JournalException where the record was not taken
   */
  public CompletableFuture<Void> append(AppId app, DataRecord record) {
    return writer.append(FrameKind.ENTRY, EntryCodec.encode(app, record), false).copy();
  }

  /**
   * Takes what has to be known of the node's incarnation from now on; as {@link #append(AppId,
   * DataRecord)}, but in what is left of a full disk, too.
   */
  public CompletableFuture<Void> append(IncarnationMark incarnation) {
    byte[] mark = damage.apply(incarnation).encoded();
    return writer.append(FrameKind.INCARNATION, mark, true).copy();
  }

  /** Returns the claim entries of this journal. */
  public ClaimLog claims() {
    return claims;
  }

  /** Lets {@code addition} add the debt of a damaged journal to all further incarnations. */
  void markDamageWith(UnaryOperator<IncarnationMark> addition) {
    damage = addition;
  }

  /** Notes that a record was forgotten; as {@link #append(AppId, DataRecord)}. */
  void forget(Forgotten record) {
    writer.append(FrameKind.ENTRY, EntryCodec.encode(record), false);
  }

  /** Appends the completion mark of a rewrite; the result completes once it is on the disk. */
  CompletableFuture<Void> markRewritten() {
    return writer.append(FrameKind.REWRITTEN, new byte[0], true).thenRun(() -> isRewritten = true);
  }

  /** Returns whether the completion mark is on the disk. */
  boolean isRewritten() {
    return isRewritten;
  }

  /** Runs {@code appends}, which must not wait, so that their records share one sync. */
  void gather(Runnable appends) {
    writer.gather(appends);
  }

  /** The last incarnation of a former process that wrote to this journal; empty where none did. */
  public Optional<IncarnationMark> formerIncarnation() {
    return loaded.incarnation();
  }

  /**
   * Whether everything is there that {@link #formerIncarnation} acknowledged: no start since had to
   * cut a tail that may have been a damaged batch. An unfinished write was never acknowledged.
   */
  public boolean isWhole() {
    return loaded.isWhole();
  }

  /** Returns whether the journal had been closed in order. */
  boolean wasSealed() {
    return loaded.end() != null && loaded.end().kind() == SegmentEnd.Kind.CLOSED;
  }

  /** Completes once all that was appended before this call is on the disk; fails as that does. */
  public CompletableFuture<Void> durable() {
    return writer.durable().copy();
  }

  /**
   * Does a piece of what has to be done now and then: makes a segment where that failed, and cleans
   * the oldest segment, where there is much that was replaced. Call it every second or so; a call
   * that meets another one does nothing.
   *
   * @param maxBytes how much of the oldest segment to read at most
   * @param maxAgeMs older segments are cleaned too. The age of a loaded segment counts from its
   *     end, so a replaced record can stay for twice that time
   */
  public void maintain(CurrentRecords current, long maxBytes, long maxAgeMs) {
    writer.retry();
    compactor.step(current, maxBytes, maxAgeMs);
  }

  /** Returns how far the journal reached when it was opened; empty if it had no incarnation. */
  Optional<JournalPosition> loadedPosition() {
    return loaded.position();
  }

  /** Returns how far the journal reaches on the disk; empty until an incarnation is there. */
  Optional<JournalPosition> position() {
    return writer.position();
  }

  /**
   * Returns whether a segment was removed or replaced. Writes to such a file still succeed, but no
   * later start finds them. Must not run at the same time as {@link #maintain}.
   */
  boolean hasVanished() {
    try {
      return writer.hasVanished(compactor.releasing());
    } catch (IOException e) {
      // Unknown. A disk that fails is reported by the next write.
      return false;
    }
  }

  /**
   * Tries to write and sync a file beside the segments, unless those were removed or replaced.
   *
   * @throws JournalException if that fails
   */
  void requireWorkingDisk() {
    if (!hasVanished()) {
      // No segment has this number.
      JournalWriter.closeQuietly(files.draftCopy(0).draft());
    }
  }

  /** Returns why the journal takes no records and must be replaced, if that is so. */
  Optional<JournalException> failure() {
    return writer.failure();
  }

  /** Fails the journal because its files were removed or replaced. */
  void failAsReplaced() {
    writer.fail(new JournalException(Problem.REPLACED, null));
  }

  /**
   * Fails the journal if a segment has turned out to be damaged, or can't be compacted. A damaged
   * journal goes on taking records until the disk has room for a copy of {@code current}.
   */
  void failIfDecayed(CurrentRecords current) {
    Optional<Throwable> problem =
        files
            .decay()
            .map(Throwable.class::cast)
            .or(() -> compactor.problem().map(Throwable::getCause));
    if (problem.isPresent() && problem.get() instanceof DamagedException damage) {
      decay = Optional.of(new JournalException(Problem.DECAYED, damage, damage.getMessage()));
    } else {
      problem.ifPresent(writer::fail);
    }
    decay.filter(any -> files.mayHaveRoomFor(current.journalBytes())).ifPresent(writer::fail);
  }

  /** Returns the damage that {@link #failIfDecayed} has found. */
  Optional<JournalException> decay() {
    return decay;
  }

  /** Returns the directory's lock, which {@link #close} then leaves to the caller. */
  Closeable surrenderLock() {
    return diskLock.getAndSet(null);
  }

  /** How it is now. */
  public JournalStatus status() {
    return status(Optional.empty());
  }

  /**
   * As {@link #status()}; the problem of a failed journal is followed by {@code healingProblem}.
   */
  JournalStatus status(Optional<String> healingProblem) {
    return writer.status(compactor.problem(), healingProblem);
  }

  /**
   * Takes nothing more, writes what waits, and then the seal.
   *
   * @return completes once the journal is sealed and another process may open it; fails with a
   *     {@link JournalException} where it could not be sealed, or had failed before
   */
  public CompletableFuture<Void> close() {
    return writer.close().copy();
  }

  private void letGo() {
    compactor.stop();
    JournalWriter.closeQuietly(surrenderLock());
  }
}
