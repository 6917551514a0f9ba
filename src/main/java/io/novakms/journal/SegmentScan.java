package io.novakms.journal;

import io.novakms.journal.SegmentEnd.Kind;
import java.io.IOException;

/**
 * Reads a segment from its first frame to its end, and tells a tail that a crash tore from damage.
 *
 * <p>A batch is synced before the next one is written. So a crash can harm one batch only, the last
 * one. Each frame says where its batch began: where a frame is bad and one of a later batch is
 * behind it, or the end of the segment was written, the bad one had been synced, and was damaged
 * since. Otherwise an unwritten sector in the bad frame shows that its batch was never synced. A
 * tail without one may have been damaged later, and counts as cut.
 */
final class SegmentScan {
  /** What is done with each frame. */
  @FunctionalInterface
  interface Visitor {
    void visit(Frame frame) throws IOException;
  }

  private final Segment segment;
  private final FrameReader reader;
  private final long limit;

  SegmentScan(Segment segment) throws IOException {
    this.segment = segment;
    this.limit = segment.file().size();
    this.reader = new FrameReader(segment.file(), segment.codec(), limit);
  }

  /**
   * Shows {@code visitor} all frames in order but those that end the segment.
   *
   * @throws DamagedException where something is not as it was written; see there
   */
  SegmentEnd run(Visitor visitor) throws IOException {
    long offset = SegmentHeader.BYTES;
    long batchStart = offset;
    Frame frame = reader.at(offset);
    while (frame != null && !frame.kind().endsSegment()) {
      if (frame.batchStart() != offset && frame.batchStart() != batchStart) {
        throw damaged(offset, "it belongs to no batch that began before it");
      }
      batchStart = frame.batchStart();
      visitor.visit(frame);
      offset = frame.end();
      frame = reader.at(offset);
    }
    return frame == null ? unfinished(offset) : ended(frame);
  }

  private SegmentEnd ended(Frame end) throws IOException {
    segment.codec().open(end);
    if (end.kind() == FrameKind.ROLLED) {
      requireLength(segment.header().bytes());
      return new SegmentEnd(Kind.ROLLED, false, end.offset(), end.end(), end.end());
    }
    boolean isCut = end.kind() == FrameKind.CUT;
    long bytesEnd = reader.endOfBytes(end.end());
    if (limit == end.end() + Frame.MARK_BYTES && bytesEnd > end.end()) {
      // What is there, be it torn, was written once the next segment existed.
      return new SegmentEnd(Kind.OPENED, isCut, end.offset(), limit, limit);
    }
    if (limit != end.end() + Frame.MARK_BYTES) {
      // The process ended before it gave back what is behind the seal: what was cut may be there.
      requireLength(segment.header().bytes());
    }
    return new SegmentEnd(Kind.CLOSED, isCut, end.offset(), end.end(), bytesEnd);
  }

  private SegmentEnd unfinished(long offset) throws IOException {
    long tornEnd = reader.endOfBytes(offset);
    Frame later = reader.next(offset, tornEnd);
    while (later != null) {
      if (later.batchStart() > offset) {
        throw damaged(offset, "a record is damaged, but later ones are intact");
      }
      later = reader.next(later.offset(), tornEnd);
    }
    if (limit != segment.header().bytes()) {
      throw damaged(
          offset, "the segment's end is damaged or missing; the file has " + limit + " bytes");
    }
    boolean unused = offset == SegmentHeader.BYTES && tornEnd == offset;
    Kind kind = unused ? Kind.UNUSED : Kind.UNFINISHED;
    boolean isCut = tornEnd > offset && !reader.isUnfinished(offset);
    return new SegmentEnd(kind, isCut, offset, offset, tornEnd);
  }

  private void requireLength(long bytes) throws IOException {
    if (limit != bytes) {
      throw damaged(limit, "the file has " + limit + " bytes instead of " + bytes);
    }
  }

  private DamagedException damaged(long offset, String what) {
    return new DamagedException(segment.name(), offset, what);
  }
}
