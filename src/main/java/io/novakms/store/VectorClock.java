package io.novakms.store;

import io.novakms.model.Wallet;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/**
 * How many writes of each node a record has seen: an immutable map from wallet to counter, in which
 * a missing entry counts 0 (protocol, section 8). Counters are positive: an explicit 0 is the same
 * as none, and is dropped. They end at {@link Long#MAX_VALUE} and never wrap around.
 *
 * <p>The entry-wise maximum makes the clocks a lattice: {@link #max} is associative, commutative
 * and idempotent, and, up to {@link #MAX_ENTRIES} entries, {@link #compareWith} is its partial
 * order.
 */
public final class VectorClock {
  /**
   * The most entries a clock has, which bounds what one record can cost. Where there are more,
   * those with the smallest counters go: since a local write's counter is a time, they belong to
   * nodes that wrote the key long ago. Without them, "after" may read as "concurrent", and then the
   * later time wins all the same.
   */
  public static final int MAX_ENTRIES = 64;

  /** The clock that has seen nothing. */
  public static final VectorClock EMPTY = new VectorClock(NodeSet.NONE, new long[0]);

  /** How long after its last write of a key a node's entry may be {@linkplain #trimmed dropped}. */
  private static final long RECENT_MS = Duration.ofHours(1).toMillis();

  /** Smaller counters are not times: legacy members count their writes from 1. */
  private static final long EARLIEST_TIME_MS = 1_000_000_000_000L;

  /** How one clock compares with another. */
  public enum Order {
    /** Both have seen the same. */
    EQUAL,
    /** The other has seen all that this one has, and more. */
    BEFORE,
    /** This one has seen all that the other has, and more. */
    AFTER,
    /** Each has seen something that the other has not. */
    CONCURRENT
  }

  private final NodeSet nodes;
  private final long[] counters;

  private VectorClock(NodeSet nodes, long[] counters) {
    this.nodes = nodes;
    this.counters = counters;
  }

  /**
   * The clock with these entries; those of 0 are dropped, and those beyond the {@link #MAX_ENTRIES}
   * largest.
   *
   * @throws IllegalArgumentException where a counter is negative
   */
  public static VectorClock of(Map<Wallet, Long> entries) {
    List<Wallet> positive = new ArrayList<>(entries.size());
    entries.forEach(
        (wallet, counter) -> {
          if (counter < 0) {
            throw new IllegalArgumentException("a counter of a vector clock must not be negative");
          }
          if (counter > 0) {
            positive.add(wallet);
          }
        });
    NodeSet nodes = NodeSet.of(positive);
    long[] counters = new long[nodes.size()];
    Arrays.setAll(counters, i -> entries.get(nodes.get(i)));
    return cut(nodes, counters);
  }

  /** How many nodes have an entry. */
  public int size() {
    return counters.length;
  }

  /** The counter of {@code node}; 0 where it has no entry. */
  public long counter(Wallet node) {
    int index = nodes.indexOf(node);
    return index < 0 ? 0 : counters[index];
  }

  /** Calls {@code action} with each entry, sorted by wallet. */
  public void forEach(ObjLongConsumer<Wallet> action) {
    for (int i = 0; i < counters.length; i++) {
      action.accept(nodes.get(i), counters[i]);
    }
  }

  /**
   * This clock with the counter of {@code node} raised by at least one, and to {@code atLeast},
   * which is the time of the write. The result is {@linkplain #trimmed trimmed}.
   *
   * <p>At the end of what is representable, a counter at {@link Long#MAX_VALUE} or a new entry that
   * is smaller than those of a clock of {@link #MAX_ENTRIES}, the clock stays as it is instead of
   * failing. A write under it still wins: its clock equals or succeeds the one it replaces, and its
   * time stamp is later.
   */
  public VectorClock raised(Wallet node, long atLeast) {
    long old = counter(node);
    if (old == Long.MAX_VALUE) {
      return this;
    }
    return max(of(Map.of(node, Math.max(old + 1, atLeast)))).trimmed(atLeast);
  }

