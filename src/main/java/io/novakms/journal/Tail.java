package io.novakms.journal;

import io.novakms.journal.JournalException.Problem;

/**
 * Where the next frame goes: gives each one a place in the segment in use, or in the spare one that
 * was made ahead. What has a place will find it, so that a disk that fills up refuses records
 * before they are taken, and never after. Guarded by the journal's lock.
 */
final class Tail {
  private static final int RELEASED_BYTES = Frame.sizeOf(Long.BYTES);

  private final int capacity;
  private Segment segment;
  private Segment spare;
  private long offset;
  private JournalException problem;

  /** Nothing yet, for segments of {@code segmentBytes}. */
  Tail(int segmentBytes) {
    this.capacity = segmentBytes - SegmentHeader.BYTES - 2 * Frame.MARK_BYTES - RELEASED_BYTES;
  }

  /**
   * A place for a frame of {@code size} bytes.
   *
   * @param maintenance whether it makes room by and by: it may use what is left of a full disk
   * @return where it is in {@link #segment}
   * @throws JournalException where there is none
   */
  long place(FrameKind kind, int size, boolean maintenance) {
    if (size > capacity) {
      throw new JournalException(Problem.TOO_LARGE, null, capacity);
    }
    if (problem != null && !maintenance) {
      throw problem;
    }
    // The last bytes are kept for releasing a segment, which is what makes room.
    int kept = kind == FrameKind.RELEASED ? 0 : RELEASED_BYTES;
    if (segment == null || offset + size + kept > segment.usableEnd()) {
      if (spare == null) {
        throw problem == null ? new JournalException(Problem.BUSY, null) : problem;
      }
      roll();
    }
    offset += size;
    return offset - size;
  }

  /** Gives all further places in the spare segment, which must exist. */
  void roll() {
    segment = spare;
    offset = SegmentHeader.BYTES;
    spare = null;
  }

  /** Takes a segment that was made. */
  void add(Segment made) {
    problem = null;
    spare = made;
    if (segment == null) {
      roll();
    }
  }

  /** No segment could be made, for {@code reason}. */
  void failed(JournalException reason) {
    problem = reason;
  }

  /** Why there is no further segment; null where there is, or soon will be. */
  JournalException problem() {
    return problem;
  }

  /** The segment in use; null where there is none. */
  Segment segment() {
    return segment;
  }

  /** The one that was made ahead; null where there is none. */
  Segment spare() {
    return spare;
  }

  /** Where the last frame ends that was given a place in the segment in use. */
  long offset() {
    return offset;
  }
}
