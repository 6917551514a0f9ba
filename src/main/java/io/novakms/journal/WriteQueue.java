package io.novakms.journal;

import io.novakms.disk.DiskFullException;
import io.novakms.journal.JournalException.Problem;
import io.novakms.journal.JournalStatus.State;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a journal has taken and not written yet: gives each frame its place, and gives them out
 * again as batches, in the same order. It decides what is taken and does no I/O. Guarded by the
 * lock of {@link JournalWriter}, but for {@link #failure}.
 */
final class WriteQueue {
  private static final int MAX_BATCH_BYTES = 1 << 20;

  /** What waits takes memory, so it must not be more than this. */
  private static final long MAX_PENDING_SEGMENTS = 2;

  private final LoadedSegments loaded;
  private final int segmentBytes;
  private final SegmentTable table;
  private final Tail tail;
  private final Deque<Pending> pending = new ArrayDeque<>();
  private CompletableFuture<Void> lastAppended = CompletableFuture.completedFuture(null);
  private long pendingBytes;
  private byte[] incarnation;
  private long incarnationSegment;
  private List<Pending> unwritten = List.of();
  private JournalException full;
  private boolean isRetried;
  private boolean closing;
  private volatile JournalException failure;
  private long writtenRecords;
  private long syncs;
  private Instant lastSync;

  /** Goes on behind what was loaded, in segments of {@code segmentBytes}. */
  WriteQueue(LoadedSegments loaded, int segmentBytes) {
    this.loaded = loaded;
    this.segmentBytes = segmentBytes;
    this.table = new SegmentTable(loaded.history(), segmentBytes);
    this.tail = new Tail(segmentBytes);
    if (loaded.history().isWhole()) {
      // Else that incarnation is over: written again, it would be behind the cut, as if it had gone
      // on.
      this.incarnation = loaded.history().incarnation().map(IncarnationMark::encoded).orElse(null);
      this.incarnationSegment = loaded.history().incarnationSegment();
    }
  }

  SegmentTable table() {
    return table;
  }

  Tail tail() {
    return tail;
  }

  /**
   * Takes a frame.
   *
   * @param maintenance see {@link Tail#place}
   * @param durable to be completed once the frame is on the disk
   * @throws JournalException where it is not taken; nothing has changed then
   */
  void take(
      FrameKind kind, byte[] plaintext, boolean maintenance, CompletableFuture<Void> durable) {
    if (isEnded()) {
      throw failure != null ? failure : new JournalException(Problem.CLOSED, null);
    }
    if (full != null) {
      throw full;
    }
    if (pendingBytes > MAX_PENDING_SEGMENTS * segmentBytes) {
      throw new JournalException(Problem.BUSY, null);
    }
    long offset = tail.place(kind, Frame.sizeOf(plaintext.length), maintenance);
    Pending frame = new Pending(tail.segment(), offset, kind, plaintext, durable);
    pending.add(frame);
    pendingBytes += frame.size();
    lastAppended = durable;
    if (kind == FrameKind.INCARNATION) {
      incarnation = plaintext;
      incarnationSegment = tail.segment().number();
    }
  }

  /**
   * Takes the node's incarnation again, where the last word of it is in the segment {@code number}.
   */
  void keepIncarnation(long number) {
    if (incarnationSegment == number) {
      take(FrameKind.INCARNATION, incarnation, true, new CompletableFuture<>());
    }
  }

  /** Completes once all that was taken by now is on the disk. */
  CompletableFuture<Void> lastAppended() {
    return lastAppended;
  }

  /** Whether a batch is to be written now. */
  boolean hasBatch() {
    return full == null ? !pending.isEmpty() : isRetried;
  }

  /**
   * Takes back a batch for which the disk had no room, and nothing more until it has: the batch has
   * its place, and is written there as it is.
   *
   * @return whether it is taken; nothing is written again after the end
   */
  boolean takeBack(List<Pending> batch, DiskFullException cause) {
    if (isEnded()) {
      return false;
    }
    unwritten = batch;
    full = new JournalException(Problem.FULL, cause);
    isRetried = false;
    return true;
  }

  /** What was taken back is to be written again. */
  void retry() {
    isRetried = true;
  }

  /**
   * The next frames of one segment, which are to be written at once; none where none waits. What
   * was taken back comes first, as the same list.
   */
  List<Pending> nextBatch() {
    if (full != null) {
      return unwritten;
    }
    List<Pending> batch = new ArrayList<>();
    long bytes = 0;
    Pending next = pending.peek();
    Segment segment = next == null ? null : next.segment();
    while (next != null && next.segment() == segment && bytes < MAX_BATCH_BYTES) {
      batch.add(pending.remove());
      bytes += next.size();
      next = pending.peek();
    }
    pendingBytes -= bytes;
    return batch;
  }

  /** {@code batch} came to the disk. */
  void written(List<Pending> batch, Instant now) {
    full = null;
    unwritten = List.of();
    if (!batch.isEmpty()) {
      writtenRecords += batch.size();
      syncs++;
      lastSync = now;
      table.writesTo(batch.get(0).segment().number(), now.toEpochMilli());
    }
  }

  /** Takes nothing more. */
  void close() {
    closing = true;
    retry();
  }

  boolean isClosing() {
    return closing;
  }

  /** Takes nothing more, and gives out what will not be written. */
  List<Pending> fail(Throwable cause) {
    if (failure == null) {
      failure =
          cause instanceof JournalException named
              ? named
              : new JournalException(Problem.FAILED, cause);
    }
    List<Pending> lost = new ArrayList<>(unwritten);
    lost.addAll(pending);
    unwritten = List.of();
    pending.clear();
    pendingBytes = 0;
    return lost;
  }

  /** Why the journal failed; null where it did not. May be called without the lock. */
  JournalException failure() {
    return failure;
  }

  /** Whether a segment is to be made ahead. */
  boolean needsSegment() {
    return !isEnded() && tail.spare() == null && tail.problem() == null;
  }

  /** Whether no segment could be made, so that it is to be tried again. */
  boolean lacksSegment() {
    return !isEnded() && tail.problem() != null;
  }

  /** The number of the segment to clean next; 0 where there is none that is worth it. */
  long toClean(long currentBytes) {
    return isEnded() ? 0 : table.toClean(currentBytes, tail.problem() != null);
  }

  /**
   * Returns the oldest segment if it is finished and older than {@code maxAgeMs}; else 0. If such a
   * segment is still in use, this ends it, so that a later call returns it.
   */
  long retireAged(long nowMs, long maxAgeMs) {
    long aged = isEnded() ? 0 : table.aged(nowMs, maxAgeMs);
    if (aged == 0 || table.isFinished(aged)) {
      return aged;
    }
    if (full == null && tail.spare() != null && tail.segment().number() == aged) {
      tail.roll();
      // A segment ends when the next one gets a frame. This frame repeats what is already known.
      byte[] released = ByteBuffer.allocate(Long.BYTES).putLong(aged - 1).array();
      take(FrameKind.RELEASED, released, true, new CompletableFuture<>());
    }
    return 0;
  }

  private boolean isEnded() {
    return failure != null || closing;
  }

  JournalStatus status(Optional<JournalException> otherProblem, Optional<String> healingProblem) {
    String healing = failure == null ? "" : healingProblem.map(why -> ". " + why).orElse("");
    JournalException refusal = full != null ? full : tail.problem();
    return new JournalStatus(
        state(refusal),
        Optional.ofNullable(failure != null ? failure : refusal)
            .or(() -> otherProblem)
            .map(problem -> problem.getMessage() + healing),
        table.count(),
        table.bytes(),
        (long) pending.size() + unwritten.size(),
        pendingBytes,
        writtenRecords,
        syncs,
        Optional.ofNullable(lastSync),
        table.released(),
        loaded.records(),
        loaded.history().tornBytes(),
        loaded.others());
  }

  private State state(JournalException refusal) {
    if (failure != null) {
      return State.FAILED;
    }
    if (closing) {
      return State.CLOSED;
    }
    if (refusal == null) {
      return State.OPEN;
    }
    return refusal.problem() == Problem.FULL ? State.FULL : State.NO_SEGMENT;
  }
}
