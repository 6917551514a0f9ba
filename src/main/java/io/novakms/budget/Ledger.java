package io.novakms.budget;

import io.novakms.model.NotServedException;
import io.novakms.policy.Budget;
import io.novakms.policy.Charge;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The charges of one key that still count, at one moment. Its size is bounded: charges that end
 * within the same 24th of a window share a slot. Does no I/O. Not thread-safe.
 */
final class Ledger {
  /**
   * Twice as many as a batch has operations, so that a whole batch can be repeated for free while
   * others pay. With more, a ledger with one budget could exceed 16 KiB.
   */
  static final int MAX_IDENTITIES = 200;

  /** A budget needs more than 25 slots only while the newest block lags behind the clock. */
  static final int MAX_SLOTS = 128;

  private static final int SLOTS_PER_WINDOW = 24;
  private static final long NEVER = Long.MAX_VALUE;

  /** For each budget, the sums of its charges by the time at which they end. */
  final SortedMap<String, NavigableMap<Long, BigInteger>> slots = new TreeMap<>();

  /**
   * The identities that were signed last, oldest first. None is dropped before the ledger is
   * stored, because each operation of a repeated batch would otherwise drop the identity of the
   * next.
   */
  final Map<BigInteger, Charged> identities = new LinkedHashMap<>();

  /**
   * What an identity has been charged.
   *
   * @param endMs when its last charge ends
   * @param amounts its largest amount for each budget
   */
  record Charged(long endMs, Map<String, BigInteger> amounts) {
    static final Charged NOTHING = new Charged(0, Map.of());

    BigInteger excess(Charge charge) {
      BigInteger earlier = amounts.getOrDefault(charge.budget().name(), BigInteger.ZERO);
      return charge.amount().subtract(earlier).max(BigInteger.ZERO);
    }
  }

  private record Shortage(Budget budget, long endMs) {}

  /** Drops the charges and identities that have ended. */
  void expire(LedgerTime now) {
    slots.values().forEach(sums -> sums.headMap(now.passedMs(), true).clear());
    slots.values().removeIf(Map::isEmpty);
    identities.values().removeIf(charged -> charged.endMs() <= now.passedMs());
  }

  /** Returns when the last charge ends; 0 if there is none. */
  long endMs() {
    return slots.values().stream().mapToLong(NavigableMap::lastKey).max().orElse(0);
  }

  /** Returns the identities that are stored, oldest first. */
  List<Map.Entry<BigInteger, Charged>> newestIdentities() {
    return identities.entrySet().stream()
        .skip(Math.max(0, identities.size() - MAX_IDENTITIES))
        .toList();
  }

  /**
   * Returns the total of the charges of {@code budget}, as the other nodes count it too.
   *
   * @throws NotServedException if it includes a charge only because this node's block is stale
   */
  BigInteger usage(Budget budget, LedgerTime now) {
    NavigableMap<Long, BigInteger> sums = slotsOf(budget);
    if (!sums.isEmpty()) {
      now.requireBlockFor(sums.firstKey());
    }
    return used(budget);
  }

  /** Returns the total of the charges of {@code budget}. */
  BigInteger used(Budget budget) {
    return slotsOf(budget).values().stream().reduce(BigInteger.ZERO, BigInteger::add);
  }

  /**
   * Charges all budgets of {@code spending}, or none.
   *
   * @return the amounts that were added, by budget, without amounts of zero
   * @throws BudgetExceededException for the budget that lacks room the longest
   * @throws NotServedException if a budget lacks room only because this node's block is stale
   */
  SortedMap<String, BigInteger> charge(Spending spending, LedgerTime now) {
    Charged earlier = identities.getOrDefault(spending.identity(), Charged.NOTHING);
    requireRoom(spending, earlier, now);
    SortedMap<String, BigInteger> added = new TreeMap<>();
    Map<String, BigInteger> largest = new HashMap<>(earlier.amounts());
    long endMs = earlier.endMs();
    for (Charge charge : spending.charges()) {
      BigInteger excess = earlier.excess(charge);
      if (excess.signum() > 0) {
        endMs = Math.max(endMs, add(charge.budget(), excess, now));
        added.put(charge.budget().name(), excess);
        largest.put(charge.budget().name(), charge.amount());
      }
    }
    if (!largest.isEmpty()) {
      // A free repetition also becomes the newest, because the client may have to repeat it again.
      identities.remove(spending.identity());
      identities.put(spending.identity(), new Charged(endMs, largest));
    }
    return added;
  }

  private void requireRoom(Spending spending, Charged earlier, LedgerTime now) {
    spending.charges().stream()
        .filter(charge -> earlier.excess(charge).compareTo(remaining(charge.budget())) > 0)
        .map(charge -> new Shortage(charge.budget(), fitsAtMs(charge, earlier)))
        .max(Comparator.comparingLong(Shortage::endMs))
        .ifPresent(shortage -> refuse(shortage, now));
  }

  private void refuse(Shortage shortage, LedgerTime now) {
    now.requireBlockFor(shortage.endMs());
    OptionalLong seconds =
        shortage.endMs() == NEVER
            ? OptionalLong.empty()
            : OptionalLong.of((now.msUntil(shortage.endMs()) + 999) / 1000);
    throw new BudgetExceededException(
        shortage.budget().name(), remaining(shortage.budget()), seconds);
  }

  /** Returns the first time at which enough has ended for {@code charge} to fit. */
  private long fitsAtMs(Charge charge, Charged earlier) {
    BigInteger room = remaining(charge.budget());
    for (Map.Entry<Long, BigInteger> slot : slotsOf(charge.budget()).entrySet()) {
      room = room.add(slot.getValue());
      BigInteger needed =
          slot.getKey() < earlier.endMs() ? earlier.excess(charge) : charge.amount();
      if (needed.compareTo(room) <= 0) {
        return slot.getKey();
      }
    }
    return NEVER;
  }

  private BigInteger remaining(Budget budget) {
    return budget.max().subtract(used(budget));
  }

  private NavigableMap<Long, BigInteger> slotsOf(Budget budget) {
    return slots.getOrDefault(budget.name(), new TreeMap<>());
  }

  /** Adds {@code amount} to its slot, and returns when that ends. */
  private long add(Budget budget, BigInteger amount, LedgerTime now) {
    long windowMs = budget.window().toMillis();
    long slotMs = windowMs / SLOTS_PER_WINDOW;
    long endMs = (now.stampMs() + windowMs + slotMs - 1) / slotMs * slotMs;
    NavigableMap<Long, BigInteger> sums =
        slots.computeIfAbsent(budget.name(), name -> new TreeMap<>());
    sums.merge(endMs, amount, BigInteger::add);
    if (sums.size() > MAX_SLOTS) {
      // Counting a charge for longer is safe, and forgetting it is not.
      BigInteger oldest = sums.pollFirstEntry().getValue();
      sums.merge(sums.firstKey(), oldest, BigInteger::add);
    }
    return endMs;
  }
}
