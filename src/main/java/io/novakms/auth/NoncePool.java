package io.novakms.auth;

import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Unused nonces, each with an owner. Bounded: an owner who has too many loses the oldest of its
 * own; where all together have too many, the owner with the most loses its oldest. So an owner that
 * floods the pool pushes out its own nonces, and an owner with few keeps them.
 *
 * <p>Every operation takes at most logarithmic time (amortized over the nonces that expire). Safe
 * for use by many threads.
 */
final class NoncePool<K> {
  private record Entry<K>(K owner, long issuedNanos) {}

  private final int capacity;
  private final int capacityPerOwner;
  private final long validNanos;
  private final Ticker ticker;

  // In the order of issue, which is the order of expiry, since all are valid equally long.
  private final SequencedMap<Nonce, Entry<K>> unused = new LinkedHashMap<>();
  private final Map<K, SequencedSet<Nonce>> unusedByOwner = new HashMap<>();

  /** The owners by how many nonces they have, in the order in which they reached that count. */
  private final NavigableMap<Integer, SequencedSet<K>> ownersByCount = new TreeMap<>();

  NoncePool(int capacity, int capacityPerOwner, Duration valid, Ticker ticker) {
    this.capacity = capacity;
    this.capacityPerOwner = capacityPerOwner;
    this.validNanos = valid.toNanos();
    this.ticker = ticker;
  }

  /** Puts {@code nonce}, which is fresh, in. */
  synchronized void add(Nonce nonce, K owner) {
    long now = ticker.nanos();
    removeExpired(now);
    unused.put(nonce, new Entry<>(owner, now));
    SequencedSet<Nonce> own = unusedByOwner.computeIfAbsent(owner, _ -> new LinkedHashSet<>());
    own.add(nonce);
    recount(owner, own.size() - 1, own.size());
    if (own.size() > capacityPerOwner) {
      remove(own.getFirst());
    } else if (unused.size() > capacity) {
      K largest = ownersByCount.lastEntry().getValue().getFirst();
      remove(unusedByOwner.get(largest).getFirst());
    }
  }

  /** Whether {@link #take} would give {@code nonce} now to an owner that {@code mayUse} allows. */
  synchronized boolean contains(Nonce nonce, Predicate<K> mayUse) {
    Entry<K> entry = unused.get(nonce);
    return entry != null && !isExpired(entry, ticker.nanos()) && mayUse.test(entry.owner());
  }

  /**
   * Takes {@code nonce} out, if it is there, valid, and of an owner that {@code mayUse} allows.
   *
   * @return true for exactly one of any number of calls with the same nonce
   */
  synchronized boolean take(Nonce nonce, Predicate<K> mayUse) {
    boolean usable = contains(nonce, mayUse);
    if (usable) {
      remove(nonce);
    }
    return usable;
  }

  /** How many nonces are held, expired ones included that were not removed yet. */
  synchronized int size() {
    return unused.size();
  }

  private boolean isExpired(Entry<K> entry, long now) {
    return now - entry.issuedNanos() > validNanos;
  }

  private void removeExpired(long now) {
    while (!unused.isEmpty() && isExpired(unused.firstEntry().getValue(), now)) {
      remove(unused.firstEntry().getKey());
    }
  }

  private void remove(Nonce nonce) {
    K owner = unused.remove(nonce).owner();
    SequencedSet<Nonce> others = unusedByOwner.get(owner);
    others.remove(nonce);
    if (others.isEmpty()) {
      unusedByOwner.remove(owner);
    }
    recount(owner, others.size() + 1, others.size());
  }

  private void recount(K owner, int from, int to) {
    ownersByCount.computeIfPresent(
        from, (_, owners) -> owners.remove(owner) && owners.isEmpty() ? null : owners);
    if (to > 0) {
      ownersByCount.computeIfAbsent(to, _ -> new LinkedHashSet<>()).add(owner);
    }
  }
}
