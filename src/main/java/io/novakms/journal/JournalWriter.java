package io.novakms.journal;

import io.novakms.disk.DiskFullException;
import io.novakms.journal.JournalException.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Writes what a journal takes: frames come into the {@link WriteQueue} under a short lock, and
 * tasks of the executor write them, and make segments ahead. Thread-safe.
 */
final class JournalWriter {
  private final JournalSetup setup;
  private final SegmentFiles files;
  private final Runnable letGo;
  private final BatchWriter writer = new BatchWriter();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final ReentrantLock lock = new ReentrantLock();
  // All guarded by the lock; the seal is of the task that makes segments.
  private final WriteQueue queue;
  private final Set<Thread> gathering = new HashSet<>();
  private boolean writing;
  private boolean making;
  private boolean ended;
  private long seal;
  private Segment sealed;

  /** Changed only by the task that writes. */
  private volatile Optional<JournalPosition> position;

  /**
   * Goes on behind what was loaded.
   *
   * @param letGo called once when all is written and sealed, or has failed
   */
  JournalWriter(JournalSetup setup, SegmentFiles files, LoadedSegments loaded, Runnable letGo) {
    this.setup = setup;
    this.files = files;
    this.letGo = letGo;
    this.queue = new WriteQueue(loaded, setup.segmentBytes());
    this.seal = loaded.seal();
    this.position = loaded.history().position();
  }

  /**
   * Makes the first segment, on the caller's thread.
   *
   * @throws JournalException where the disk failed
   */
  void begin() {
    making = true;
    make();
    if (queue.failure() != null) {
      files.closeCreated();
      closeQuietly(sealed);
      throw queue.failure();
    }
  }

  /** Completes once all that was appended before is on the disk; fails as that does. */
  CompletableFuture<Void> durable() {
    return ask(queue::lastAppended);
  }

  /**
   * Runs {@code appends}, and starts to write their frames only afterwards. Other threads are not
   * delayed: what they append is written at once, together with everything before it.
   */
  void gather(Runnable appends) {
    ask(() -> gathering.add(Thread.currentThread()));
    try {
      appends.run();
    } finally {
      change(() -> gathering.remove(Thread.currentThread()));
    }
  }

  /** Takes nothing more. The result completes once all is sealed, and fails where it was not. */
  CompletableFuture<Void> close() {
    change(queue::close);
    return closed;
  }

  /** Tries again what failed for want of room, and to make a segment, where that failed. */
  void retry() {
    change(queue::retry);
    boolean retry =
        ask(
            () -> {
              boolean lacks = !making && queue.lacksSegment();
              making |= lacks;
              return lacks;
            });
    if (retry) {
      start(this::make);
    }
  }

  /** The number of the segment to clean next; 0 where there is none that is worth it. */
  long toClean(long currentBytes) {
    return ask(() -> queue.toClean(currentBytes));
  }

  /** See {@link WriteQueue#retireAged}. */
  long retireAged(long maxAgeMs) {
    long nowMs = setup.clock().millis();
    long[] aged = {0};
    change(() -> aged[0] = queue.retireAged(nowMs, maxAgeMs));
    return aged[0];
  }

  /** The segment {@code number} was deleted for good. */
  void released(long number) {
    change(() -> queue.table().release(number));
  }

  /** Returns why the journal has failed, if it has. */
  Optional<JournalException> failure() {
    return Optional.ofNullable(queue.failure());
  }

  /** Fails what waits, and all that comes. */
  void fail(Throwable cause) {
    List<Pending> lost = new ArrayList<>();
    change(() -> lost.addAll(queue.fail(cause)));
    failAll(lost);
  }

  private void failAll(List<Pending> frames) {
    frames.forEach(frame -> frame.durable().completeExceptionally(queue.failure()));
  }

  /**
   * Takes a frame.
   *
   * @param maintenance see {@link Tail#place}
   * @return completes once it is on the disk
   * @throws JournalException where it was not taken
   */
  CompletableFuture<Void> append(FrameKind kind, byte[] plaintext, boolean maintenance) {
    CompletableFuture<Void> durable = new CompletableFuture<>();
    change(() -> queue.take(kind, plaintext, maintenance, durable));
    return durable;
  }

  /**
   * Appends the node's incarnation again, where the last word of it is in the segment {@code
   * number}.
   */
  void keepIncarnation(long number) {
    change(() -> queue.keepIncarnation(number));
  }

