package io.novakms.quorum;

import io.novakms.registry.rpc.ChainBlock;
import java.util.Comparator;

/**
 * The place of a block in the history of the registry. Positions are ordered by time first, so that
 * the order survives a chain that is reset or replaced and counts its blocks from zero again.
 *
 * @param seconds the block's timestamp, in Unix seconds
 * @param block the block's number
 */
public record ChainPosition(long seconds, long block) implements Comparable<ChainPosition> {
  /** The position before every block. */
  public static final ChainPosition START = new ChainPosition(0, 0);

  private static final Comparator<ChainPosition> ORDER =
      Comparator.comparingLong(ChainPosition::seconds).thenComparingLong(ChainPosition::block);

  /** Rejects negative numbers. */
  public ChainPosition {
    if (seconds < 0 || block < 0) {
      throw new IllegalArgumentException("a block's time and number must not be negative");
    }
  }

  /** Returns the position of {@code block}. */
  public static ChainPosition of(ChainBlock block) {
    return new ChainPosition(block.timestamp().getEpochSecond(), block.number());
  }

  /** Returns whether this position precedes {@code other}. */
  public boolean isBefore(ChainPosition other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(ChainPosition other) {
    return ORDER.compare(this, other);
  }
}
