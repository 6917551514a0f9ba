package io.novakms.cli.audit;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The numbers that were seen of one run, in any order. It needs about two bits for each. */
final class SeqSet {
  private static final int PAGE_SIZE = 1024;

  private static final int MAX_JUMPS = 8;

  private final TreeMap<Long, Page> pages = new TreeMap<>();

  /** The first jumps in the input. If one is never filled, it has a gap's exact times. */
  private final List<Gap> jumps = new ArrayList<>();

  /** Missing numbers, whose events lie between two times. */
  record Gap(long first, long last, Instant after, Instant before) {
    boolean hasNumbersOf(Gap other) {
      return first == other.first && last == other.last;
    }
  }

  /** Keeps the times of only its lowest and its highest number. */
  private static final class Page {
    private final BitSet seen = new BitSet();
    private Instant ofLowest;
    private Instant ofHighest;
  }

  /** Adds a number, and returns false if it was already there. */
  boolean add(long seq, Instant time) {
    if (!pages.isEmpty() && jumps.size() < MAX_JUMPS && seq - 1 > highest()) {
      jumps.add(new Gap(highest() + 1, seq - 1, pages.lastEntry().getValue().ofHighest, time));
    }
    Page page = pages.computeIfAbsent(seq / PAGE_SIZE, any -> new Page());
    int bit = (int) (seq % PAGE_SIZE);
    if (page.seen.get(bit)) {
      return false;
    }
    page.seen.set(bit);
    if (page.seen.nextSetBit(0) == bit) {
      page.ofLowest = time;
    }
    if (page.seen.length() == bit + 1) {
      page.ofHighest = time;
    }
    return true;
  }

  boolean contains(long seq) {
    Page page = pages.get(seq / PAGE_SIZE);
    return page != null && page.seen.get((int) (seq % PAGE_SIZE));
  }

  long lowest() {
    return pages.firstKey() * PAGE_SIZE + pages.firstEntry().getValue().seen.nextSetBit(0);
  }

  long highest() {
    return pages.lastKey() * PAGE_SIZE + pages.lastEntry().getValue().seen.length() - 1;
  }

  /** Returns a measure of the memory in use. */
  int pageCount() {
    return pages.size();
  }

  /** Reports the gaps between the lowest and the highest number, in ascending order. */
  void forEachGap(Consumer<Gap> action) {
    long previous = lowest() - 1;
    Instant after = Instant.MIN;
    for (Map.Entry<Long, Page> entry : pages.entrySet()) {
      Page page = entry.getValue();
      int lowestBit = page.seen.nextSetBit(0);
      for (int bit = lowestBit; bit >= 0; bit = page.seen.nextSetBit(bit + 1)) {
        long seq = entry.getKey() * PAGE_SIZE + bit;
        if (seq > previous + 1) {
          Gap gap =
              bit == lowestBit
                  ? new Gap(previous + 1, seq - 1, after, page.ofLowest)
                  : new Gap(previous + 1, seq - 1, page.ofLowest, page.ofHighest);
          action.accept(jumps.stream().filter(gap::hasNumbersOf).findFirst().orElse(gap));
        }
        previous = seq;
      }
      after = page.ofHighest;
    }
  }
}