  /** See {@link Journal#position}. */
  Optional<JournalPosition> position() {
    return position;
  }

  /** See {@link Journal#hasVanished}; segments up to {@code released} may be missing. */
  boolean hasVanished(long released) throws IOException {
    return files.lacksAny(ask(() -> queue.table().numbersAfter(released)));
  }

  JournalStatus status(Optional<JournalException> otherProblem, Optional<String> healingProblem) {
    return ask(() -> queue.status(otherProblem, healingProblem));
  }

  private <T> T ask(Supplier<T> question) {
    lock.lock();
    try {
      return question.get();
    } finally {
      lock.unlock();
    }
  }

  /** Changes the state, and starts what is to be done then. */
  private void change(Runnable change) {
    List<Runnable> tasks = new ArrayList<>(2);
    lock.lock();
    try {
      change.run();
      if (!writing && queue.hasBatch()) {
        if (!gathering.contains(Thread.currentThread())) {
          writing = true;
          tasks.add(this::write);
        }
      } else if (!writing && !making && queue.isClosing() && !ended) {
        ended = true;
        tasks.add(this::end);
      }
      if (!making && queue.needsSegment()) {
        making = true;
        tasks.add(this::make);
      }
    } finally {
      lock.unlock();
    }
    tasks.forEach(this::start);
  }

  private void start(Runnable task) {
    try {
      setup.executor().execute(task);
    } catch (RejectedExecutionException e) {
      // It was shut down: what was taken, and the seal, shall come to the disk nevertheless.
      task.run();
    }
  }

  /** Writes one batch, which is empty where the journal failed meanwhile. One at a time. */
  private void write() {
    List<Pending> batch = ask(queue::nextBatch);
    try {
      writer.write(batch);
    } catch (IOException | RuntimeException e) {
      if (e instanceof DiskFullException full && ask(() -> queue.takeBack(batch, full))) {
        change(() -> writing = false);
        return;
      }
      // Whatever went wrong, what is on the disk now is unknown.
      fail(e);
      change(() -> writing = false);
      failAll(batch);
      return;
    }
    advance(batch);
    Instant now = setup.clock().instant();
    change(
        () -> {
          writing = false;
          queue.written(batch, now);
        });
    batch.forEach(frame -> frame.durable().complete(null));
  }

  private void advance(List<Pending> written) {
    long incarnation = position.map(JournalPosition::incarnation).orElse(0L);
    for (Pending frame : written) {
      if (frame.kind() == FrameKind.INCARNATION) {
        incarnation = IncarnationMark.decode(frame.plaintext()).incarnation();
      }
    }
    if (incarnation > 0 && !written.isEmpty()) {
      Pending last = written.getLast();
      long segment = last.segment().number();
      long end = last.offset() + last.size();
      position = Optional.of(new JournalPosition(incarnation, files.generation(), segment, end));
    }
  }

  /** Makes the next segment. One at a time. */
  private void make() {
    try {
      Segment made = files.create(queue.table().next());
      if (seal != 0) {
        markOpened(made);
      }
      change(
          () -> {
            making = false;
            queue.table().add(made.number());
            queue.tail().add(made);
          });
    } catch (JournalException e) {
      change(
          () -> {
            making = false;
            queue.tail().failed(e);
          });
    } catch (IOException | RuntimeException e) {
      fail(e);
      change(() -> making = false);
    }
  }

  /** Before anything is written to {@code made}: from here on it must not be missing. */
  private void markOpened(Segment made) throws IOException {
    if (sealed == null) {
      sealed = files.open(made.number() - 1);
    }
    try {
      sealed.markOpened(seal);
    } catch (DiskFullException e) {
      closeQuietly(made);
      throw new JournalException(Problem.FULL, e);
    }
    seal = 0;
    closeQuietly(sealed);
  }

  /** Seals and lets go of everything, once nothing waits any more. */
  private void end() {
    Throwable problem = queue.failure();
    Tail tail = queue.tail();
    try {
      if (problem == null && tail.segment() != null) {
        tail.segment().seal(tail.offset());
      }
    } catch (IOException e) {
      problem = new JournalException(Problem.FAILED, e);
    }
    // After a failure, segments before the tail can be open too.
    files.closeCreated();
    closeQuietly(sealed);
    letGo.run();
    if (problem == null) {
      closed.complete(null);
    } else {
      closed.completeExceptionally(problem);
    }
  }

  static void closeQuietly(Closeable file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      // All that counts was synced before.
    }
  }
}
