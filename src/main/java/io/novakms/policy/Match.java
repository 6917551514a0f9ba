package io.novakms.policy;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The outcome of checking a request against conditions, in order. Not thread-safe. */
public final class Match {
  private final Supplier<BigInteger> self;
  private final Map<String, BigInteger> amounts = new HashMap<>();
  private final PolicyTime time;
  private int passed;
  private long comparisons;
  private String failure;
  private Supplier<String> values;
  private boolean needsNewerBlock;

  /** Creates a match for conditions that do not refer to the key's address or the time. */
  Match() {
    this(null, null);
  }

  /** Creates a match for the key whose address, as a number, is {@code self}. */
  Match(Supplier<BigInteger> self, PolicyTime time) {
    this.time = time;
    this.self = self;
  }

  /** Records the condition on the policy's {@code field}, unless an earlier one has failed. */
  Match require(String field, boolean holds, String otherwise) {
    return require(field, holds, otherwise, null);
  }

  /** Records a condition whose failure {@code values} describes with the value and the limit. */
  Match require(String field, boolean holds, String otherwise, Supplier<String> values) {
    if (holds) {
      pass();
    } else if (failure == null) {
      failure = "'" + field + "': " + otherwise;
      this.values = values;
    }
    return this;
  }

  /** Records that {@code value} must not exceed {@code limit}. */
  Match atMost(String field, BigInteger value, BigInteger limit, String otherwise) {
    return require(field, value.compareTo(limit) <= 0, otherwise, () -> against(value, limit));
  }

  /** Records that {@code value} must not be below {@code limit}. */
  Match atLeast(String field, BigInteger value, BigInteger limit, String otherwise) {
    return require(field, value.compareTo(limit) >= 0, otherwise, () -> against(value, limit));
  }

  /** Records that the Unix time {@code value} is at most {@code seconds} after the block's. */
  void atMostAhead(String field, BigInteger value, BigInteger seconds) {
    BigInteger limit = time.blockSeconds().add(seconds);
    boolean isBeyond = value.compareTo(limit) > 0;
    if (isBeyond && value.compareTo(time.clockSeconds().add(seconds)) <= 0) {
      needsNewerBlock = true;
      pass();
    } else {
      this.atMost(field, value, limit, "the time is too far ahead");
    }
  }

  private static String against(BigInteger value, BigInteger limit) {
    return value + ", but the limit is " + limit;
  }

  /** Records a condition that holds. */
  void pass() {
    count(1);
    if (failure == null) {
      passed++;
    }
  }

  /** Adds {@code amount} to what the request costs in each of {@code budgets}. */
  void charge(List<String> budgets, BigInteger amount) {
    count(1L + budgets.size());
    budgets.forEach(budget -> amounts.merge(budget, amount, BigInteger::add));
  }

  /** Records work that takes as long as {@code more} comparisons. */
  void count(long more) {
    comparisons += more;
  }

  /** Returns the work so far, in comparisons. */
  long comparisons() {
    return comparisons;
  }

  /** Returns what the request costs in {@code budget}. */
  BigInteger amount(String budget) {
    return amounts.getOrDefault(budget, BigInteger.ZERO);
  }

  /** Returns the key's own address as a number. */
  BigInteger self() {
    return self.get();
  }

  /** Returns whether no condition has failed so far. */
  boolean holds() {
    return failure == null;
  }

  /** Returns whether a condition holds by the node's clock, but not by its newest block. */
  boolean needsNewerBlock() {
    return needsNewerBlock;
  }

  /** Returns the failed condition's value and limit, which must stay inside the envelope. */
  Optional<String> values() {
    return Optional.ofNullable(values).map(Supplier::get);
  }

  /** Returns how many conditions held before the first one failed. */
  int closeness() {
    return passed;
  }

  /** Returns the field of the first condition that failed, and the reason. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }
}
