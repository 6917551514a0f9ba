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
  private int passed;
  private String failure;

  /** Creates a match for conditions that do not refer to the key's address. */
  Match() {
    this(null);
  }

  /** Creates a match for the key whose address, as a number, is {@code self}. */
  Match(Supplier<BigInteger> self) {
    this.self = self;
  }

  /** Records the condition on the policy's {@code field}, unless an earlier one has failed. */
  Match require(String field, boolean holds, String otherwise) {
    if (holds) {
      pass();
    } else if (failure == null) {
      failure = "'" + field + "': " + otherwise;
    }
    return this;
  }

  /** Records a condition that holds. */
  void pass() {
    if (failure == null) {
      passed++;
    }
  }

  /** Adds {@code amount} to what the request costs in each of {@code budgets}. */
  void charge(List<String> budgets, BigInteger amount) {
    budgets.forEach(budget -> amounts.merge(budget, amount, BigInteger::add));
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

  /** Returns how many conditions held before the first one failed. */
  int closeness() {
    return passed;
  }

  /** Returns the field of the first condition that failed, and the reason. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }
}
