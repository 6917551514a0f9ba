package io.novakms.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The segments of one journal as they are on disk. Checks and reads them, and changes none. */
final class SegmentHistory {
  private static final long FIRST = 1;

  private final SegmentFiles files;
  private final TreeSet<Long> numbers;
  private final TreeMap<Long, Long> segments = new TreeMap<>();
  private final Map<Long, Long> times = new HashMap<>();
  private final Map<Long, Long> checkedEnds = new HashMap<>();
  private long released;
  private long last;
  private SegmentEnd end;
  private IncarnationMark incarnation;
  private long incarnationSegment;
  private long cutSegment;
  private boolean isRewritten;
  private Optional<DamagedException> gap = Optional.empty();

  private SegmentHistory(SegmentFiles files) throws IOException {
    this.files = files;
    this.numbers = files.numbers();
  }

  /**
   * Checks everything that counts: headers, checksums, seals, that none is missing, and that every
   * record can be read.
   *
   * @throws DamagedException where something is not as it was written
   */
  static SegmentHistory of(SegmentFiles files) throws IOException {
    SegmentHistory history = ofRemains(files);
    if (history.gap.isPresent()) {
      throw history.gap.get();
    }
    return history;
  }

  /** As {@link #of}, but accepts a {@link #gap}, which an interrupted deletion leaves. */
  static SegmentHistory ofRemains(SegmentFiles files) throws IOException {
    SegmentHistory history = new SegmentHistory(files);
    history.check();
    return history;
  }

  /** Returns why the beginning of the journal is missing; empty if it has all its segments. */
  Optional<DamagedException> gap() {
    return gap;
  }

  /** The numbers of all files, unused ones included. */
  TreeSet<Long> numbers() {
    return numbers;
  }

  /** The lengths of the segments that count, by number; to be changed by the owner. */
  TreeMap<Long, Long> segments() {
    return segments;
  }

  /** Segments up to this number hold nothing that counts. */
  long released() {
    return released;
  }

  /** The number of the last segment that was written to; 0 where there is none. */
  long last() {
    return last;
  }

  /** How that ends; null where there is none. */
  SegmentEnd end() {
    return end;
  }

  /** Returns how many bytes of an unfinished batch there are. */
  long tornBytes() {
    return end == null ? 0 : end.bytesEnd() - end.keptEnd();
  }

  /** Returns how far the journal reaches; empty if it has no incarnation. */
  Optional<JournalPosition> position() {
    return incarnation()
        .map(
            mark ->
                new JournalPosition(mark.incarnation(), files.generation(), last, end.offset()));
  }

  /** The last incarnation that wrote to it. */
  Optional<IncarnationMark> incarnation() {
    return Optional.ofNullable(incarnation);
  }

  /** Returns whose journal this is and how far it reaches; empty if it has no incarnation. */
  Optional<FoundJournals.Found> found() {
    return position().map(at -> new FoundJournals.Found(files.wallet(), at, isRewritten));
  }

  /** Returns {@link IncarnationMark#lostBytes} of the last incarnation; 0 if there is none. */
  long lostBytes() {
    return incarnation == null ? 0 : incarnation.lostBytes();
  }

  /** Returns {@link IncarnationMark#isSalvage} of the last incarnation. */
  boolean isSalvage() {
    return incarnation != null && incarnation.isSalvage();
  }

  /**
   * Treats a salvaged journal like the damaged one, unless {@code records} may have its records.
   */
  void requireReadableBy(JournalReader records) throws DamagedException {
    if (isSalvage() && !records.takesSalvage()) {
      throw new DamagedException(
          files.name(incarnationSegment), 0, "it has the remains of a damaged journal");
    }
  }

  /** Returns the last incarnation if it had caught up and no segment is missing; otherwise 0. */
  long caughtUpIncarnation() {
    return gap.isEmpty() && incarnation != null && incarnation.isComplete()
        ? incarnation.incarnation()
        : 0;
  }

  /** The segment that says so; 0 where none does. */
  long incarnationSegment() {
    return incarnationSegment;
  }

  /** Whether nothing was cut since that incarnation began. */
  boolean isWhole() {
    return cutSegment == 0 || incarnationSegment > cutSegment;
  }

  /** Returns whether it has the completion mark of a rewrite. */
  boolean isRewritten() {
    return isRewritten;
  }

  /** The latest time that anything in it tells, in Unix milliseconds; 0 where nothing does. */
  long latestMs() {
    return times.values().stream().reduce(0L, Math::max);
  }

  /** Returns {@link #latestMs} of each segment that has a time, by number. */
  Map<Long, Long> times() {
    return times;
  }

