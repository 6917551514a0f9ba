package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalException.Problem;
import io.novakms.store.RecordsUnderSecret;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Replaces the failed, damaged or removed journal of a running node with a {@link JournalCopy} of
 * its memory. The node's own files are deleted once the copy is on the disk. If another program has
 * changed the files, they are set aside instead, and the copy begins a new incarnation. Otherwise
 * the incarnation goes on, because the copy has all that it acknowledged and lies beyond its last
 * position. A new one could not catch up while a member is down.
 *
 * <p>It keeps the directory locked between attempts, because the copy would discard the writes of
 * another process. One thread at a time may call {@link #attempt}, and any thread the other
 * methods.
 */
final class JournalReplacement {

  private static final Duration CLOSING_TIME = Duration.ofSeconds(1);

  private final JournalParts parts;
  private final MasterSecret secret;
  private final RecordsUnderSecret store;
  private final Runnable endIncarnation;
  private final Journal broken;
  private final CompletableFuture<Void> closed;
  private final CompletableFuture<Journal> result = new CompletableFuture<>();

  // Guarded by the lock of this object.
  private boolean isRunning;
  private boolean isCancelled;

  // Used by one attempt at a time.
  private Closeable lock;
  private boolean isForeign;
  private boolean hasRoom;

  /** The number of the copy, once an attempt has tried to commit it; otherwise 0. */
  private long number;

  /**
   * Closes {@code broken}, which must have failed, and takes over its lock. Does no I/O. The store
   * must hold every record that the node has acknowledged.
   */
  JournalReplacement(
      JournalParts parts, MasterSecret secret, Journal broken, Runnable endIncarnation) {
    this.parts = parts;
    this.secret = secret;
    this.store = parts.store().under(secret.hash());
    this.endIncarnation = endIncarnation;
    this.broken = broken;
    this.isForeign = broken.failure().filter(e -> e.problem() == Problem.REPLACED).isPresent();
    this.lock = broken.surrenderLock();
    this.closed = broken.close().exceptionally(expected -> null);
  }

  boolean isOf(Journal journal) {
    return broken == journal;
  }

  /**
   * Tries to write and open the new journal.
   *
   * @return empty if the former journal is still being closed, or after {@link #cancel}
   * @throws io.novakms.model.KmsException if this attempt failed; it may be repeated
   */
  Optional<Journal> attempt() {
    if (!awaitClosed() || !enter()) {
      return Optional.empty();
    }
    try {
      Journal journal = replace();
      result.complete(journal);
      return Optional.of(journal);
    } catch (IOException e) {
      throw JournalException.of(e);
    } finally {
      if (leave()) {
        giveUp();
      }
    }
  }

  /**
   * Allows no further attempt.
   *
   * @return the new journal if an attempt has opened it; otherwise fails once the lock is released
   */
  CompletableFuture<Journal> cancel() {
    boolean isIdle;
    synchronized (this) {
      isIdle = !isRunning && !isCancelled;
      isCancelled = true;
    }
    if (isIdle) {
      closed.thenRunAsync(this::giveUp, parts.setup().executor());
    }
    return result.copy();
  }

  /** The former journal must be idle, or it could create a segment over the copy. */
  private boolean awaitClosed() {
    try {
      return parts.scheduler().succeedsWithin(closed, CLOSING_TIME);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Journal replace() throws IOException {
    // The directory may have been removed, together with the lock's file.
    relock();
    SegmentFiles files = parts.files(secret);
    long next = number == 0 ? firstNumber(files) : number;
    try (JournalCopy copy = new JournalCopy(files, next)) {
      copy.addRecords(store);
      copy.addClaims(broken.claims().snapshot());
      // Not earlier: a node whose disk stays broken can still confirm absences in its incarnation.
      if (isForeign || broken.position().filter(at -> at.segment() < next).isEmpty()) {
        endIncarnation.run();
      }
      copy.addIncarnation(presentIncarnation());
      copy.seal(files.generation() > 0);
      if (isForeign && number == 0) {
        setAside();
      }
      // A later attempt overwrites this copy, so copies do not accumulate.
      number = next;
      copy.commit();
    }
    Journal healed = Journal.open(parts.setup(), files, lock, change -> {});
    healed.claims().replace(broken.claims());
    return healed;
  }

  private long firstNumber(SegmentFiles files) throws IOException {
    isForeign |= broken.hasVanished();
    TreeSet<Long> numbers = files.numbers();
    if (isForeign && !hasRoom && !numbers.isEmpty()) {
      FormerFiles.requireRoom(parts.setup().disk());
      hasRoom = true;
    }
    return isForeign || numbers.isEmpty() ? 1 : numbers.last() + 1;
  }

  private IncarnationMark presentIncarnation() {
    List<IncarnationMark> marks = new ArrayList<>();
    IncarnationKeeper incarnations = parts.incarnations();
    incarnations.keepIn(
        mark -> {
          marks.add(mark);
          // The node must not state this incarnation before the new journal is open.
          return CompletableFuture.failedFuture(broken.failure().orElseThrow());
        });
    return marks.stream().findFirst().orElseThrow(() -> broken.failure().orElseThrow());
  }

  private void setAside() throws IOException {
    unlock();
    FormerFiles.setAside(parts, secret);
    relock();
  }

  private void relock() throws IOException {
    unlock();
    try {
      lock = Journal.lock(parts.setup());
    } catch (JournalException locked) {
      isForeign = true;
      number = 0;
      throw locked;
    }
  }

  private void unlock() {
    JournalWriter.closeQuietly(lock);
    lock = null;
  }

  private synchronized boolean enter() {
    isRunning = !isCancelled && !result.isDone();
    return isRunning;
  }

  private synchronized boolean leave() {
    isRunning = false;
    return isCancelled;
  }

  private void giveUp() {
    if (!result.isDone()) {
      unlock();
      result.completeExceptionally(broken.failure().orElseThrow());
    }
  }
}
