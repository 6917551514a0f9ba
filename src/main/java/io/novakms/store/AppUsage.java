package io.novakms.store;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.store.StoreTotals.Fullness;
import java.util.List;

/**
 * The memory that the records of one app take: counted against the app's quota and the budget of
 * the store, and shown in its totals. Not thread-safe: the namespace's lock guards it.
 */
final class AppUsage {
  private static final System.Logger LOG = LogContext.logger("io.novakms.store");

  private final AppId app;

  /** Ledgers have a limit of their own, so that a full store never blocks a payment. */
  private final boolean isExempt;

  private final long maxBytes;
  private final String quotaSetting;
  private final long maxReplicatedBytes;
  private final StoreBudget budget;
  private final StoreTotals totals;
  private long bytes;
  private long records;
  private boolean hasRecords;
  private boolean isOverReported;

  /** Null until the app has had a record. */
  private Fullness fullness;

  /** No records. */
  AppUsage(AppId app, StoreLimits limits, StoreBudget budget, StoreTotals totals) {
    this.app = app;
    this.isExempt = LedgerKeys.isNamespace(app);
    this.maxBytes = limits.quotaOf(app);
    this.quotaSetting =
        limits.exceptions().containsKey(app)
            ? "KMS_APP_STORAGE_EXCEPTIONS"
            : "MAX_APP_STORAGE_BYTES";
    this.maxReplicatedBytes = limits.maxReplicatedBytesOf(app);
    this.budget = budget;
    this.totals = totals;
  }

  long bytes() {
    return bytes;
  }

  /** Reserves room for a write of the app that takes {@code growth} bytes more, where there is. */
  boolean tryReserve(long growth) {
    return !isFull(growth) && budget.tryTake(growth);
  }

  /** Why there is no room for a write of the app that takes {@code growth} bytes more. */
  StoreFullException full(long growth) {
    return isFull(growth) ? StoreFullException.ofApp(maxBytes) : StoreFullException.ofNode();
  }

  /**
   * Reserves room for a record of another member that takes {@code growth} bytes more.
   *
   * @throws StoreFullException where there is none
   */
  void reserveForMember(long growth) {
    if (isExempt) {
      return;
    }
    if (isOver(growth, maxReplicatedBytes)) {
      throw StoreFullException.ofAppForMembers();
    }
    if (!budget.tryTake(growth)) {
      throw StoreFullException.ofNode();
    }
  }

  /** Gives back what was reserved: the record is counted by itself now, or was not stored. */
  void release(long reserved) {
    addToBudget(-reserved);
  }

  void added(Entry entry) {
    bytes += entry.chargedBytes;
    records++;
    addToBudget(entry.chargedBytes);
    totals.added(entry);
  }

  void removed(Entry entry, boolean hadExpired) {
    bytes -= entry.chargedBytes;
    records--;
    addToBudget(-entry.chargedBytes);
    totals.removed(entry);
    totals.expired(hadExpired ? -1 : 0);
  }

  /** Brings the totals up to date after a change. */
  void changed(boolean isEmpty) {
    if (isExempt) {
      return;
    }
    if (hasRecords == isEmpty) {
      hasRecords = !isEmpty;
      totals.namespaces(isEmpty ? -1 : 1);
    }
    if (bytes > maxBytes && !isOverReported) {
      isOverReported = true;
      LOG.log(
          System.Logger.Level.WARNING,
          "app {0} exceeds {1}, {2}, with records from other nodes or "
              + "the journal: it can replace and delete values, but not add any",
          app,
          quotaSetting,
          Long.toString(maxBytes));
    }
    Fullness now = Fullness.of(bytes, maxBytes);
    if (now != fullness) {
      totals.moved(fullness, now);
      fullness = now;
    }
  }

  /** That {@code values} of its values more were seen to have expired. */
  void expired(int values) {
    totals.expired(values);
  }

  /**
   * Takes the app out of the totals, with all its records, of which {@code expired} were seen to
   * have expired; their memory stays taken.
   */
  void end(List<Entry> records, int expired) {
    records.forEach(totals::removed);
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
    boolean replaces = bytes > maxBytes && growth < RecordCost.BASE_BYTES;
    return isOver(growth, replaces ? maxBytes + records * RecordCost.BASE_BYTES : maxBytes);
  }

  private void addToBudget(long change) {
    if (!isExempt) {
      budget.add(change);
    }
  }

  /** Whether {@code growth} bytes more are too much; what adds nothing never is. */
  private boolean isOver(long growth, long most) {
    return growth > 0 && bytes + growth > most;
  }
}