  /** Whether nothing was written between {@code earlier} and this. */
  boolean isAsIn(SegmentHistory earlier) {
    return numbers.equals(earlier.numbers)
        && last == earlier.last
        && (last == 0 || end.equals(earlier.end));
  }

  /** Hands on all records, in the order in which they were written; says how many. */
  long deliver(JournalReader records) throws IOException {
    if (!segments.isEmpty()) {
      records.begin(latestMs(), incarnation != null && incarnation.known().isEmpty());
    }
    long[] count = {0};
    for (long number : segments.keySet()) {
      try (Segment segment = files.open(number)) {
        FrameCodec codec = segment.codec();
        // The host may have changed the file since it was checked.
        SegmentScan.Visitor replay =
            frame -> {
              byte[] plaintext = codec.open(frame);
              if (frame.kind() == FrameKind.ENTRY) {
                EntryCodec.Content entry = codec.decode(frame, plaintext, EntryCodec::decodeAny);
                entry.deliverTo(records);
                entry.deliverTo(stored -> count[0]++);
              }
            };
        long reached = new SegmentScan(segment).run(replay).offset();
        if (reached < checkedEnds.get(number)) {
          throw new DamagedException(segment.name(), reached, "it lost records while it was read");
        }
      }
    }
    return count[0];
  }

  /** Reads all segments, from the last that was written to to the first that still counts. */
  private void check() throws IOException {
    for (long number : numbers.descendingSet()) {
      if (last == 0) {
        check(number);
      }
    }
    if (last == 0 && !numbers.isEmpty() && numbers.first() != FIRST) {
      gap = Optional.of(missing(numbers.first() - 1));
    }
    for (long number = last - 1; number > released; number--) {
      if (!numbers.contains(number)) {
        if (numbers.lower(number) == null) {
          gap = Optional.of(missingAtBeginning(number));
          return;
        }
        throw missing(number);
      }
      check(number);
    }
  }

  /** A doubtful tail may hide the release of one segment, which then can't be put back. */
  private DamagedException missingAtBeginning(long number) {
    boolean isDoubtful = end.kind() == SegmentEnd.Kind.UNFINISHED && end.isCut();
    // The previous release may have been in the missing segment.
    if (!isDoubtful || gap.isPresent() || released != 0 && released != number - 1) {
      return missing(number);
    }
    String what = "the last write is damaged, and may have deleted %s. If not, put that file back";
    return new DamagedException(files.name(last), end.offset(), what.formatted(files.name(number)));
  }

  private DamagedException missing(long number) {
    return new MissingSegmentException(files.name(number), "the file is missing");
  }

  private void check(long number) throws IOException {
    try (Segment segment = files.open(number)) {
      SegmentEnd found = new SegmentScan(segment).run(frame -> check(segment, frame));
      if (last == 0) {
        if (found.kind() == SegmentEnd.Kind.UNUSED) {
          return;
        }
        last = number;
        end = found;
        if (found.nextMustFollow() && !numbers.contains(number + 1)) {
          throw missing(number + 1);
        }
      } else if (found.kind() == SegmentEnd.Kind.UNUSED
          || found.kind() == SegmentEnd.Kind.UNFINISHED) {
        throw new DamagedException(
            segment.name(), found.offset(), "it has no end, although the next segment was written");
      }
      segments.put(number, segment.file().size());
      checkedEnds.put(number, found.offset());
      if (found.isCut()) {
        cutSegment = Math.max(cutSegment, number);
      }
    }
  }

  private void check(Segment segment, Frame frame) throws IOException {
    FrameCodec codec = segment.codec();
    byte[] plaintext = codec.open(frame);
    switch (frame.kind()) {
      case RELEASED -> released = Math.max(released, ByteBuffer.wrap(plaintext).getLong());
      case REWRITTEN -> isRewritten = true;
      case INCARNATION ->
          noteMark(segment, codec.decode(frame, plaintext, IncarnationMark::decode));
      default ->
          codec
              .decode(frame, plaintext, EntryCodec::decodeAny)
              .deliverTo(change -> noteTime(segment, change.record().updatedAtMs()));
    }
  }

  /** Segments are read from the last one to the first, and the last word counts. */
  private void noteMark(Segment segment, IncarnationMark mark) {
    noteTime(segment, mark.atMs());
    if (segment.number() >= incarnationSegment) {
      incarnationSegment = segment.number();
      incarnation = mark;
    } else if (mark.incarnation() > incarnation.incarnation()) {
      // Incarnations only grow, so the later segments were copied over another journal.
      gap =
          Optional.of(
              new MissingSegmentException(
                  segment.name(), "it belongs to a later journal than the files after it"));
    }
  }

  private void noteTime(Segment segment, long atMs) {
    times.merge(segment.number(), atMs, Math::max);
  }
}
