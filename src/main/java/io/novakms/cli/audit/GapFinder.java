package io.novakms.cli.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the numbers that one node's log lacks, in bounded memory. Concurrent requests log out of
 * order, and each start of the node counts from 1 again.
 */
final class GapFinder {
  private static final int MAX_OPEN_GAPS = 20_000;

  /** A line that was only overtaken is not this much newer than all lines before it. */
  private static final Duration MIN_RESTART = Duration.ofSeconds(1);

  private final Consumer<Gap> found;
  private final TreeMap<Long, Gap> open = new TreeMap<>();
  private long highest;
  private Instant latest = Instant.MIN;

  /** Missing numbers, and the times of the events around them. */
  record Gap(long first, long last, Instant after, Instant before) {
    /** Returns whether these events are older than the log, as after a rotation of its files. */
    boolean precedesLog() {
      return after.equals(Instant.MIN);
    }
  }

  GapFinder(Consumer<Gap> found) {
    this.found = found;
  }

  void add(long seq, Instant time) {
    if (seq <= highest && !fill(seq, time)) {
      finish();
    }
    if (seq > highest) {
      keep(new Gap(highest + 1, seq - 1, latest, time));
      highest = seq;
      latest = time;
    }
  }

  /** Reports the gaps that are still open, because the node's run has ended. */
  void finish() {
    open.values().forEach(found);
    open.clear();
    highest = 0;
  }

  /** Returns whether the event belongs into a gap, rather than to the node's next run. */
  private boolean fill(long seq, Instant time) {
    Map.Entry<Long, Gap> below = open.floorEntry(seq);
    if (below == null
        || below.getValue().last() < seq
        || below.getKey() == 1 && Duration.between(latest, time).compareTo(MIN_RESTART) > 0) {
      return false;
    }
    Gap gap = open.remove(below.getKey());
    keep(new Gap(gap.first(), seq - 1, gap.after(), time));
    keep(new Gap(seq + 1, gap.last(), time, gap.before()));
    return true;
  }

  private void keep(Gap gap) {
    if (gap.first() <= gap.last()) {
      open.put(gap.first(), gap);
    }
    if (open.size() > MAX_OPEN_GAPS) {
      found.accept(open.pollFirstEntry().getValue());
    }
  }
}
