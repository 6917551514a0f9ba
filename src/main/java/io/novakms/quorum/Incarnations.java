package io.novakms.quorum;

import io.novakms.model.Wallet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The latest incarnation that is known of each member. An incarnation is one process with its
 * memory, a number that grows with each restart. Immutable; a member that is not named has
 * incarnation 0.
 *
 * @param byWallet the latest known incarnation of each member, each at least 1
 */
public record Incarnations(Map<Wallet, Long> byWallet) {
  /** Nothing is known of any member. */
  public static final Incarnations NONE = new Incarnations(Map.of());

  /** Takes a copy. */
  public Incarnations {
    byWallet = Collections.unmodifiableMap(new TreeMap<>(byWallet));
    if (byWallet.values().stream().anyMatch(incarnation -> incarnation < 1)) {
      throw new IllegalArgumentException("an incarnation must be at least 1");
    }
  }

  /** The latest known incarnation of {@code member}; 0 where none is known. */
  public long of(Wallet member) {
    return byWallet.getOrDefault(member, 0L);
  }

  /**
   * Whether a later incarnation of {@code member} than {@code incarnation} is known, so that this
   * one is over.
   */
  public boolean isOver(Wallet member, long incarnation) {
    return of(member) > incarnation;
  }

  /**
   * These incarnations, with {@code member} known to have come to {@code incarnation}, if not
   * further.
   */
  public Incarnations with(Wallet member, long incarnation) {
    if (of(member) >= incarnation) {
      return this;
    }
    Map<Wallet, Long> joined = new HashMap<>(byWallet);
    joined.put(member, incarnation);
    return new Incarnations(joined);
  }

  /** Those of these incarnations that {@code isKept} accepts. */
  public Incarnations only(BiPredicate<Wallet, Long> isKept) {
    Map<Wallet, Long> kept = new HashMap<>(byWallet);
    kept.entrySet().removeIf(entry -> !isKept.test(entry.getKey(), entry.getValue()));
    return kept.size() == byWallet.size() ? this : new Incarnations(kept);
  }

  /** What is known by either: the entry-wise maximum. */
  public Incarnations join(Incarnations other) {
    Map<Wallet, Long> joined = new HashMap<>(byWallet);
    other.byWallet.forEach((member, incarnation) -> joined.merge(member, incarnation, Math::max));
    return joined.equals(byWallet) ? this : new Incarnations(joined);
  }
}
