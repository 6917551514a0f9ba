package io.novakms.journal;

import io.novakms.disk.DiskFullException;
import java.io.IOException;
import java.util.List;

/** Writes batches one after another. Used by one thread at a time. */
final class BatchWriter {
  private Segment segment;
  private long end;
  private List<Pending> unwritten;
  private byte[] sealed;

  /**
   * Writes {@code batch}, frames of one segment that follow each other, and returns once it is on
   * the disk. Where it begins a segment, the one before is ended first, also on the disk.
   *
   * @throws DiskFullException where the disk has no room; the same list may be written again then
   */
  void write(List<Pending> batch) throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    Pending first = batch.get(0);
    if (first.segment() != segment) {
      roll(first.segment());
    }
    long start = first.offset();
    Pending last = batch.get(batch.size() - 1);
    if (batch != unwritten) {
      // Kept for another try: ciphers refuse to seal with the same nonce twice.
      sealed = sealed(batch, start, (int) (last.offset() + last.size() - start));
      unwritten = batch;
    }
    segment.file().write(start, sealed, 0, sealed.length);
    segment.file().sync();
    end = start + sealed.length;
    unwritten = null;
    sealed = null;
  }

  private byte[] sealed(List<Pending> batch, long start, int length) {
    byte[] bytes = new byte[length];
    for (Pending frame : batch) {
      int at = (int) (frame.offset() - start);
      segment.codec().write(frame.kind(), frame.offset(), start, frame.plaintext(), bytes, at);
    }
    return bytes;
  }

  private void roll(Segment next) throws IOException {
    if (segment != null) {
      segment.mark(FrameKind.ROLLED, end);
      segment.close();
    }
    segment = next;
    end = SegmentHeader.BYTES;
  }
}
