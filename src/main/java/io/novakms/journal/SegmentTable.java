package io.novakms.journal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Which segments there are. Guarded by the journal's lock. */
final class SegmentTable {
  /** Spare room, in segments, before it pays to clean any. */
  private static final int SLACK = 4;

  private final TreeMap<Long, Long> bytesByNumber;

  /** When each segment was first written to; for a loaded segment, the latest time in it. */
  private final Map<Long, Long> times = new HashMap<>();

  private final int segmentBytes;
  private long bytes;
  private long next;
  private long unfinished;
  private long released;

  /** The segments that were loaded, all of them finished. */
  SegmentTable(SegmentHistory loaded, int segmentBytes) {
    this.bytesByNumber = loaded.segments();
    this.segmentBytes = segmentBytes;
    this.next = loaded.last() + 1;
    this.unfinished = next;
    this.bytes = bytesByNumber.values().stream().mapToLong(Long::longValue).sum();
    bytesByNumber.forEach(
        (number, _) -> times.put(number, loaded.times().getOrDefault(number, 0L)));
  }

  long next() {
    return next;
  }

  /** The segment that was to be made next was made. */
  void add(long number) {
    bytesByNumber.put(number, (long) segmentBytes);
    bytes += segmentBytes;
    next = number + 1;
  }

  /** All before {@code number} are finished. */
  void writesTo(long number, long nowMs) {
    unfinished = number;
    times.putIfAbsent(number, nowMs);
  }

  boolean isFinished(long number) {
    return number < unfinished;
  }

  /** Returns the oldest segment, finished or not, if it is older than {@code maxAgeMs}; else 0. */
  long aged(long nowMs, long maxAgeMs) {
    long oldest = bytesByNumber.isEmpty() ? 0 : bytesByNumber.firstKey();
    // A time far in the future comes from a wrong clock, and must not keep the segment until then.
    return Math.abs(nowMs - times.getOrDefault(oldest, nowMs)) > maxAgeMs ? oldest : 0;
  }

  /**
   * The oldest segment, where it is finished and enough was replaced; else 0.
   *
   * @param currentBytes what is needed of all segments
   * @param noRoom whether the disk has no room for another one
   */
  long toClean(long currentBytes, boolean noRoom) {
    if (bytesByNumber.isEmpty() || bytesByNumber.firstKey() >= unfinished) {
      return 0;
    }
    long slack = (long) SLACK * segmentBytes;
    boolean wasteful = bytes > 2 * currentBytes + slack;
    // Each restart leaves a short one.
    boolean crowded = count() > 2 * (SLACK + bytes / segmentBytes);
    boolean hopeful = noRoom && bytes > currentBytes + segmentBytes;
    // A long copy is split at once, while the space of the journal that it replaced is still free.
    boolean oversized = bytesByNumber.firstEntry().getValue() > slack;
    return wasteful || crowded || hopeful || oversized ? bytesByNumber.firstKey() : 0;
  }

  void release(long number) {
    bytes -= bytesByNumber.remove(number);
    times.remove(number);
    released++;
  }

  /** Returns the numbers of the segments after {@code number}. */
  List<Long> numbersAfter(long number) {
    return List.copyOf(bytesByNumber.tailMap(number, false).keySet());
  }

  int count() {
    return bytesByNumber.size();
  }

  long bytes() {
    return bytes;
  }

  /** How many were released. */
  long released() {
    return released;
  }
}