  /**
   * Returns this clock without the nodes that last wrote more than an hour before {@code timeMs},
   * except for the latest {@link RecordCost#FREE_NODES}. Otherwise a key that is rewritten would
   * gain an entry for each wallet that the cluster ever had. It is safe for the same reason as
   * {@link #MAX_ENTRIES}.
   */
  VectorClock trimmed(long timeMs) {
    if (counters.length <= RecordCost.FREE_NODES) {
      return this;
    }
    long[] sorted = counters.clone();
    Arrays.sort(sorted);
    long oldest = Math.min(timeMs - RECENT_MS, sorted[sorted.length - RecordCost.FREE_NODES]);
    int[] kept =
        IntStream.range(0, counters.length)
            .filter(i -> counters[i] >= oldest || counters[i] < EARLIEST_TIME_MS)
            .toArray();
    return kept.length == counters.length ? this : select(nodes, counters, kept);
  }

  /** How this clock compares with {@code other}. */
  public Order compareWith(VectorClock other) {
    boolean more = hasSeenMoreThan(other);
    if (other.hasSeenMoreThan(this)) {
      return more ? Order.CONCURRENT : Order.BEFORE;
    }
    return more ? Order.AFTER : Order.EQUAL;
  }

  private boolean hasSeenMoreThan(VectorClock other) {
    for (int i = 0; i < counters.length; i++) {
      if (counters[i] > other.counter(nodes.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** The entry-wise maximum of both clocks, without the entries beyond the {@link #MAX_ENTRIES}. */
  public VectorClock max(VectorClock other) {
    NodeSet all = nodes.union(other.nodes);
    long[] highest = new long[all.size()];
    Arrays.setAll(highest, i -> Math.max(counter(all.get(i)), other.counter(all.get(i))));
    return cut(all, highest);
  }

  /**
   * The clock with the largest counters of these; of equal ones those of the lower wallets. What is
   * left out once never comes back in, whatever order clocks are joined in.
   */
  private static VectorClock cut(NodeSet nodes, long[] counters) {
    if (counters.length <= MAX_ENTRIES) {
      return new VectorClock(nodes, counters);
    }
    int[] kept =
        IntStream.range(0, counters.length)
            .boxed()
            .sorted(Comparator.comparingLong((Integer i) -> counters[i]).reversed())
            .limit(MAX_ENTRIES)
            .mapToInt(Integer::intValue)
            .sorted()
            .toArray();
    return select(nodes, counters, kept);
  }

  private static VectorClock select(NodeSet nodes, long[] counters, int[] kept) {
    NodeSet most = NodeSet.of(Arrays.stream(kept).mapToObj(nodes::get).toList());
    return new VectorClock(most, Arrays.stream(kept).mapToLong(i -> counters[i]).toArray());
  }

  /** Appends the whole clock to {@code text}, in one form only. */
  void writeTo(ByteBuffer text) {
    text.putInt(counters.length).put(nodes.bytes());
    for (long counter : counters) {
      text.putLong(counter);
    }
  }

  NodeSet nodes() {
    return nodes;
  }

  /** An equal clock over {@code same}, an instance that equals this one's nodes. */
  VectorClock over(NodeSet same) {
    return same == nodes ? this : new VectorClock(same, counters);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VectorClock clock
        && Arrays.equals(counters, clock.counters)
        && nodes.equals(clock.nodes);
  }

  @Override
  public int hashCode() {
    return 31 * nodes.hashCode() + Arrays.hashCode(counters);
  }

  /** The entries, as {@code {wallet=counter, ...}}. */
  @Override
  public String toString() {
    TreeMap<Wallet, Long> entries = new TreeMap<>();
    forEach(entries::put);
    return entries.toString();
  }
}
