package io.novakms.registry;

import io.novakms.registry.rpc.ChainBlock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;

/**
 * Measures the time between blocks from the heads that a node reads anyway. It follows a chain that
 * changes its pace, and ignores pauses and missed blocks. Thread-safe.
 */
final class BlockMeter {
  /** Timestamps have whole seconds, so a sample of this length is exact to about 3%. */
  private static final Duration MIN_SPAN = Duration.ofSeconds(30);

  private static final int MIN_BLOCKS = 5;
  private static final int SAMPLES = 5;

  private final Deque<Duration> samples = new ArrayDeque<>();

  /** The head at which the current sample began; null before the first. */
  private ChainBlock start;

  synchronized void saw(ChainBlock head) {
    if (start == null || head.number() < start.number()) {
      start = head;
      return;
    }
    long blocks = head.number() - start.number();
    Duration span = Duration.between(start.timestamp(), head.timestamp());
    if (blocks >= MIN_BLOCKS && span.compareTo(MIN_SPAN) >= 0) {
      if (samples.size() == SAMPLES) {
        samples.removeFirst();
      }
      samples.addLast(span.dividedBy(blocks));
      start = head;
    }
  }

  /** Returns the shortest recent sample, because a pause only ever lengthens one. */
  synchronized Optional<Duration> interval() {
    return samples.stream().min(Comparator.naturalOrder());
  }
}
