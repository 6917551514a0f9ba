package io.novakms.store;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.store.StoreTotals.Fullness;
import java.util.List;
import java.util.function.Supplier;

/**
 * Counts the memory of one app's records. Only live values count against the quota. History uses
 * the rest of the quota first, and then the history part of the {@link StoreBudget}, so it never
 * takes the room of another app's values. Not thread-safe: the namespace's lock guards it.
 */
final class AppUsage {
  private static final System.Logger LOG = LogContext.logger("io.novakms.store");

  private final AppId app;

  /** Ledgers and key records have their own limits, so a full store blocks no payment or lock. */
  private final boolean isExempt;

  private final Supplier<StoreLimits> limits;
  private final StoreBudget budget;
  private final StoreTotals totals;

  Charge held = Charge.NONE;

  /** The quota by which the budget counts this app; see {@link #followQuota}. */
  private long maxBytes;

  /** What the budget counts for this app: {@link #held}, and a reservation if there is one. */
  private Charge booked = Charge.NONE;

  private long values;
  private boolean hasRecords;
  private boolean isOverReported;
  private boolean hasEnded;

  /** Null until the app has had a record. */
  private Fullness fullness;

  /** No records. */
  AppUsage(AppId app, Supplier<StoreLimits> limits, StoreBudget budget, StoreTotals totals) {
    this.app = app;
    this.isExempt = LedgerKeys.isNamespace(app);
    this.limits = limits;
    this.maxBytes = limits.get().quotaOf(app);
    this.budget = budget;
    this.totals = totals;
  }

  /**
   * Adopts a changed quota. That moves history between the parts of the budget, and deletes
   * nothing.
   */
  private void followQuota() {
    long quota = limits.get().quotaOf(app);
    if (quota == maxBytes || isExempt || hasEnded) {
      return;
    }
    long formerExcess = excess(booked);
    maxBytes = quota;
    long moved = excess(booked) - formerExcess;
    budget.add(-moved, moved);
    isOverReported = false;
    if (fullness != null) {
      updateFullness();
    }
  }

  AppStorage storage() {
    followQuota();
    long share = budget.historyShare(excess(booked));
    long maxHistory = DataRecord.saturatedSum(Math.max(0, maxBytes - held.live()), share);
    return new AppStorage(app, values, held.live(), held.history(), maxHistory);
  }

  /** Returns whether values and history together would exceed the quota after {@code growth}. */
  boolean outgrowsQuota(Charge growth) {
    followQuota();
    return isOver(held.ofApp(), growth.ofApp(), maxBytes);
  }

  /**
   * Reserves room for a write of the app, until {@link #release}.
   *
   * @throws StoreFullException if there is none
   */
  void reserve(Charge growth) {
    if (isExempt) {
      return;
    }
    followQuota();
    if (isFull(growth.live())) {
      throw StoreFullException.ofApp(maxBytes);
    }
    Charge next = held.plus(growth);
    long moreHistory = excess(next) - excess(booked);

    budget.takeForApp(main(next) - main(booked), moreHistory, excess(booked));
    booked = next;
  }

  /**
   * Reserves room for a record of another member, until {@link #release}.
   *
   * @throws StoreFullException if there is none
   */
  void reserveForMember(Charge growth) {
    if (isExempt || growth.memory() <= 0) {
      return;
    }
    if (isOver(held.ofApp(), growth.ofApp(), limits.get().maxReplicatedBytesOf(app))) {
      throw StoreFullException.ofAppForMembers();
    }
    Charge next = held.plus(growth);
    budget.take(main(next) - main(booked), excess(next) - excess(booked));
    booked = next;
  }

  /** Ends a reservation, so that the budget counts exactly the records that are held. */
  void release() {
    if (!isExempt && !booked.equals(held)) {
      budget.add(main(held) - main(booked), excess(held) - excess(booked));
      booked = held;
    }
  }

  void added(Entry entry) {
    count(Charge.of(entry, false));
    totals.count(entry, 1);
  }

  void removed(Entry entry, boolean hadExpired) {
    count(Charge.NONE.minus(Charge.of(entry, hadExpired)));
    totals.count(entry, -1);
    totals.expired(hadExpired ? -1 : 0);
  }

  private void count(Charge change) {
    held = held.plus(change);
    values += Long.signum(change.live());
    countOverdue(change.overdue());
  }

  /** Brings the budget and the totals up to date after a change. */
  void changed(boolean isEmpty) {
    if (isExempt) {
      return;
    }
    release();
    if (hasRecords == isEmpty) {
      hasRecords = !isEmpty;
      totals.namespaces(isEmpty ? -1 : 1);
    }
    updateFullness();
  }

  private void updateFullness() {
    Fullness now = Fullness.of(held.live(), maxBytes);
    if (now != fullness) {
      totals.moved(fullness, now);
      fullness = now;
    }
  }

  /** Warns once if the live values exceed the quota. Expired values must have been settled. */
  void warnIfOverQuota() {
    followQuota();
    if (!isExempt && held.live() > maxBytes && !isOverReported) {
      isOverReported = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "app {0} exceeds {1}, {2}, with records from other nodes or "
              + "the journal, or from before the quota was lowered: it can replace and delete values, but not add any",
          app,
          limits.get().exceptions().containsKey(app)
              ? "KMS_APP_STORAGE_EXCEPTIONS"
              : "MAX_APP_STORAGE_BYTES",
          Long.toString(maxBytes));
    }
  }

  /** Moves a value into the history, or back if the clock has stepped back. */
  void expired(Entry entry, boolean hasExpired) {
    count(Charge.of(entry, hasExpired).minus(Charge.of(entry, !hasExpired)));
    totals.expired(hasExpired ? 1 : -1);
  }

  /**
   * Takes the app out of the totals, with all its records, of which {@code expired} were seen to
   * have expired; their memory stays taken, in the main part of the budget.
   */
  void end(List<Entry> records, int expired) {
    hasEnded = true;
    budget.add(excess(booked) + booked.overdue(), -excess(booked));
    countOverdue(-held.overdue());
    records.forEach(entry -> totals.count(entry, -1));
    totals.expired(-expired);
    totals.namespaces(hasRecords ? -1 : 0);
    totals.moved(fullness, null);
  }

  /**
   * Whether there is no room in the app's quota. Where it has more than that already, as nodes of
   * former releases counted keys and values alone, these decide whether it can replace a value:
   * what grows by less than any record costs does nothing else.
   */
  private boolean isFull(long growth) {
    boolean replaces = held.live() > maxBytes && growth < RecordCost.BASE_BYTES;
    return isOver(
        held.live(), growth, replaces ? maxBytes + values * RecordCost.BASE_BYTES : maxBytes);
  }

  /** Returns the history that does not fit into the quota. */
  private long excess(Charge charge) {
    return Math.max(0, charge.ofApp() - Math.max(maxBytes, charge.live()));
  }

  private void countOverdue(long bytes) {
    if (bytes != 0) {
      budget.addOverdue(bytes);
    }
  }

  private long main(Charge charge) {
    return charge.ofApp() - excess(charge);
  }

  /** Whether {@code growth} bytes more are too much; what adds nothing never is. */
  private static boolean isOver(long bytes, long growth, long most) {
    return growth > 0 && bytes + growth > most;
  }
}
