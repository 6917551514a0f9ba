package io.novakms.journal;

import io.novakms.disk.Disk;
import io.novakms.disk.DiskFile;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The intact frames of one wallet's journal, which may be damaged anywhere. Every frame is
 * authenticated as usual, but nothing shows what is missing between them. Changes no file.
 */
final class JournalRemains {
  private final Disk disk;
  private final SegmentFiles files;
  private final List<String> names;
  private Optional<Wallet> wallet = Optional.empty();
  private long released;
  private long latestMs;
  private long lastIncarnation;
  private long caughtUpIncarnation;
  private boolean wasAlone;
  private boolean isRewritten;
  private long readableBytes;
  private long unreadableBytes;

  @FunctionalInterface
  private interface Visitor {
    void visit(FrameCodec codec, Frame frame, byte[] plaintext) throws IOException;
  }

  /**
   * Surveys the segments with these names, which must be in ascending order.
   *
   * @param files the segments of any wallet under the same master secret
   * @throws LaterFormatException if a later release wrote one of them
   */
  JournalRemains(JournalSetup setup, SegmentFiles files, List<String> names) throws IOException {
    this.disk = setup.disk();
    this.files = files;
    this.names = List.copyOf(names);
    for (String name : names) {
      unreadableBytes += scan(name, this::survey);
    }
    long first = Math.min(released + 1, lastNumber());
    long present = names.stream().filter(name -> SegmentFiles.numberOf(name) >= first).count();
    long missing = lastNumber() - first + 1 - present;
    // The frame that released the oldest segments may be the damaged one.
    long beforeFirst = Math.max(0, SegmentFiles.numberOf(names.get(0)) - first - 1);
    unreadableBytes += Math.min(missing - beforeFirst, Integer.MAX_VALUE) * setup.segmentBytes();
  }

  List<String> names() {
    return names;
  }

  /** Returns the journal's wallet; empty if no header is readable. */
  Optional<Wallet> wallet() {
    return wallet;
  }

  long lastNumber() {
    return SegmentFiles.numberOf(names.get(names.size() - 1));
  }

  /** Returns the latest time in an intact frame, in Unix milliseconds; 0 if there is none. */
  long latestMs() {
    return latestMs;
  }

  /** Returns the highest incarnation in an intact frame; 0 if there is none. */
  long lastIncarnation() {
    return lastIncarnation;
  }

  /** Returns the highest incarnation that an intact frame shows as caught up; 0 if none does. */
  long caughtUpIncarnation() {
    return caughtUpIncarnation;
  }

  /**
   * Returns whether a later journal has replaced this one. Its records must then not be salvaged,
   * because the members may have forgotten their deletions since.
   *
   * @param caughtUpSince the latest incarnation that has caught up in any journal of the directory
   */
  boolean isSuperseded(long caughtUpSince, Predicate<Wallet> wasLastUser) {
    // Records do not date a journal, because they may be copies of older ones.
    return lastIncarnation > 0
        && caughtUpSince > Math.max(latestMs, lastIncarnation)
        && wallet.filter(wasLastUser).isEmpty();
  }

  /** Returns whether the completion mark of a rotation is intact. */
  boolean isRewritten() {
    return isRewritten;
  }

  long readableBytes() {
    return readableBytes;
  }

  /** Returns an estimate: a missing segment counts as full. */
  long unreadableBytes() {
    return unreadableBytes;
  }

  /** Passes on the intact entries, in the order in which they were written. */
  void deliver(JournalReader records) throws IOException {
    records.begin(latestMs, wasAlone);
    for (String name : names) {
      if (SegmentFiles.numberOf(name) > released) {
        scan(
            name,
            (codec, frame, plaintext) -> {
              if (frame.kind() == FrameKind.ENTRY) {
                codec.decode(frame, plaintext, EntryCodec::decodeAny).deliverTo(records);
              }
            });
      }
    }
  }

  private void survey(FrameCodec codec, Frame frame, byte[] plaintext) throws IOException {
    readableBytes += frame.end() - frame.offset();
    switch (frame.kind()) {
      case RELEASED -> released = Math.max(released, ByteBuffer.wrap(plaintext).getLong());
      case REWRITTEN -> isRewritten = true;
      case INCARNATION -> {
        IncarnationMark mark = codec.decode(frame, plaintext, IncarnationMark::decode);
        latestMs = Math.max(latestMs, mark.atMs());
        lastIncarnation = Math.max(lastIncarnation, mark.incarnation());
        if (mark.isComplete()) {
          caughtUpIncarnation = Math.max(caughtUpIncarnation, mark.incarnation());
        }
        wasAlone = mark.known().isEmpty();
      }
      case ENTRY ->
          codec
              .decode(frame, plaintext, EntryCodec::decodeAny)
              .deliverTo(change -> latestMs = Math.max(latestMs, change.record().updatedAtMs()));
      default -> {
        // The frames that end a segment have no content.
      }
    }
  }

  /** Shows the intact frames of a segment to {@code visitor}, and counts the other bytes. */
  private long scan(String name, Visitor visitor) throws IOException {
    try (DiskFile file = disk.openForReading(name)) {
      Optional<Segment> segment = files.ofAnyWallet(name, file);
      if (segment.isEmpty()) {
        return file.size();
      }
      wallet = Optional.of(segment.get().header().identity().wallet());
      return scan(segment.get(), visitor);
    }
  }

  private static long scan(Segment segment, Visitor visitor) throws IOException {
    long size = segment.file().size();
    FrameReader reader = new FrameReader(segment.file(), segment.codec(), size);
    long end = reader.endOfBytes(SegmentHeader.BYTES);
    long unreadable = 0;
    long intactEnd = SegmentHeader.BYTES;
    boolean isSealed = false;
    Frame frame = reader.next(intactEnd - Frame.ALIGNMENT, end);
    while (frame != null) {
      Optional<byte[]> plaintext = open(segment, frame);
      if (plaintext.isPresent()) {
        unreadable += frame.offset() - intactEnd;
        intactEnd = frame.end();
        isSealed |= frame.kind().endsSegment();
        visitor.visit(segment.codec(), frame, plaintext.get());
      }
      frame = reader.next(Math.max(frame.offset(), intactEnd - Frame.ALIGNMENT), end);
    }
    long cutOff = isSealed ? 0 : Math.max(0, segment.header().bytes() - size);
    return unreadable + Math.max(0, end - intactEnd) + Math.min(cutOff, Integer.MAX_VALUE);
  }

  private static Optional<byte[]> open(Segment segment, Frame frame) {
    try {
      return Optional.of(segment.codec().open(frame));
    } catch (DamagedException notAuthentic) {
      return Optional.empty();
    }
  }
}
